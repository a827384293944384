package main

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

// idleHeapBudget limits the live heap of a new, idle node. Under load, the collector lets the heap grow to
// three times its live size, so each megabyte here costs three of resident memory.
const idleHeapBudget = 9 << 20

func TestIdleHeapStaysWithinItsBudget(t *testing.T) {
	daemontest.SkipIfShort(t)
	t.Setenv("GOMAXPROCS", "2") // The heap grows with the number of processors, by 1 MiB for 64.
	d := daemontest.RunDev(t, "--api", "127.0.0.1:0")
	// The smallest reading counts, because pools and background work of the start hold memory for a while.
	live := liveHeap(t, d)
	for range 3 {
		live = min(live, liveHeap(t, d))
	}
	t.Logf("live heap = %.1f MiB", float64(live)/(1<<20))
	if live > idleHeapBudget {
		t.Errorf("live heap = %d bytes, want at most %d; to find the cause, run smppbridged dev with "+
			"GODEBUG=memprofilerate=2048 and read /debug/pprof/heap?gc=1", live, idleHeapBudget)
	}
}

// liveHeap makes the node collect its garbage, and returns the bytes that remain.
func liveHeap(t *testing.T, d *daemontest.Dev) (live int) {
	t.Helper()
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Get("http://" + d.Addr("HTTP") + "/debug/pprof/heap?gc=1&debug=1")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	profile, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	_, figure, _ := strings.Cut(string(profile), "# HeapAlloc = ")
	if _, err := fmt.Sscan(figure, &live); err != nil {
		t.Fatalf("read HeapAlloc from the heap profile (%s): %v", resp.Status, err)
	}
	return live
}
