package hostile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// usage holds the node's resource metrics.
type usage struct {
	heap, stacks, resident  float64 // MiB
	goroutines, connections float64
}

func (u usage) memory() float64 { return u.heap + u.stacks }

// maxWith returns the maximum of u and o for each field.
func (u usage) maxWith(o usage) usage {
	return usage{max(u.heap, o.heap), max(u.stacks, o.stacks), max(u.resident, o.resident),
		max(u.goroutines, o.goroutines), max(u.connections, o.connections)}
}

func (u usage) String() string {
	return fmt.Sprintf("heap %.1f MiB, stacks %.1f MiB, resident %.0f MiB, %.0f goroutines, %.0f connections",
		u.heap, u.stacks, u.resident, u.goroutines, u.connections)
}

// metricValues reads the named series from the node's /metrics.
func (h *attackTarget) metricValues(names ...string) ([]float64, error) {
	body, err := h.get("/metrics")
	if err != nil {
		return nil, err
	}
	values := make([]float64, len(names))
	for line := range bytes.Lines(body) {
		name, value, _ := strings.Cut(strings.TrimSpace(string(line)), " ")
		for i, want := range names {
			if name == want {
				v, err := strconv.ParseFloat(value, 64)
				if err != nil {
					return nil, err
				}
				values[i] += v
			}
		}
	}
	return values, nil
}

// get returns the body of a response from the admin listener.
func (h *attackTarget) get(path string) ([]byte, error) {
	resp, err := http.Get("http://" + h.http + path)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return io.ReadAll(resp.Body)
}

// stacks returns the stack traces of the node's goroutines that are in the given function.
// Tests print them on failure.
func (h *attackTarget) stacks(function string) string {
	body, err := h.get("/debug/pprof/goroutine?debug=1")
	if err != nil {
		return err.Error()
	}
	groups := strings.Split(string(body), "\n\n")
	return strings.Join(slices.DeleteFunc(groups, func(g string) bool { return !strings.Contains(g, function) }), "\n")
}

func (h *attackTarget) usage() (usage, error) {
	v, err := h.metricValues("go_memstats_heap_inuse_bytes", "go_memstats_stack_inuse_bytes", "process_resident_memory_bytes",
		"go_goroutines", "smppbridge_smpp_connections")
	if err != nil {
		return usage{}, err
	}
	const mib = 1 << 20
	return usage{v[0] / mib, v[1] / mib, v[2] / mib, v[3], v[4]}, nil
}

// A watcher samples the node's resource usage every 200 ms.
type watcher struct {
	h     *attackTarget
	halt  chan struct{}
	ended chan struct{}

	mu     sync.Mutex
	peak   usage // highest usage since the last take(), guarded by mu
	failed error // guarded by mu
}

func (h *attackTarget) watch() *watcher {
	w := &watcher{h: h, halt: make(chan struct{}), ended: make(chan struct{})}
	go w.run()
	return w
}

func (w *watcher) run() {
	defer close(w.ended)
	ticker := time.NewTicker(200 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			w.look()
		case <-w.halt:
			return
		}
	}
}

func (w *watcher) look() {
	u, err := w.h.usage()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.peak, w.failed = w.peak.maxWith(u), errors.Join(w.failed, err)
}

// take samples the usage once more. It then returns the peak usage and resets the peak.
func (w *watcher) take() usage {
	w.look()
	w.mu.Lock()
	defer w.mu.Unlock()
	peak := w.peak
	w.peak = usage{}
	return peak
}

func (w *watcher) end(t *testing.T) {
	t.Helper()
	close(w.halt)
	<-w.ended
	if w.failed != nil {
		t.Errorf("metrics: %v", w.failed)
	}
}

// settle waits until the test's hostile clients have disconnected. It then triggers a garbage
// collection and returns the node's resource usage.
func (h *attackTarget) settle(t *testing.T) usage {
	t.Helper()
	var u usage
	h.eventually(t, "the attackers' connections are gone", func() bool {
		var err error
		if u, err = h.usage(); err != nil {
			t.Fatal(err)
		}
		return u.connections <= 1
	})
	h.collect(t)
	u, err := h.usage()
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// busyGoroutines counts the node's goroutines, except those of idle HTTP connections. The number of
// such connections to and from the simulator depends on the machine's speed.
func (h *attackTarget) busyGoroutines(t *testing.T) (n int) {
	t.Helper()
	body, err := h.get("/debug/pprof/goroutine?debug=1")
	if err != nil {
		t.Fatal(err)
	}
	_, stacks, _ := strings.Cut(string(body), "\n") // The first line has the total.
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		idleServer := strings.Contains(stack, "net/http.(*conn).serve") && !strings.Contains(stack, "ServeHTTP")
		if !idleServer && !strings.Contains(stack, "net/http.(*persistConn)") {
			digits, _, _ := strings.Cut(stack, " ")
			count, _ := strconv.Atoi(digits) // The text after the last stack is empty.
			n += count
		}
	}
	return n
}

// collect triggers garbage collection in the node.
func (h *attackTarget) collect(t *testing.T) {
	t.Helper()
	for range 2 { // The second collection frees objects that have finalizers.
		resp, err := http.Get("http://" + h.http + "/debug/pprof/heap?gc=1")
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
	}
	http.DefaultClient.CloseIdleConnections()
}
