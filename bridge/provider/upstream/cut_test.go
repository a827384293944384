package upstream

import (
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// The helper "joined" checks that the parts form one message, and returns the text of that
// message.
func joined(t *testing.T, list []*smpp.SubmitSM, most int) string {
	t.Helper()
	var b strings.Builder
	var ref uint16
	for i, m := range list {
		c, payload, ok, err := m.SegmentIn(smpp.AlphabetGSM7)
		if err != nil || !ok || int(c.Total) != len(list) || int(c.Seq) != i+1 || i > 0 && c.Ref != ref {
			t.Fatalf("part %d: header = %+v, ok = %v, error = %v; want a matching header with Total %d", i+1, c, ok, err, len(list))
		}
		if ref = c.Ref; len(m.ShortMessage) > most {
			t.Errorf("part %d has %d octets, want at most %d", i+1, len(m.ShortMessage), most)
		}
		if err := smpp.CheckPart(m.DataCoding, smpp.AlphabetGSM7, payload); err != nil {
			t.Errorf("part %d is not valid on its own: %v", i+1, err)
		}
		if want := i == len(list)-1; (m.RegisteredDelivery != 0) != want {
			t.Errorf("part %d has registered_delivery %d, want it set only on the last part", i+1, m.RegisteredDelivery)
		}
		text, err := smpp.DecodeText(m.DataCoding, smpp.AlphabetGSM7, payload)
		if err != nil {
			t.Fatalf("part %d: %v", i+1, err)
		}
		b.WriteString(text)
	}
	return b.String()
}

// A long message is split at character boundaries. Joining the parts gives the original text.
func TestParts(t *testing.T) {
	for _, tt := range []struct {
		name, text string
		parts      int
		most       int // maximum octets per part, including the header
	}{
		{"GSM, one part", strings.Repeat("a", 160), 1, 160},
		{"GSM, two parts", strings.Repeat("a", 161), 2, 159},
		{"GSM, escape at the part boundary", strings.Repeat("a", 152) + "€" + strings.Repeat("b", 20), 2, 159},
		{"UCS-2, one", strings.Repeat("码", 70), 1, 140},
		{"UCS-2, two", strings.Repeat("码", 71), 2, 140},
		{"UCS-2, surrogate pair at the part boundary", strings.Repeat("码", 66) + "😀" + strings.Repeat("码", 10), 2, 140},
		{"UCS-2, many", strings.Repeat("码", 67*6), 6, 140},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				a := r.submit("o", tt.text)
				got := r.centre.got()
				if len(got) != tt.parts || a.Kind != store.OutcomeAccepted {
					t.Fatalf("parts = %d, answer = %+v; want %d and accepted", len(got), a, tt.parts)
				}
				if tt.parts == 1 {
					return
				}
				if text := joined(t, got, tt.most); text != tt.text {
					t.Errorf("joined text (%d UTF-16 units) differs from the original (%d units)", len(utf16.Encode([]rune(text))), len(utf16.Encode([]rune(tt.text))))
				}
				if want := "acct/m" + string(rune('0'+tt.parts)); a.BizID != want {
					t.Errorf("BizID is %s, want the last part's %s", a.BizID, want)
				}
			})
		})
	}
}

// TestPartsEnd checks the outcome when one part of a long message is rejected or not answered.
func TestPartsEnd(t *testing.T) {
	for _, tt := range []struct {
		name      string
		part      int // number of the part that fails
		status    smpp.Status
		silent    bool
		submitted int
		want      store.OutcomeKind
	}{
		{"first throttled: nothing was sent", 1, smpp.StatusThrottled, false, 1, store.OutcomeRetry},
		{"second throttled: it is repeated", 2, smpp.StatusThrottled, false, 4, store.OutcomeAccepted},
		{"queue full at the last part: it is repeated", 3, smpp.StatusMsgQFul, false, 4, store.OutcomeAccepted},
		{"internal error at the second part", 2, smpp.StatusSysErr, false, 2, store.OutcomeRejected},
		{"last part rejected", 3, smpp.StatusSubmitFail, false, 3, store.OutcomeRejected},
		{"no response to the second part", 2, 0, true, 2, store.OutcomeUncertain},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.centre.answersSubmits(func(n int) (smpp.Status, string, bool) {
					if n == tt.part {
						return tt.status, "", !tt.silent
					}
					return smpp.StatusOK, "id", true
				})
				a := r.submit("o", strings.Repeat("a", 153*3))
				if n := len(r.centre.got()); a.Kind != tt.want || n != tt.submitted {
					t.Errorf("answer = %+v, submitted parts = %d; want Kind %d and %d parts", a, n, tt.want, tt.submitted)
				}
			})
		})
	}
}

