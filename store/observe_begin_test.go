package store

import (
	"bytes"
	"os"
	"testing"
)

// The store command Begin records an API call before the node makes that call. A BeginWatch
// waits for the result of one particular Begin, and must ignore all others. Otherwise the node
// could mark a different API call as never made, and its SMS would be sent twice.
func TestBeginWatchGetsOnlyItsOwnResult(t *testing.T) {
	tests := []struct {
		name   string
		before func(*harness, *Begin) // runs after WatchBegin, before the command is applied
		own    bool
	}{
		{"the watched Begin", func(*harness, *Begin) {}, true},
		{"after another Begin", func(h *harness, _ *Begin) { h.begin(h.accept(message("b"))...) }, true},
		{"later Begin for the same message", func(_ *harness, c *Begin) { c.Attempts[0].CallBy++ }, false},
		{"identical Begin from this node", func(h *harness, c *Begin) { WatchBegin(h.Store, "n1", c) }, false},
		{"identical Begin from the next leader", func(h *harness, _ *Begin) { h.apply(&Lead{Node: "n2"}) }, false},
		{"leader change received through a snapshot", func(h *harness, _ *Begin) {
			other := newNamed(h.t)
			other.apply(&Lead{Node: "n1"})
			other.accept(message("a"))
			other.apply(&Lead{Node: "n2"})
			file, err := os.ReadFile(other.path)
			if err == nil {
				err = h.Restore(bytes.NewReader(file))
			}
			if err != nil {
				h.t.Fatal(err)
			}
			h.index = other.index
		}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := newNamed(t)
			h.apply(&Lead{Node: "n1"})
			n := h.accept(message("a"))[0]
			cmd := &Begin{Attempts: []BeginAttempt{{Route: "main", CallBy: h.now + 1000, Charges: -1,
				Members: []BeginMember{{Number: n, Revision: h.status(n).Revision, Phone: "13800000000", Charges: -1}}}}}
			w := WatchBegin(h.Store, "n1", cmd)
			defer w.Stop()
			tt.before(h, cmd)
			want := h.apply(cmd).(*BeginResult)
			h.want(n, StateSending, ActionCall)
			if !tt.own {
				want = nil
			}
			if got := w.Result(); got != want {
				t.Errorf("BeginWatch.Result = %+v, want %+v", got, want)
			}
		})
	}
}
