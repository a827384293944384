package store

import (
	"os"
	"strings"
	"testing"
)

// residentKiB returns how many KiB of a memory-mapped file are resident, as printed in
// /proc/self/smaps.
func residentKiB(t *testing.T, path string) string {
	t.Helper()
	mappings, err := os.ReadFile("/proc/self/smaps")
	_, mapping, _ := strings.Cut(string(mappings), path+"\n")
	_, size, found := strings.Cut(mapping, "Rss:")
	if err != nil || !found {
		t.Fatalf("cannot find the mapping of %s; error = %v", path, err)
	}
	return strings.Fields(size)[0]
}

func TestReleasedPagesAreNotResidentAndStayReadable(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"))[0]
	before := residentKiB(t, h.Store.path)
	if err := ReleasePages(h.Store); err != nil {
		t.Fatal(err)
	}
	if after := residentKiB(t, h.Store.path); before == "0" || after != "0" {
		t.Errorf("ReleasePages changed the resident size from %s KiB to %s KiB, want a drop to 0", before, after)
	}
	h.want(n, StateAccepted, ActionSend)
}
