package clienttest

import (
	"testing"
	"time"

	"smppbridge/cmd/internal/cmpp"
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

func partText(ref uint16, seq uint8, text string) string {
	return string(smpp.Concat{Ref: ref, Total: 2, Seq: seq}.AppendUDH(nil)) + text
}

// A stopping node throttles part 1. After the restart, the client sends part 2 first, and part 1
// more than a minute later. Only the report of the throttled part can join them.
func TestThrottledPartSurvivesARestart(t *testing.T) {
	forms := map[string]func(to, text string) smpp.PDU{
		"submit_sm": func(to, text string) smpp.PDU {
			return &smpp.SubmitSM{DestinationAddr: to, ESMClass: smpp.ESMClassUDHI, ShortMessage: text}
		},
		"data_sm": func(to, text string) smpp.PDU {
			return &smpp.DataSM{DestinationAddr: to, ESMClass: smpp.ESMClassUDHI, TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, text)}
		},
		"submit_multi": func(to, text string) smpp.PDU {
			m := smpp.SubmitSM{ESMClass: smpp.ESMClassUDHI, ShortMessage: text}
			return &smpp.SubmitMulti{Message: m, Destinations: []smpp.Destination{{Addr: to}}}
		},
	}
	for name, form := range forms {
		RunInFakeTime(t, name, func(t *testing.T) {
			submit := func(c *Client, to, text string, want smpp.Status) {
				t.Helper()
				c.Send(form(to, text))
				h, _ := c.Next()
				Want(t, "status", h.Status, want)
			}
			s := StartSystem(t)
			c := s.Bind("test", smpp.Transmitter)
			for ref := range uint16(3) {
				submit(c, "13900000001", partText(ref, 1, "private"), smpp.StatusOK)
			}
			stopped := make(chan struct{})
			go func() {
				defer close(stopped)
				s.Stop()
			}()
			c.Expect(smpp.UnbindID)
			submit(c, Phone, partText(7, 1, "private "), smpp.StatusThrottled)
			s.HangUp()
			MustReceive(t, stopped, "the stop")

			s.Start()
			submit(s.Bind("test", smpp.Transmitter), Phone, partText(7, 2, "text"), smpp.StatusOK)
			s.HangUp()
			time.Sleep(80 * time.Second)
			submit(s.Bind("test", smpp.Transmitter), Phone, partText(7, 1, "private "), smpp.StatusOK)
			s.Eventually("the SMS is sent", func() bool { return s.SMSCount(Phone) == 1 })
			Want(t, "parameters", s.Sim.Ledger()[0].Params, `{"content":"private text"}`)
		})
	}
}

func TestLatePartOfACMPPGroup(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{`"901234"`})
		phones := CMPPNumbers("139", 2)
		submit := func(c *CMPPClient, text string) {
			m := CMPPSubmit(text, phones...)
			m.UDHI = 1
			c.Accepts(m)
		}
		c := s.Login(cmpp.V3, "901234")
		for ref := range uint16(4) {
			submit(c, partText(ref, 1, "private "))
		}
		c.Close()
		s.StopFor(75 * time.Second)
		submit(s.Login(cmpp.V3, "901234"), partText(3, 2, "text"))
		for _, phone := range phones {
			s.Eventually("the SMS is sent", func() bool { return s.SMSCount(phone) == 1 })
		}
	})
}
