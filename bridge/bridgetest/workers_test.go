package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// These are the limits of bridge/client_operations.go. The floods in the tests must reach them.
const (
	operationWorkers = 128
	operationsQueued = 768
)

// slowSync is a statetest.Cluster whose Sync has a configurable delay and error.
type slowSync struct {
	*statetest.Cluster
	takes time.Duration
	fails error
	syncs atomic.Int32
}

func (n *slowSync) Sync(ctx context.Context) error {
	n.syncs.Add(1)
	if !state.Sleep(ctx, n.takes) {
		return ctx.Err()
	}
	return n.fails
}

// inSlowRig runs f with a test bridge, like inRig. Each Sync (catching up with the leader)
// takes the given time.
func inSlowRig(t *testing.T, takes time.Duration, f func(*testing.T, *rig, *slowSync)) {
	t.Helper()
	var n *slowSync
	inRig(t, func(t *testing.T, r *rig) { f(t, r, n) }, func(cfg *bridge.Config) {
		n = &slowSync{Cluster: cfg.Cluster.(*statetest.Cluster), takes: takes}
		cfg.Cluster = n
	})
}

// flood pipelines n requests and returns their statuses in request order. It reads while it
// writes, so that the server never blocks.
func (e *esme) flood(n int, request func(i int) smpp.PDU) []smpp.Status {
	e.r.t.Helper()
	written := make(chan error, 1)
	go func() {
		for i := range n {
			if _, err := e.Conn().Write(smpp.Append(nil, smpp.StatusOK, uint32(1e6+i), request(i))); err != nil {
				written <- err
				return
			}
		}
		written <- nil
	}()
	got := make([]smpp.Status, n)
	for range n {
		h, _ := e.Next()
		if i := int(h.Sequence) - 1e6; i >= 0 && i < n {
			got[i] = h.Status
		} else {
			e.r.t.Fatalf("%v %v matches no request", h.ID, h.Status)
		}
	}
	if err := <-written; err != nil {
		e.r.t.Fatal(err)
	}
	return got
}

// TestOperationsShareSyncs sends many requests to a node whose Sync is slow. Each request must
// wait for a Sync. The requests finish in time only if many of them wait for the same Sync.
func TestOperationsShareSyncs(t *testing.T) {
	tests := map[string]func(store.Number) smpp.PDU{
		"query_sm":  func(n store.Number) smpp.PDU { return &smpp.QuerySM{MessageID: n.String()} },
		"cancel_sm": func(n store.Number) smpp.PDU { return &smpp.CancelSM{MessageID: n.String()} },
		"cancel_sm by address": func(store.Number) smpp.PDU {
			return &smpp.CancelSM{SourceAddr: submitSM("").SourceAddr, DestinationAddr: "13800138000"}
		},
	}
	for name, ask := range tests {
		t.Run(name, func(t *testing.T) {
			inSlowRig(t, 100*time.Millisecond, func(t *testing.T, r *rig, node *slowSync) {
				const many = 4 * operationsQueued
				e := r.bind("any", smpp.Transmitter)
				numbers := make([]store.Number, 100)
				for i := range numbers {
					numbers[i] = e.accepted("hello", inAnHour)
				}
				began := time.Now()
				for i, st := range e.flood(many, func(i int) smpp.PDU { return ask(numbers[i%len(numbers)]) }) {
					if st != smpp.StatusOK && name != "cancel_sm by address" {
						t.Fatalf("status of request %d = %v, want ESME_ROK", i, st)
					}
				}
				if took := time.Since(began); took > 2*many/operationsQueued*100*time.Millisecond {
					t.Errorf("%d operations took too long: %v", many, took)
				}
			})
		})
	}
}

// TestQueryDoesNotShareAnEarlierSync sends a second query_sm while the Sync for the first is still
// running. That Sync does not cover messages accepted in the meantime. The second query must
// therefore start its own Sync.
func TestQueryDoesNotShareAnEarlierSync(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n3 := f.at(3)
		early, e := n3.bind("any", smpp.Transmitter), n3.bind("any", smpp.Transmitter)
		other := f.at(2).bind("any", smpp.Transmitter)
		n3.hold()
		first := other.accepted("hello", inAnHour)
		behind := func() int { f.mu.Lock(); defer f.mu.Unlock(); return len(f.entries) - n3.applied }()
		// The Sync for this query waits only for the log entries committed so far.
		early.Send(&smpp.QuerySM{MessageID: first.String()})
		pass(time.Second)
		second := other.accepted("hello", inAnHour)
		e.Send(&smpp.QuerySM{MessageID: second.String()})
		pass(time.Second)
		n3.step(behind)
		if h, _ := early.Expect(smpp.QuerySMRespID); h.Status != smpp.StatusOK {
			t.Errorf("status of the first query = %v, want ESME_ROK", h.Status)
		}
		e.nothing()
		n3.release()
		if h, _ := e.Expect(smpp.QuerySMRespID); h.Status != smpp.StatusOK {
			t.Errorf("query for a message that was already accepted: got %v, want ESME_ROK", h.Status)
		}
	})
}

