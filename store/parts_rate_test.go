package store

import (
	"fmt"
	"slices"
	"testing"
)

// perSecond returns the charge for a rate whose burst equals the rate.
func perSecond(n uint32) Charge {
	return Charge{Key: "rate", Amount: 1, Rules: []Rule{{Kind: RuleBucket, Limit: n, Period: 1000, Burst: n}}}
}

// offerParts submits the given parts of a text, and returns a "+" or a "-" for each one.
func (h *harness) offerParts(limits []Charge, ref uint16, total uint8, seqs ...uint8) (results string) {
	c := &Accept{Charges: [][]Charge{limits}}
	for _, seq := range seqs {
		c.Messages = append(c.Messages, Submission{Message: timedPart(ref, total, seq, fmt.Sprint(seq))})
	}
	for _, it := range h.apply(c).(*AcceptResult).Items {
		results += map[bool]string{true: "+", false: "-"}[it.Code == AcceptOK]
	}
	return results
}

func TestFirstPartPaysTheRate(t *testing.T) {
	rate := []Charge{perSecond(2)}
	quota := Charge{Key: "quota", Amount: 1, Rules: []Rule{{Kind: RuleWindow, Limit: 2, Period: 86_400_000}}}
	h := newHarness(t)
	want := func(name, got, want string) {
		t.Helper()
		if got != want {
			t.Fatalf("%s: accepted parts = %s, want %s", name, got, want)
		}
	}
	h.apply(&Raise{Version: TextRateVersion - 1})
	want("old version", h.offerParts(rate, 1, 3, 1, 2, 3), "++-")
	h.now += 1000
	h.apply(&Raise{Version: TextRateVersion})
	want("first text", h.offerParts(rate, 2, 4, 1, 2, 3, 4), "++++")
	want("out of order", h.offerParts(rate, 3, 3, 3, 1, 2), "+++")
	want("third text", h.offerParts(rate, 4, 3, 1), "-")
	h.now += 500
	want("its rest, with a token", h.offerParts(rate, 4, 3, 2, 3), "--")
	want("its repetition", h.offerParts(rate, 4, 3, 1, 2, 3), "+++")
	h.now += 1000
	want("a quota counts parts", h.offerParts(append(rate, quota), 5, 3, 1, 2, 3), "++-")
}

func TestIncompleteTextsAreNoWayAroundTheRate(t *testing.T) {
	var seqs []uint8
	for seq := range uint8(255) {
		seqs = append(seqs, seq+1)
	}
	// After three texts, one a second, may a fourth begin?
	for parts, want := range map[int]string{255: "+", 254: "-"} {
		h, rate := newHarness(t), []Charge{perSecond(1)}
		h.apply(&Raise{Version: TextRateVersion})
		for ref := range uint16(3) {
			h.offerParts(rate, ref, 255, seqs[:parts]...)
			h.now += 1000
		}
		if got := h.offerParts(rate, 9, 2, 1); got != want {
			t.Errorf("after texts with %d of 255 parts: result = %s, want %s", parts, got, want)
		}
	}
}

func TestWholeLargerThanTheBurstLeavesADebt(t *testing.T) {
	h, rate := newHarness(t), perSecond(2)
	want := func(name string, group []Message, code AcceptCode) {
		t.Helper()
		if got := h.offerWhole(rate, group); !slices.Equal(got, slices.Repeat([]AcceptCode{code}, len(group))) {
			t.Fatalf("%s: codes = %v, want %v for all", name, got, code)
		}
	}
	five, one := multi("1", "2", "3", "4", "5"), multi("6")
	h.apply(&Raise{Version: TextRateVersion - 1})
	want("old version", five, AcceptWholeOverLimit)
	h.apply(&Raise{Version: TextRateVersion})
	want("one", one, AcceptOK)
	want("bucket not full", five, AcceptWholeOverLimit)
	h.now += 500
	want("bucket full", five, AcceptOK)
	h.restart()
	h.now += 1900
	want("debt just paid", one, AcceptWholeOverLimit)
	h.now += 100
	want("a token again", one, AcceptOK)
}
