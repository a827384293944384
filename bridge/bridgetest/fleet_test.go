package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// TestFleet checks the simulated cluster that other tests use. Messages must be replicated to
// all nodes, and the current leader must send them.
func TestFleet(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(2).bind("any", smpp.Transmitter)
		n := e.accepted("hello")
		pass(time.Second)
		for _, m := range f.members {
			if st := m.status(n); st.State != store.StateSent {
				t.Errorf("%s: message state = %v, want sent", m.id, st.State)
			}
		}
		f.at(3).hold()
		f.lead(f.at(2))
		if n = e.accepted("hello"); n != 2 {
			t.Errorf("message number = %d, want 2", n)
		}
		pass(time.Second)
		wantValue(t, "API calls", len(f.api.called()), 2)
		if _, _, err := f.at(3).state.Store.Lookup(n); err == nil {
			t.Errorf("the node applied the message although its replication is paused")
		}
		f.at(1).crash()
		f.at(1).start()
		f.at(3).release()
		if st := f.at(3).status(n); st.State != store.StateSent {
			t.Errorf("message state = %v, want sent", st.State)
		}
		for _, m := range f.members {
			if got, want := m.state.Store.Incarnation("n1"), f.at(1).state.Incarnation.Load(); got != want {
				t.Errorf("%s: incarnation of n1 = %d, want %d", m.id, got, want)
			}
		}
	})
}

// TestFleetCut disconnects a node of the simulated cluster. The node must stop applying
// commands. After a while, its InTouch method must return false. The node must catch up when it
// reconnects.
func TestFleetCut(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(3).bind("any", smpp.Receiver)
		before := proposals[*store.Accept](f)
		f.at(3).cut(refused)
		if !f.at(3).state.Cluster.InTouch() {
			t.Errorf("InTouch = false right after the disconnect, want true")
		}
		pass(reapAfter)
		if f.at(3).state.Cluster.InTouch() {
			t.Errorf("InTouch = true long after the disconnect, want false")
		}
		f.reap(f.at(3))
		n := f.at(2).bind("any", smpp.Transmitter).accepted("hello")
		if got := len(f.at(3).state.Store.Binds("any")); got != 1 {
			t.Errorf("the disconnected node has %d bind records, want 1", got)
		}
		f.at(3).heal()
		f.at(3).status(n)
		wantValue(t, "Accept proposals", proposals[*store.Accept](f)-before, 1)
		e.Close()
	})
}
