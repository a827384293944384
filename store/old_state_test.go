package store

import "testing"

// Two copies of the same state are started at different times, as when a node is restarted from
// an old copy of its data. The later copy must skip the attempt ids (ids of API calls) that the
// earlier copy uses. SkippedAttempt must recognize such an id until a Hold command for it is
// applied. A second Hold for the same id has no effect.
func TestCopiesSkipApart(t *testing.T) {
	startedAfter := func(ms int64) *harness {
		h := newHarness(t)
		h.apply(&Raise{Version: Version})
		h.apply(&Skip{})
		h.now += ms
		h.apply(&Skip{})
		return h
	}
	lost, h := AttemptID(startedAfter(1000).machine.meta.nextAttempt+1), startedAfter(2000)
	own := AttemptID(h.machine.meta.nextAttempt + 1)
	check := func(id, wantSkipped AttemptID, wantLost bool) {
		t.Helper()
		if got, err := SkippedAttempt(h.Store, h.OutID(id)); err != nil || got != wantSkipped {
			t.Errorf("SkippedAttempt(%d) = %d, %v; want %d", id, got, err, wantSkipped)
		}
		if got, err := h.LostOutID(h.OutID(id)); err != nil || got != wantLost {
			t.Errorf("LostOutID(%d) = %v, %v; want %v", id, got, err, wantLost)
		}
	}
	check(lost, lost, true)
	check(own, 0, false)

	before := h.LastNumber()
	for _, id := range []AttemptID{own, lost, lost} {
		h.apply(&Hold{Attempt: id})
	}
	if got := h.LastNumber() - before; got != holdNumberSkip {
		t.Errorf("%d message numbers were skipped, want %d", got, holdNumberSkip)
	}
	check(lost, 0, true)

	h.now += 2 * gapRetention
	h.apply(&Skip{})
	check(lost, 0, false)
}

// A short message_id is the message number modulo a fixed size. A Skip command makes the
// numbers jump ahead, so these ids can wrap around. Messages from before and after the Skip
// must still be found by their message_id.
func TestShortIDsSurviveASkip(t *testing.T) {
	for _, shape := range []Shape{ShapeHex8, ShapeDec10} {
		h := newHarness(t)
		h.apply(&Raise{Version: Version})
		h.machine.meta.nextNumber = shape.modulus() - 10
		m := message("shop")
		m.Shape = shape
		before := h.accept(m)[0]
		h.now += 24 * 3600_000
		h.apply(&Skip{})
		h.accept(m)
		for _, n := range []Number{before, before + maxNumberSkip + 1} {
			if got, err := h.ByMessageID("shop", shape, shape.Spell(n)); err != nil || got != n {
				t.Errorf("ByMessageID(%s) = %v, %v; want %v", shape.Spell(n), got, err, n)
			}
		}
	}
}
