package clienttest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// In the normal case, a submit becomes an SMS, and the receipt has the message_id from the
// submit_sm_resp.
func TestReceiptSpellsTheSameID(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		for _, text := range []string{"private hello @{}", "Grüße, private €", "您的验证码在哪里？"} {
			id := c.MustSubmit("+86 139-1234-5678", text)
			r := c.Receipt(id)
			Want(t, "receipt state", r.State, smpp.StateDelivered)
			tlv, _ := r.PDU.TLVs.Get(smpp.TagReceiptedMessageID)
			Want(t, "receipted_message_id", strings.TrimRight(tlv, "\x00"), id)
			state, _ := r.PDU.TLVs.Get(smpp.TagMessageState)
			Want(t, "message_state", state, "\x02")
			Want(t, "esm_class", r.PDU.ESMClass, smpp.ESMClassReceipt)
			// The receipt has the submitted addresses, with source and destination swapped.
			Want(t, "source_addr", r.PDU.SourceAddr, "+86 139-1234-5678")
			Want(t, "source_addr_ton", r.PDU.SourceAddrTON, byte(1))
			Want(t, "destination_addr", r.PDU.DestinationAddr, "10690000")
			Want(t, "dest_addr_ton", r.PDU.DestAddrTON, byte(3))
		}
		Want(t, "SMS sent", s.SMSCount(Phone), 3)
	})
}

// The provider sends the SMS, but the API response is lost. The node must not resend the
// message. It learns the result from a delivery report, or by querying the provider.
func TestAnswerLostIsOneSMS(t *testing.T) {
	for _, withheld := range []bool{false, true} {
		RunInFakeTime(t, fmt.Sprintf("report withheld %v", withheld), func(t *testing.T) {
			s := StartSystem(t)
			faults := []aliyunsim.Fault{{Kind: aliyunsim.FaultDrop, Executed: true}}
			if withheld {
				faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultReportWithhold})
			}
			s.Fault(faults...)
			c := s.Bind("test", smpp.Transceiver)
			id := c.MustSubmit(Phone, "private: once")
			Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
			Want(t, "SMS sent", s.SMSCount(Phone), 1)
		})
	}
}

// If an API call for a one-time code has an unknown outcome, the node does not resend the
// message. The ESME gets an UNKNOWN receipt.
func TestUncertainCodeIsReported(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultDrop})
		c := s.Bind("otp", smpp.Transceiver)
		id := c.MustSubmit(Phone, "您的验证码是471153，5分钟内有效，请勿泄露。")
		r := c.Receipt(id)
		Want(t, "receipt state", r.State, smpp.StateUnknown)
		Want(t, "err field of the receipt", r.Err, "099")
		w, err := s.Bridge.Where(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		Want(t, "attempts", w.Tries, 1)
		Want(t, "SMS sent", s.SMSCount(Phone), 0)
	})
}

// The node retries a failed API call when it is sure that no SMS was sent. This also applies to
// one-time codes.
func TestSureFailuresAreRetried(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultThrottle, Count: 2})
		c := s.Bind("otp", smpp.Transceiver)
		id := c.MustSubmit(Phone, "您的验证码是471153，5分钟内有效，请勿泄露。")
		Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
		Want(t, "SMS sent", s.SMSCount(Phone), 1)
	})
}

// The node keeps a receipt until a receiver binds, even across a restart. Any receiver of the
// account can get the receipt.
func TestReceiptWaitsForTheESME(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transmitter)
		id := c.MustSubmit(Phone, "private")
		c.Close()
		s.Eventually("the receipt is queued", func() bool { return s.Store.Figures().Outbox == 1 })
		s.Restart()
		r := s.Bind("test", smpp.Receiver)
		Want(t, "receipt state", r.Receipt(id).State, smpp.StateDelivered)
		s.Eventually("the outbox is empty", func() bool { return s.Store.Figures().Outbox == 0 })
	})
}

