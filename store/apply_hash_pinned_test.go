package store

import "testing"

// Nodes compare hashes of their state to detect divergence. The nodes may run different
// releases, so the hash in this test must never change. The commands are large enough to fill
// the store's write buffers.
func TestHashOfLargeCommandsIsStable(t *testing.T) {
	const want uint64 = 0xade7cb7bc9b93646
	for _, staging := range []bool{false, true} {
		h := newHarness(t)
		l := &lifecycleDriver{b: t, s: h.Store, now: t0, staging: staging}
		l.apply(&Raise{Version: 4})
		for _, n := range []int{1500, 3, 700} {
			numbers := l.accept(n + 50)[:n]
			ids := l.begin(numbers)
			l.finish(ids[1:])
			l.report(numbers[2:], ids[2:])
			l.delivered(n / 2)
			l.apply(&Lead{DueAt: l.now})
			l.apply(&Purge{Before: l.now})
		}
		l.apply(&Recover{Leap: 100, DueAt: l.now})
		l.apply(&Mark{})
		if got := h.machine.meta.hash; got != want {
			t.Errorf("staging = %t: hash = %#x, want %#x", staging, got, want)
		}
	}
}

// The hash is the one that release 0.24.0 computes.
func TestHashOfIncomingMessagesIsStable(t *testing.T) {
	const want uint64 = 0x25d2618d0d97b436
	h := newHarness(t)
	h.apply(&Raise{Version: 16})
	h.hear(heard("shop", 1, 1000), heard("shop", 1, 1000), heard("shop", 0, 1000), heard(NoOwner, 2, 0))
	h.now += 2000
	h.hear(heard("shop", 1, 1000))
	h.apply(&Delivered{Account: "shop", Seqs: []uint64{1, 2}, Statuses: []uint32{0x65, 0}})
	h.apply(&Mark{})
	if got := h.machine.meta.hash; got != want {
		t.Errorf("hash = %#x, want %#x", got, want)
	}
}
