package store

import (
	"slices"
	"strings"
	"testing"
)

// inDebt returns a store whose rate of 2 a second has a debt of four seconds.
func inDebt(t *testing.T, version uint64) *harness {
	h := newHarness(t)
	h.apply(&Raise{Version: version})
	h.offerWhole(perSecond(2), multi(strings.Split("0123456789", "")...))
	return h
}

// offerEach submits the messages in one command, and returns a "+" or a "-" for each one.
func (h *harness) offerEach(limits []Charge, messages []Message) (results string) {
	c := &Accept{Charges: [][]Charge{limits}}
	for _, m := range messages {
		c.Messages = append(c.Messages, Submission{Message: m})
	}
	for _, it := range h.apply(c).(*AcceptResult).Items {
		results += map[bool]string{true: "+", false: "-"}[it.Code == AcceptOK]
	}
	return results
}

func urgent(messages ...Message) []Message {
	for i := range messages {
		messages[i].Urgent = true
	}
	return messages
}

func TestWhichMessagesPassADebt(t *testing.T) {
	rate := []Charge{perSecond(2)}
	quota := Charge{Key: "quota", Amount: 1, Rules: []Rule{{Kind: RuleWindow, Limit: 1, Period: 86_400_000}}}
	code, list := urgent(multi("1")...), urgent(multi("1", "2")...)
	for _, tt := range []struct {
		name     string
		version  uint64
		limits   []Charge
		messages []Message
		want     string
	}{
		{"codes, up to the burst", urgentDebtVersion, rate, slices.Repeat(code, 3), "++-"},
		{"before the upgrade", urgentDebtVersion - 1, rate, code, "-"},
		{"a notice", urgentDebtVersion, rate, multi("1"), "-"},
		{"a list between codes", urgentDebtVersion, rate, slices.Concat(code, list, code), "+--+"},
		{"a part", urgentDebtVersion, rate, urgent(timedPart(1, 2, 1, "a")), "-"},
		{"codes over a quota", urgentDebtVersion, []Charge{quota, rate[0]}, slices.Repeat(code, 2), "+-"},
	} {
		if got := inDebt(t, tt.version).offerEach(tt.limits, tt.messages); got != tt.want {
			t.Errorf("%s: accepted = %s, want %s", tt.name, got, tt.want)
		}
	}
}

// CMPP and the dialects submit a single message as a Whole.
func TestWholeOfOneCodePassesADebt(t *testing.T) {
	h := inDebt(t, urgentDebtVersion)
	var got []AcceptCode
	for _, phones := range [][]string{{"1", "2"}, {"3"}, {"4"}, {"5"}} {
		got = append(got, h.offerWhole(perSecond(2), urgent(multi(phones...)...))[0])
	}
	if want := []AcceptCode{AcceptWholeOverLimit, AcceptOK, AcceptOK, AcceptWholeOverLimit}; !slices.Equal(got, want) {
		t.Errorf("a list and three codes got %v, want %v", got, want)
	}
}

func TestCodesDoNotProlongADebt(t *testing.T) {
	h, rate := inDebt(t, urgentDebtVersion), []Charge{perSecond(2)}
	codes := slices.Repeat(urgent(multi("1")...), 3)
	want := func(name string, messages []Message, want string) {
		t.Helper()
		if got := h.offerEach(rate, messages); got != want {
			t.Fatalf("%s: accepted = %s, want %s", name, got, want)
		}
	}
	want("at first", codes, "++-")
	h.restart()
	h.now += 500
	want("half a second later", codes, "+--")
	h.now += 3999
	want("a notice before the first new token", multi("2"), "-")
	want("a code at that time", codes[:1], "+")
	h.now++
	want("after the debt, codes have only the rate", codes, "+--")
	want("a notice after those codes", multi("2"), "-")
}

func TestEachAccountHasItsOwnCredit(t *testing.T) {
	h, otherRate := inDebt(t, urgentDebtVersion), perSecond(2)
	otherRate.Key = "other rate"
	h.offerWhole(otherRate, multi(strings.Split("0123456789", "")...))
	codes := slices.Repeat(urgent(multi("1")...), 3)
	h.offerEach([]Charge{perSecond(2)}, codes)
	for i := range codes {
		codes[i].Account = "other"
	}
	if got := h.offerEach([]Charge{otherRate}, codes); got != "++-" {
		t.Errorf("the codes of a second account: accepted = %s, want ++-", got)
	}
}