// A receipt counts as delivered only after the ESME has acknowledged it.
func TestUnansweredReceiptIsDeliveredAgain(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private")
		for {
			if _, p := c.Next(); p.CommandID() == smpp.DeliverSMID {
				break
			}
		}
		c.Close() // Disconnect without sending a deliver_sm_resp.
		again := s.Bind("test", smpp.Receiver)
		Want(t, "receipt state", again.Receipt(id).State, smpp.StateDelivered)
	})
}

// A receipt is retried after a temporary error from the ESME, but not after a permanent one.
func TestRefusedReceipt(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private")
		refuse := func(st smpp.Status) {
			for {
				if h, p := c.Next(); p.CommandID() == smpp.DeliverSMID {
					c.Respond(h.Sequence, st, &smpp.DeliverSMResp{})
					return
				}
			}
		}
		refuse(smpp.StatusMsgQFul)
		Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered) // The node has sent the receipt again.
		second := c.MustSubmit(Phone, "private")
		refuse(smpp.StatusInvMsgLen)
		s.Eventually("the outbox is empty", func() bool { return s.Store.Figures().Outbox == 0 })
		third := c.MustSubmit(Phone, "private")
		c.Receipt(third)
		for _, r := range c.Receipts {
			if r.MessageID == second {
				t.Error("a permanently refused receipt was delivered again")
			}
		}
	})
}

// A receipt must always follow its submit_sm_resp. In this test, the provider's delivery report
// can arrive even before the API response. Such an early report may lack the OutId, the node's
// id for the API call. The node must then keep the report until the API response identifies the
// message.
func TestReceiptAfterResponse(t *testing.T) {
	for _, kinds := range [][]aliyunsim.FaultKind{
		{aliyunsim.FaultReportEarly},
		{aliyunsim.FaultReportEarly, aliyunsim.FaultReportNoOutID},
		{aliyunsim.FaultReportDuplicate},
	} {
		RunInFakeTime(t, fmt.Sprint(kinds), func(t *testing.T) {
			s := StartSystem(t)
			var faults []aliyunsim.Fault
			for _, k := range kinds {
				faults = append(faults, aliyunsim.Fault{Kind: k, DelayMS: 5})
			}
			s.Fault(faults...)
			c := s.Bind("test", smpp.Transceiver)
			const n = 200
			for i := range n {
				c.Send(&smpp.SubmitSM{SourceAddr: "1069", DestinationAddr: fmt.Sprintf("139%08d", i),
					RegisteredDelivery: smpp.RegisteredDeliveryAlways, ShortMessage: "private"})
			}
			answered := make(map[string]bool)
			for len(c.Receipts) < n {
				if _, p := c.Take(); p.CommandID() == smpp.SubmitSMRespID {
					answered[p.(*smpp.SubmitSMResp).MessageID] = true
				} else if len(c.Receipts) > 0 && !answered[c.Receipts[len(c.Receipts)-1].MessageID] {
					t.Fatal("a receipt came before its submit_sm_resp")
				}
			}
			seen := make(map[string]bool)
			for _, r := range c.Receipts {
				seen[r.MessageID] = true
			}
			Want(t, "messages with a receipt", len(seen), n)
		})
	}
}

func TestNothingAcceptedIsLostByARestart(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.Bind("test", smpp.Transceiver)
		var ids []string
		for range 20 {
			ids = append(ids, c.MustSubmit(Phone, "private"))
		}
		s.Opts.Paused = false
		s.Restart()
		c = s.Bind("test", smpp.Receiver)
		for _, id := range ids {
			Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
		}
		Want(t, "SMS sent", s.SMSCount(Phone), 20)
	})
}

