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
