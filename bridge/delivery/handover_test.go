package delivery

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/state/statetest"
)

// decodeInFlight reads another node's list of deliveries in progress. It must refuse a
// malformed list.
func TestDecodeInFlight(t *testing.T) {
	tooLong := inFlightAnswer(make([]uint64, maxHandoverEntries+1))
	for _, bad := range [][]byte{nil, {}, {2}, {0, 0}, {1, 2}, tooLong} {
		if _, _, err := decodeInFlight(bad); !errors.Is(err, errBadRequest) {
			t.Errorf("answer with %d bytes: err = %v, want errBadRequest", len(bad), err)
		}
	}
	if ready, seqs, err := decodeInFlight(append([]byte{1}, make([]byte, 16)...)); !ready || len(seqs) != 2 || err != nil {
		t.Errorf("decodeInFlight(valid answer) = %v, %v, %v; want true, 2 Seqs, nil", ready, seqs, err)
	}
}

// When a node takes over the delivery of receipts, it asks the other nodes which receipts they
// are still delivering. Each takeover has a new generation number. The node must ignore an
// answer with an older number. The sender of that answer may have started more deliveries in
// the meantime.
func TestLateHandoverResult(t *testing.T) {
	now := time.Now()
	m := &mailbox{ownership: ownership{self: "n1", generation: 2, phase: owning, handovers: []*pendingHandover{{node: "n2", asking: true}}}}
	m.takeHandoverResults([]handoverResult{
		{generation: 1, node: "n2", ready: true},
		{generation: 1, node: "n2", err: errors.New("not reached")},
		{generation: 1, err: errors.New("no leader")},
	}, now)
	if h := m.ownership.handovers; m.ownership.phase != owning || len(h) != 1 || h[0].answered || !h[0].asking {
		t.Fatalf("answers from an earlier generation were used: handovers = %d, want 1 unchanged handover", len(h))
	}
	m.takeHandoverResults([]handoverResult{{generation: 2, node: "n2", ready: true}}, now)
	if len(m.ownership.handovers) != 0 {
		t.Errorf("the answer from the current generation was ignored")
	}
}

// A stoppedCluster still counts as in touch with the leader, but fails each Sync immediately.
type stoppedCluster struct{ *statetest.Cluster }

func (stoppedCluster) Sync(context.Context) error { return errors.New("the node is shut down") }

// The mailbox retries as soon as it gets the error, so an immediate one would cause a busy loop.
func TestFailedCatchUpPauses(t *testing.T) {
	inStoppedRig(t, "stopped cluster", func(t *testing.T, r *rig) {
		r.node.Cluster = stoppedCluster{r.cluster}
		go func() { _ = r.node.RunTasks(t.Context()) }()
		m := &mailbox{courier: r.Courier, wake: make(chan struct{}, 1)}

		m.catchUp()

		synctest.Wait()
		if len(m.wake) > 0 {
			t.Fatal("the mailbox was woken without a pause")
		}
		pass(minHandoverBackoff)
		if len(m.wake) == 0 || len(m.handoverResults) != 1 || m.handoverResults[0].err == nil {
			t.Errorf("results after the pause = %v, want one error", m.handoverResults)
		}
	})
}

// The node's clock can jump, or run at half speed. Neither may end a handover early, or delay its requests.
func TestHandoverIgnoresTheWallClock(t *testing.T) {
	for _, step := range []time.Duration{time.Hour, -time.Hour} {
		inStoppedRig(t, step.String(), func(t *testing.T, r *rig) {
			h := &pendingHandover{node: "n2", pause: minHandoverBackoff}
			m := newMailbox(r.Courier, "absent")
			m.updateRule() // Its first call discards the handovers.
			m.ownership.handovers = []*pendingHandover{h}
			askInVain := func() (asked bool) {
				m.deliverOnce(t.Context())
				asked = h.asking
				synctest.Wait()
				m.deliverOnce(t.Context())
				return asked
			}
			askInVain()
			r.cluster.Ahead.Add(int64(step))
			time.Sleep(maxHandoverBackoff)
			if asked := askInVain(); !asked || len(m.ownership.handovers) != 1 {
				t.Errorf("asked again = %t, handovers = %d; want true and 1", asked, len(m.ownership.handovers))
			}
		})
	}
}
