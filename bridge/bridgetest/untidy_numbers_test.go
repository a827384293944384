package bridgetest

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"smppbridge/bridge"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/smpp"
)

func TestRefusedAddressIsRecordedByItsFirstMobileNumber(t *testing.T) {
	const further, invalid = "the address had further characters besides this number", "destination is not a mobile number"
	var last refusal.Submit
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		for _, tt := range []struct{ addr, phone, detail string }{
			{"13900139000/13900139001", "13900139000", further},
			{"13900139000转123", "13900139000", further},
			{"62345678/13900139001", "13900139001", further},
			{"013900139000", "13900139000", further},
			{"+8613900139000x1", "13900139000", further},
			{"008613900139000#", "13900139000", further},
			{"1795113900139000", "13900139000", further},
			{"手机１３９００１３９０００", "13900139000", further},
			{"0176 12345678", "017612345678", invalid},
			{"12900139000/1", "129001390001", invalid},
			{"913900139000x", "913900139000", invalid},
			{"139001390001x", "139001390001", "the number has 12 digits, but a mainland mobile number has 11"},
		} {
			want := tt.phone + ": " + tt.detail
			last = refusal.Submit{}
			r.post("content=hello&phone="+url.QueryEscape(tt.addr), 400, smpp.StatusInvDstAdr)
			wantValue(t, "record of "+tt.addr+" over HTTP", last.Phone+": "+last.Detail, want)
			if len(tt.addr) > 20 {
				continue
			}
			last = refusal.Submit{}
			wantValue(t, "status for "+tt.addr, e.answer("hello", number(tt.addr)), smpp.StatusInvDstAdr)
			wantValue(t, "record of "+tt.addr+" over SMPP", last.Phone+": "+last.Detail, want)
		}
		r.post("content=hello&ttl=0&phone=013900139000", 400, smpp.StatusInvExpiry)
		if last.Phone != "13900139000" || last.Detail == further {
			t.Errorf("a refusal for another reason is recorded as %+v, want the number and that reason's detail", last)
		}
	}, func(c *bridge.Config) {
		c.OnRefusal = func(s refusal.Submit) { last = s }
	})
}

// The store must learn of a refused part under the cleaned address, or it would join parts of two texts.
func TestRefusedPartToACleanedAddress(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		for _, step := range strings.Fields("a1! a2 b1 b2") {
			e.submitStep(step, func(m *smpp.SubmitSM) {
				udh8(7, 2, step[1]-'0')(m)
				m.DestinationAddr = "(+86)13900139000"
			})
		}
		wantValue(t, "sent texts", fmt.Sprint(r.sentContents()), "[b1b2]")
	})
}
