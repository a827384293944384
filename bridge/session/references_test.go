package session

import (
	"testing"

	"smppbridge/smpp"
)

// The test enumerates all sequences of seven messages with five references. A part during a drain
// is judged like any other.
func TestReferencesVaryIfTheLastFourDiffer(t *testing.T) {
	var extend func(tracker ReferenceTracker, sent []uint16, drainsFrom int)
	extend = func(tracker ReferenceTracker, sent []uint16, drainsFrom int) {
		if len(sent) == 7 {
			return
		}
		for ref := range uint16(5) {
			next := tracker
			record := next.Submitted
			if len(sent) >= drainsFrom {
				record = next.Throttled
			}
			refs := append(sent, ref)
			different := map[uint16]bool{}
			for _, r := range refs[max(0, len(refs)-4):] {
				different[r] = true
			}
			want := len(different) == 4
			for seq := uint8(1); seq <= 2; seq++ {
				if got := record(smpp.Concat{Ref: ref, Total: 2, Seq: seq}); got != want {
					t.Fatalf("references %v, part %d, drain from message %d: vary = %t, want %t", refs, seq, drainsFrom, got, want)
				}
			}
			extend(next, refs, drainsFrom)
		}
	}
	for _, drainsFrom := range []int{2, 5, 7} {
		extend(ReferenceTracker{}, nil, drainsFrom)
	}
}

func TestHeldPartCountsOnce(t *testing.T) {
	first := func(ref uint16) smpp.Concat { return smpp.Concat{Ref: ref, Total: 2, Seq: 1} }
	var tracker ReferenceTracker
	for ref := range uint16(3) {
		tracker.Submitted(first(ref))
	}
	tracker.Throttled(first(3))
	if !tracker.Submitted(first(3)) {
		t.Error("a part that was held and then submitted counts as a reused reference")
	}
}
