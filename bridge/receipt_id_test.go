package bridge

import (
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestCentreReceiptIDs: a receipt ends its own message and no other, also when it is repeated.
func TestCentreReceiptIDs(t *testing.T) {
	const phone = "13800138000"
	ids := []string{"c/007Fa", "c/aB", "c/Ab"}
	for name, tt := range map[string]struct {
		id, other, phone, ends string
		matches                bool
	}{
		"zeros and case": {"c/7fA", "", phone, "c/007Fa", true},
		"no phone":       {"c/07Fa", "", "", "c/007Fa", false},
		"exact":          {"c/aB", "c/Ab", phone, "c/aB", true},
		"second id":      {"c/x", "c/7fa", phone, "c/007Fa", false},
		"ambiguous":      {"c/ab", "", phone, "", false},
		"other phone":    {"c/aB", "", "13800138999", "", false},
		"other centre":   {"d/7fa", "", phone, "", false},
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
						t.Errorf("%s is %v; want only %q to end", id, st, tt.ends)
					}
				}
			})
		})
	}
}
