package main

import (
	"testing"

	"smppbridge/smpp"
)

// The parts of a long message are joined and sent as one SMS, even if they arrive on different
// binds. Each part gets a receipt.
func TestLongMessage(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		a, b := s.bind("test", smpp.Transceiver), s.bind("test", smpp.Transmitter)
		part := func(c *client, seq byte, text string) string {
			octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
			if err != nil {
				t.Fatal(err)
			}
			return c.mustSubmit(phone, "", func(m *smpp.SubmitSM) {
				m.DataCoding, m.ESMClass = smpp.DataCodingUCS2, smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 77, Total: 3, Seq: seq}.AppendUDH(nil)) + octets
			})
		}
		ids := []string{part(b, 3, "三。"), part(a, 1, "private 一，"), part(b, 2, "二，")}
		for _, id := range ids {
			want(t, "receipt state", a.receipt(id).State, smpp.StateDelivered)
		}
		list := s.sim.Ledger()
		if len(list) != 1 || list[0].Params != `{"content":"private 一，二，三。"}` {
			t.Errorf("API calls = %d, want one call with the whole text", len(list))
		}
	})
}

// If one part of a long message never arrives, the other parts get EXPIRED receipts.
func TestIncompleteLongMessage(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		c := s.bind("test", smpp.Transceiver)
		var ids []string
		for _, seq := range []byte{1, 3} {
			ids = append(ids, c.mustSubmit(phone, "", func(m *smpp.SubmitSM) {
				m.ESMClass, m.ValidityPeriod = smpp.ESMClassUDHI, "000000000001000R"
				m.ShortMessage = string(smpp.Concat{Ref: 78, Total: 3, Seq: seq}.AppendUDH(nil)) + "private"
			}))
		}
		for _, id := range ids {
			want(t, "receipt state", c.receipt(id).State, smpp.StateExpired)
		}
		want(t, "SMS sent", s.smsCount(phone), 0)
	})
}

// If a reassembled message matches no template, its parts get REJECTD receipts.
func TestUnreadableLongMessage(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		c := s.bind("otp", smpp.Transceiver)
		var ids []string
		for _, seq := range []byte{1, 2} {
			ids = append(ids, c.mustSubmit(phone, "", func(m *smpp.SubmitSM) {
				m.ESMClass = smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 79, Total: 2, Seq: seq}.AppendUDH(nil)) + "private"
			}))
		}
		for _, id := range ids {
			want(t, "receipt state", c.receipt(id).State, smpp.StateRejected)
		}
	})
}
