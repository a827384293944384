package cluster

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// When a follower forwards a command, the leader answers with an encoded result or error. The
// follower must decode the same result, or the same kind of error. There is one exception:
// ErrShutdown is decoded as ErrNotLeader.
func TestForwardedOutcomesRoundTrip(t *testing.T) {
	unknown := errors.New("outcome unknown: leadership lost")
	tests := []struct {
		name string
		err  error
		sure bool
		is   []error
	}{
		{"not the leader", notProposed(ErrNotLeader), true, []error{ErrNotLeader}},
		{"backlog", notProposed(ErrBacklog), true, []error{ErrBacklog, store.ErrFull}},
		{"no disk space", notProposed(ErrDiskFull), true, []error{ErrDiskFull, store.ErrFull}},
		{"too large", notProposed(ErrTooLarge), true, []error{ErrTooLarge}},
		{"version", notProposed(ErrVersion), true, []error{ErrVersion, store.ErrVersion}},
		{"shutdown", notProposed(ErrShutdown), true, []error{ErrNotLeader}},
		{"cancelled in the leader's queue", notProposed(context.Canceled), true, nil},
		{"unknown", unknown, false, nil},
		{"unknown outcome that wraps ErrNotLeader", errors.Join(unknown, ErrNotLeader), false, nil},
		{"unknown, with a long text", errors.New(strings.Repeat("x", 10000)), false, nil},
	}
	for _, test := range tests {
		encoded := encodeOutcome(nil, test.err)
		res, err := decodeOutcome(encoded)
		if err == nil || res != nil || errors.Is(err, store.ErrNotProposed) != test.sure {
			t.Errorf("%s: result = %v, error = %v; want no result, and an error with errors.Is(err, ErrNotProposed) = %v", test.name, res, err, test.sure)
		}
		for _, is := range test.is {
			if !errors.Is(err, is) {
				t.Errorf("%s: error = %v, want it to wrap %v", test.name, err, is)
			}
		}
		for _, r := range refusals {
			if (test.err == unknown || test.name == "cancelled in the leader's queue") && errors.Is(err, r.err) {
				t.Errorf("%s: error = %v, which must not wrap %v", test.name, err, r.err)
			}
		}
		if len(encoded) > maxReason+2 {
			t.Errorf("%s: encoded size = %d, want at most maxReason+2", test.name, len(encoded))
		}
	}
	for _, want := range []store.Result{
		store.None{},
		&store.AcceptResult{Items: []store.AcceptItem{{Code: store.AcceptOK, Number: 7}, {Code: store.AcceptOverLimit, Limit: 2}}},
	} {
		if got, err := decodeOutcome(encodeOutcome(want, nil)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("round trip of %#v = %#v, %v; want the same result", want, got, err)
		}
	}
	for _, in := range []string{"", "\x00", "\x00\xff\xff", "\x01", "\x02", "\x03x", "\xff"} {
		if res, err := decodeOutcome([]byte(in)); err == nil || res != nil || errors.Is(err, store.ErrNotProposed) {
			t.Errorf("decodeOutcome(%q) = %v, %v; want an error that does not wrap ErrNotProposed", in, res, err)
		}
	}
	if _, err := decodeOutcome([]byte{outcomeRefused, 99, 'x'}); !errors.Is(err, store.ErrNotProposed) {
		t.Errorf("error for an unknown reason code = %v, want ErrNotProposed", err)
	}
}