// A client may send a password or phone number as its system_id by mistake. The node must not
// log such a system_id. The check is in endWithTest, which searches the log when the test ends.
func TestSwappedCredentialsAreNotLogged(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		for _, id := range []string{Password, Phone} {
			c := DialESME(t, s.SMPPAddr.String())
			Want(t, "bind status", c.Bind(smpp.Transceiver, id, "test"), smpp.StatusInvSysID)
			c.Close()
		}
		c := DialESME(t, s.SMPPAddr.String())
		Want(t, "bind status", c.Bind(smpp.Transceiver, "test", "wrong"), smpp.StatusInvPaswd)
		s.Eventually("the refusal is logged with its account", func() bool {
			return strings.Contains(s.Logs.String(), "account's bind refused")
		})
	})
}

// The store erases a message's text when the message reaches a final state.
func TestTextIsErased(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private")
		c.Receipt(id)
		n, err := store.ParseNumber(id)
		if err != nil {
			t.Fatal(err)
		}
		m, st, err := s.Store.Lookup(n)
		if err != nil {
			t.Fatal(err)
		}
		Want(t, "state", st.State, store.StateFinal)
		Want(t, "text", m.Text, "")
		Want(t, "params", m.Params, "")
	})
}

// A stopping node answers the submits in flight and then unbinds its sessions.
func TestDrain(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.DrainTime = configs.Duration(WaitTimeout)
			o.Policy = []byte(strings.Replace(string(o.Policy), "system_id: test,", "system_id: test, ack: submitted, ack_within: 1m,", 1))
		})
		c, idle := s.Bind("test", smpp.Transceiver), s.Bind("otp", smpp.Transmitter)
		s.Bridge.Pause() // The responses wait for the provider, so they stay in flight until Resume.
		const n = 50
		for i := range n {
			c.Send(&smpp.SubmitSM{DestinationAddr: fmt.Sprintf("139%08d", i), ShortMessage: "private"})
		}
		accepted := map[string]bool{}
		readUntil := func(last smpp.CommandID) smpp.Header {
			for {
				h, p := c.Take()
				if resp, ok := p.(*smpp.SubmitSMResp); ok && h.Status == smpp.StatusOK {
					accepted[resp.MessageID] = true
				}
				if p.CommandID() == last {
					return h
				}
			}
		}
		c.Send(&smpp.EnquireLink{}) // The enquire_link_resp proves that the node has read all submits.
		readUntil(smpp.EnquireLinkRespID)
		stopped := make(chan struct{})
		go func() { defer close(stopped); s.Stop() }()
		unbind, _ := idle.Expect(smpp.UnbindID) // The drain has begun.
		idle.Respond(unbind.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		c.Send(&smpp.EnquireLink{})
		readUntil(smpp.EnquireLinkRespID)
		Want(t, "responses before Resume", len(accepted), 0)
		s.Bridge.Resume()
		c.Respond(readUntil(smpp.UnbindID).Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		s.HangUp()
		<-stopped
		Want(t, "distinct message_ids before the unbind", len(accepted), n)
		s.Start()
		for id := range accepted {
			if _, err := s.Bridge.Where(t.Context(), id); err != nil {
				t.Errorf("look up the accepted message %s after the restart: %v", id, err)
			}
		}
		Want(t, "next message number", s.Store.Figures().NextNumber, store.Number(n+1))
		if _, err := s.Bridge.Where(t.Context(), "00000fffff"); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("lookup of an unknown message: error = %v, want ErrNotFound", err)
		}
	})
}

// The node labels each API call with an OutId, which the provider repeats in delivery reports.
// A new data directory must produce a new series of OutIds. Otherwise old delivery reports
// could match new messages. A restart with the same directory keeps the series.
func TestNewDataHasItsOwnOutIDs(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		before := s.Store.OutID(1)
		s.Restart()
		Want(t, "OutId after a restart", s.Store.OutID(1), before)
		if other := StartSystem(t).Store.OutID(1); other == before {
			t.Errorf("two separate nodes have the same first OutId %s", other)
		}
	})
}