// A part that stays throttled is repeated each second until the deadline. The message then fails,
// because a retry would send the first part again.
func TestPartStaysThrottled(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.centre.answersSubmits(func(n int) (smpp.Status, string, bool) {
			if n == 1 {
				return smpp.StatusOK, "id", true
			}
			return smpp.StatusThrottled, "", true
		})
		c, notes := call("o", strings.Repeat("a", 153*3)), 0
		c.PartThrottled = func() { notes++ }
		a := r.Send(t.Context(), c)
		if a.Kind != store.OutcomeRejected || a.Err != errcode.Throttled || !a.Stays {
			t.Errorf("answer = %+v, want a final rejection with err %s", a, errcode.Throttled)
		}
		later := r.centre.got()[1:]
		if want := int((r.route.Timeout+partsTimeout)/throttledPause) + 1; len(later) != want || notes != want {
			t.Errorf("later submits = %d, calls of PartThrottled = %d; want %d", len(later), notes, want)
		}
		for _, m := range later {
			if m.ShortMessage != later[0].ShortMessage {
				t.Fatal("a repeat differs from the throttled part")
			}
		}
	})
}

// A route can send long messages in message_payload.
func TestPayload(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		text := strings.Repeat("长", 300)
		if a := r.submit("o", text); a.Kind != store.OutcomeAccepted {
			t.Fatalf("got %+v", a)
		}
		m := r.centre.got()[0]
		payload, _ := m.TLVs.Get(smpp.TagMessagePayload)
		if got, err := smpp.DecodeText(m.DataCoding, smpp.AlphabetGSM7, payload); err != nil || got != text || m.ShortMessage != "" || m.ESMClass != 0 {
			t.Errorf("message_payload = %d octets (error %v), short_message = %d octets; want the text only in message_payload", len(payload), err, len(m.ShortMessage))
		}
	}, func(r *Route) { r.SMPP.Long = configs.LongPayload })
}

// Each part is a separate submit_sm, so the parts keep to the route's QPS.
func TestPartsArePaced(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		start := time.Now()
		r.submit("o", strings.Repeat("a", 153*6))
		if took := time.Since(start); took < 5*500*time.Millisecond {
			t.Errorf("six parts at 2/s took %v, want at least 2.5s", took)
		}
	}, func(r *Route) { r.QPS = 2 })
}

// A route can prepend an SMS signature (a sender name in 【】) to messages that have none.
func TestSignature(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for text, want := range map[string]string{"hello": "【速通】hello", "【甲】hello": "【甲】hello", "hello【甲】 ": "hello【甲】 "} {
			r.submit("o", text)
			list := r.centre.got()
			m := list[len(list)-1]
			if got, err := smpp.DecodeText(m.DataCoding, smpp.AlphabetGSM7, m.ShortMessage); err != nil || got != want {
				t.Errorf("%q was sent as %q (%v), want %q", text, got, err, want)
			}
			if m.SourceAddr != "SUTONG" || m.SourceAddrTON != 5 || m.SourceAddrNPI != 0 {
				t.Errorf("source_addr = %q, TON = %d, NPI = %d; want SUTONG, 5 and 0", m.SourceAddr, m.SourceAddrTON, m.SourceAddrNPI)
			}
		}
	}, func(r *Route) { r.SMPP.Signature, r.SMPP.SourceAddr = configs.SignatureFront, "SUTONG" })
}

// A change of the route ends its bind, but not before a started message has ended.
func TestSlowPartsOutlastARouteChange(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const parts = 15
		pass(time.Second)
		answers := make(chan provider.Answer, 1)
		go func() { answers <- r.submit("o", strings.Repeat("a", 153*parts)) }()
		pass(time.Second / 2)
		faster := r.route
		faster.QPS = 5
		if err := r.SetRoutes([]Route{faster}); err != nil {
			t.Fatal(err)
		}
		a := <-answers
		if got := len(r.centre.got()); a.Kind != store.OutcomeAccepted || got != parts {
			t.Errorf("answer = %+v after %d parts, want accepted after %d", a, got, parts)
		}
		pass(time.Second)
		if n := r.centre.count(smpp.UnbindID); n != 1 {
			t.Errorf("%d unbinds, want 1", n)
		}
	}, func(r *Route) { r.QPS = 1 })
}
