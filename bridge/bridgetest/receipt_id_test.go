package bridgetest

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestCentreReceiptIDs checks how receipts from an upstream SMSC are matched to messages. Each
// receipt arrives twice, and must never change an unrelated message.
func TestCentreReceiptIDs(t *testing.T) {
	const phone = "13800138000"
	ids := []string{"c/007Fa", "c/aB", "c/Ab", "c/0012ABCDEF"}
	for name, tt := range map[string]struct {
		id, other, phone, ends string
		matches                bool
	}{
		"zeros and case":    {"c/7fA", "", phone, "c/007Fa", true},
		"long hex":          {"c/12abcdef", "", phone, "c/0012ABCDEF", true},
		"hex, wrong phone":  {"c/12abcdef", "", "13800138999", "", false},
		"no phone, case":    {"c/12abcdef", "", "", "c/0012ABCDEF", false},
		"no phone, two ids": {"c/x-1", "c/7Fa", "", "c/007Fa", false},
		"no phone, numbers": {"c/2042", "c/7Fa", "", "", false},
		"no phone":          {"c/07Fa", "", "", "c/007Fa", false},
		"exact":             {"c/aB", "c/Ab", phone, "c/aB", true},
		"second id":         {"c/x", "c/7fa", phone, "c/007Fa", false},
		"ambiguous":         {"c/ab", "", phone, "", false},
		"other phone":       {"c/aB", "", "13800138999", "", false},
		"other centre":      {"d/7fa", "", phone, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.api.send = func(provider.Call) provider.Answer {
					return provider.Answer{Kind: store.OutcomeAccepted, BizID: ids[len(r.api.called())-1]}
				}
				e, numbers := r.bind("any", smpp.Transmitter), map[string]store.Number{}
				for _, id := range ids {
					numbers[id] = e.accepted("hello " + id)
					pass(time.Second)
				}
				in := provider.IncomingReport{BizID: tt.id, OtherBizID: tt.other, Phone: tt.phone,
					Ending: store.EndUndeliverable, Err: "001", DoneAt: r.node.Now()}
				if got := r.Matches(t.Context(), in); got != tt.matches {
					t.Errorf("Matches is %v, want %v", got, tt.matches)
				}
				for range 2 {
					if err := r.Report(t.Context(), []provider.IncomingReport{in}); err != nil {
						t.Fatal(err)
					}
				}
				for id, n := range numbers {
					if st := r.status(n).State; (st == store.StateFinal) != (id == tt.ends) {
						t.Errorf("state of message %s = %v; only message %q should have a final state", id, st, tt.ends)
					}
				}
			})
		})
	}
}

// In TestLooseReceiptFindsItsMessage, the provider spells one message id in two ways: "00AB1"
// in its response, and "ab1" in its delivery report. The report must match that message and no
// other.
func TestLooseReceiptFindsItsMessage(t *testing.T) {
	for name, tt := range map[string]struct {
		messages int
		answerIn time.Duration
	}{
		"before the answer":       {1, 3 * time.Second},
		"behind many other calls": {70, 0},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.api.send = func(provider.Call) provider.Answer {
					time.Sleep(tt.answerIn)
					return provider.Answer{Kind: store.OutcomeAccepted, BizID: fmt.Sprint("c/00AB", len(r.api.called()))}
				}
				e, numbers := r.bind("any", smpp.Transmitter), make([]store.Number, tt.messages)
				for i := range numbers {
					numbers[i] = e.accepted(fmt.Sprint("hello ", i))
					pass(time.Second)
				}
				in := provider.IncomingReport{BizID: "c/ab1", Phone: "13800138000", Ending: store.EndUndeliverable, Err: "001", DoneAt: r.node.Now()}
				if err := r.Report(t.Context(), []provider.IncomingReport{in}); err != nil {
					t.Fatal(err)
				}
				pass(15 * time.Second)
				for i, n := range numbers {
					if st := r.status(n); (st.Ending == store.EndUndeliverable) != (i == 0) {
						t.Errorf("message %d: State = %v, Ending = %v; want only message 0 to fail", i, st.State, st.Ending)
					}
				}
			})
		})
	}
}