// The leader checks the commands that followers forward. It refuses malformed commands, and
// commands that only a leader may propose. A refused command never enters the Raft log.
func TestForeignCommandsAreChecked(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		eventually(t, "the cluster to reach the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
		last := s.node.raft.LastIndex()
		cut := store.Encode(0, acceptCommand(1, "one"))
		for name, encoded := range map[string][]byte{
			"nothing": nil, "no command": []byte("no command"), "truncated": cut[:len(cut)-3],
			"trailing byte": append(cut, 0), "leader-only": store.Encode(0, &store.Lead{Node: "n2"}),
		} {
			answer, err := s.node.answerPropose(context.Background(), "n2", encoded)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := decodeOutcome(answer); !errors.Is(err, store.ErrNotProposed) {
				t.Errorf("%s: %v, want ErrNotProposed", name, err)
			}
		}
		if got := s.node.raft.LastIndex(); got != last {
			t.Errorf("last log index = %d, want %d", got, last)
		}
		answer, err := s.node.answerPropose(context.Background(), "n2", store.Encode(0, acceptCommand(1, "one")))
		if err != nil {
			t.Fatal(err)
		}
		if res, err := decodeOutcome(answer); err != nil || len(res.(*store.AcceptResult).Items) != 1 {
			t.Errorf("result of a valid command = %v, %v; want one item", res, err)
		}
	})
}

// A pending request to the leader is cancelled when a different node becomes the leader. A
// period without a known leader does not cancel the request.
func TestLeaderChangeCancelsPendingRequests(t *testing.T) {
	l := newKnownLeader()
	l.set("n1")
	ctx, cancel := l.whileLeads(context.Background(), "n1")
	defer cancel()
	stale, cancelStale := l.whileLeads(context.Background(), "n2")
	defer cancelStale()
	if !errors.Is(context.Cause(stale), errLeaderChanged) {
		t.Errorf("for a node that is not the leader, context.Cause = %v, want errLeaderChanged", context.Cause(stale))
	}
	l.set("")
	l.set("n1")
	if ctx.Err() != nil {
		t.Errorf("after the same node was re-elected, context.Cause = %v, want nil", context.Cause(ctx))
	}
	_, changed := l.observe()
	l.set("n2")
	if !errors.Is(context.Cause(ctx), errLeaderChanged) {
		t.Errorf("after a leader change, context.Cause = %v, want errLeaderChanged", context.Cause(ctx))
	}
	select {
	case <-changed:
	default:
		t.Error("the leader change was not signalled")
	}
	if len(l.calls) != 0 {
		t.Errorf("%d requests are still registered, want 0", len(l.calls))
	}
}

// Concurrent Sync calls are served together, in a batch called a round. All calls that arrive
// while one round is running must join the next round.
func TestSyncsShareRounds(t *testing.T) {
	s := newSyncRounds()
	first := s.join()
	if s.join() != first {
		t.Error("two waiting callers got different rounds")
	}
	if s.take() != first {
		t.Fatal("syncRounds.take did not return the first round")
	}
	second := s.join()
	if second == first || s.join() != second {
		t.Error("two callers that arrived during a round did not share the next round")
	}
	if s.take() != second || s.take() != nil {
		t.Error("take did not return the second round and then nil")
	}
	<-s.wake
}

// progress.wait checks a condition and then blocks. A commit between these two steps must still
// wake the waiting goroutine.
func TestProgressWakes(t *testing.T) {
	var p progress
	looks, applied := 0, false
	err := p.wait(context.Background(), func() bool {
		if looks++; looks == 1 {
			applied = true
			p.wake()
			return false
		}
		return applied
	})
	if err != nil || looks != 2 {
		t.Errorf("the condition was checked %d times (error %v), want 2 times and no error", looks, err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := p.wait(ctx, func() bool { return false }); !errors.Is(err, context.Canceled) {
		t.Errorf("wait = %v, want context.Canceled", err)
	}
	p.wake()
	if p.waiting.Load() != 0 {
		t.Errorf("%d waiters are left", p.waiting.Load())
	}
}

// Raft writes internal entries, such as barriers, which the store never applies. If the log
// ends with such entries, the store's applied index stays below the commit index. Node.Sync
// must return anyway.
func TestSyncPassesRaftsOwnEntries(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accept(1, "one")
		for range 3 {
			if err := s.node.raft.Barrier(waitTimeout).Error(); err != nil {
				t.Fatal(err)
			}
		}
		if applied, _ := s.store.Applied(); s.node.raft.CommitIndex() <= applied {
			t.Fatalf("applied index = %d, want less than the commit index", applied)
		}
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout/2)
		defer cancel()
		if err := s.node.Sync(ctx); err != nil {
			t.Error(err)
		}
	})
}