// TestChangesAreMadeInOrder pipelines replace_sm and cancel_sm requests for one message. All
// must succeed, in request order.
func TestChangesAreMadeInOrder(t *testing.T) {
	inSlowRig(t, 10*time.Millisecond, func(t *testing.T, r *rig, _ *slowSync) {
		r.node.Decide(func(store.Command) fate { state.Sleep(t.Context(), 10*time.Millisecond); return applied })
		e := r.bind("any", smpp.Transmitter)
		n := e.accepted("hello", inAnHour)
		const replaces = 100
		got := e.flood(replaces+2, func(i int) smpp.PDU {
			if i >= replaces {
				return &smpp.CancelSM{MessageID: n.String()}
			}
			return &smpp.ReplaceSM{MessageID: n.String(), SourceAddr: submitSM("").SourceAddr, ShortMessage: submitSM(fmt.Sprint(i)).ShortMessage}
		})
		for i, st := range got {
			if st != smpp.StatusOK {
				t.Fatalf("status of change %d = %v, want ESME_ROK", i, st)
			}
		}
		proposed := 0
		for _, cmd := range r.node.Proposals() {
			if c, ok := cmd.(*store.Replace); ok {
				if c.Message.Text != fmt.Sprint(proposed) {
					t.Errorf("replacement %d is out of order: text = %q", proposed, c.Message.Text)
				}
				proposed++
			}
		}
		if proposed != replaces {
			t.Errorf("%d replacements were proposed, want %d", proposed, replaces)
		}
	})
}

// TestStuckOperationsHoldUpTheirAccount checks that one account's slow commits do not delay
// another account's operations.
func TestStuckOperationsHoldUpTheirAccount(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const n = 2 * operationWorkers
		a, b := r.bind("any", smpp.Transmitter), r.bind("keep", smpp.Transmitter)
		flooded := make([]store.Number, n)
		for i := range flooded {
			flooded[i] = a.accepted("hello", inAnHour)
		}
		others := b.accepted("hello", inAnHour)
		committed, commit := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if c, ok := cmd.(*store.Close); ok && c.Items[0].Number != others {
				<-committed
			}
			return applied
		})
		for _, m := range flooded {
			a.Send(&smpp.CancelSM{MessageID: m.String()})
		}
		pass(time.Second)
		b.refuses("while the other account is blocked", &smpp.CancelSM{MessageID: others.String()}, smpp.StatusOK)
		a.nothing()
		commit()
		for range flooded {
			a.Expect(smpp.CancelSMRespID)
		}
	})
}

// TestOperationsWithoutALeader sends many query_sm requests while the cluster has no leader.
// They must all fail together with ESME_RSYSERR. Once a leader is back, queries must succeed
// again.
func TestOperationsWithoutALeader(t *testing.T) {
	inSlowRig(t, 0, func(t *testing.T, r *rig, node *slowSync) {
		e := r.bind("any", smpp.Transmitter)
		n := e.accepted("hello", inAnHour)
		node.takes = time.Hour
		began, syncs := time.Now(), node.syncs.Load()
		for i, st := range e.flood(operationsQueued, func(int) smpp.PDU { return &smpp.QuerySM{MessageID: n.String()} }) {
			if st != smpp.StatusSysErr {
				t.Fatalf("status of query %d = %v, want ESME_RSYSERR", i, st)
			}
		}
		if took := time.Since(began); took > 2*state.CatchUpTimeout {
			t.Errorf("responses took %v (%d Syncs), want at most 2 * CatchUpTimeout", took, node.syncs.Load()-syncs)
		}
		node.takes, node.fails = 0, errors.New("lost contact with the leader")
		e.refuses("lost contact", &smpp.QuerySM{MessageID: n.String()}, smpp.StatusSysErr)
		node.fails = nil
		if got := e.query(n); got != smpp.StateEnroute {
			t.Errorf("message state after the leader returned = %v, want ENROUTE", got)
		}
	})
}
