package store

import "testing"

// This test starts two copies of the same state at different times, like a restart from an old
// backup. Each API call has an attempt id. The later copy must skip the ids that the earlier
// copy may have used. SkippedAttempt reports such an id, but only until a Hold command has
// handled that id. Repeating the Hold command has no effect.
func TestCopiesOfAStateUseDistinctAttemptIDs(t *testing.T) {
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
// message numbers jump ahead, so short ids can wrap around. ByMessageID must still find the
// messages on both sides of the jump.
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
