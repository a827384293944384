package clienttest

import (
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// The parts of a long message are joined and sent as one SMS, even if they arrive on different
// binds. Each part gets a receipt.
func TestLongMessage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		a, b := s.Bind("test", smpp.Transceiver), s.Bind("test", smpp.Transmitter)
		part := func(c *Client, seq byte, text string) string {
			octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
			if err != nil {
				t.Fatal(err)
			}
			return c.MustSubmit(Phone, "", func(m *smpp.SubmitSM) {
				m.DataCoding, m.ESMClass = smpp.DataCodingUCS2, smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 77, Total: 3, Seq: seq}.AppendUDH(nil)) + octets
			})
		}
		ids := []string{part(b, 3, "三。"), part(a, 1, "private 一，"), part(b, 2, "二，")}
		for _, id := range ids {
			Want(t, "receipt state", a.Receipt(id).State, smpp.StateDelivered)
		}
		list := s.Sim.Ledger()
		if len(list) != 1 || list[0].Params != `{"content":"private 一，二，三。"}` {
			t.Errorf("API calls = %d, want one call with the whole text", len(list))
		}
	})
}

// If one part of a long message never arrives, the other parts get EXPIRED receipts.
func TestIncompleteLongMessage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		var ids []string
		for _, seq := range []byte{1, 3} {
			ids = append(ids, c.MustSubmit(Phone, "", func(m *smpp.SubmitSM) {
				m.ESMClass, m.ValidityPeriod = smpp.ESMClassUDHI, "000000000001000R"
				m.ShortMessage = string(smpp.Concat{Ref: 78, Total: 3, Seq: seq}.AppendUDH(nil)) + "private"
			}))
		}
		for _, id := range ids {
			Want(t, "receipt state", c.Receipt(id).State, smpp.StateExpired)
		}
		Want(t, "SMS sent", s.SMSCount(Phone), 0)
	})
}

// If a reassembled message matches no template, its parts get REJECTD receipts.
func TestUnreadableLongMessage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("otp", smpp.Transceiver)
		var ids []string
		for _, seq := range []byte{1, 2} {
			ids = append(ids, c.MustSubmit(Phone, "", func(m *smpp.SubmitSM) {
				m.ESMClass = smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 79, Total: 2, Seq: seq}.AppendUDH(nil)) + "private"
			}))
		}
		for _, id := range ids {
			Want(t, "receipt state", c.Receipt(id).State, smpp.StateRejected)
		}
	})
}
