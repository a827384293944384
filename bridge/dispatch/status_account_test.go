package dispatch

import (
	"testing"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// In a history, "+" is an accepted call, "-" a refused one, and "r" a refused retry. "A" and "a"
// are an accepted and a refused call to a number abroad.
func TestStanding(t *testing.T) {
	for history, want := range map[string]bool{
		"": false, "-": true, "r": true, "+-": false, "+-rrr": false, "+-r+r-+r": false, "+--": true, "+--+": false,
		"+a+rr": false, "rrr+": false, "+a+a+": true, "+a+a+A": false,
	} {
		var s standing
		for _, event := range history {
			c, a := call{members: make([]plannedMessage, 1)}, noCredit
			p := &c.members[0]
			p.Message.Phone, p.refused, p.template = "13800138000", event == 'r', &policy.Template{}
			if event == 'A' || event == 'a' {
				p.Message.Phone = "85261234567"
			}
			if event == 'A' || event == '+' {
				a = provider.Answer{Kind: store.OutcomeAccepted}
			}
			s.learn(&c, &a, &circuit{})
		}
		if got := s.refused(true); got != want {
			t.Errorf("after %q: refused = %t, want %t", history, got, want)
		}
	}
}

func TestOneRefusalCountsWhileTheCircuitIsOpen(t *testing.T) {
	if s := (standing{accepted: true, mainland: 1}); !s.refused(false) {
		t.Error("refused = false, want true")
	}
}
