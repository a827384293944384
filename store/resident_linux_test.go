package store

import (
	"os"
	"strings"
	"testing"
)

// residentKiB returns the resident size of the mapping of a file, as the kernel prints it.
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
		t.Errorf("resident size = %s KiB before the release and %s KiB after it; want more than 0, and 0", before, after)
	}
	h.want(n, StateAccepted, ActionSend)
}
