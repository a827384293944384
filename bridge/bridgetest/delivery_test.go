package bridgetest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// report simulates the provider's delivery report for message n, with the result "delivered".
func (r *rig) report(n store.Number) {
	r.t.Helper()
	a, err := r.state.Store.Attempt(r.status(n).Attempt)
	if err != nil {
		r.t.Fatal(err)
	}
	in := []provider.IncomingReport{{OutID: a.OutID, Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now()}}
	if err := r.Report(context.Background(), in); err != nil {
		r.t.Fatal(err)
	}
}

// e.delivered submits a text and waits until it is sent. It then simulates a successful
// delivery report from the provider.
func (e *esme) delivered(text string, change ...func(*smpp.SubmitSM)) store.Number {
	e.r.t.Helper()
	n := e.accepted(text, change...)
	pass(time.Second)
	e.r.report(n)
	return n
}

// receipt reads a deliver_sm, without answering it.
func (e *esme) receipt() (seq uint32, r smpp.Receipt, m *smpp.DeliverSM) {
	e.r.t.Helper()
	for asked := 0; ; {
		h, p := e.Next()
		switch p := p.(type) {
		case *smpp.EnquireLink:
			if asked++; asked == 5 {
				e.r.t.Fatal("timed out waiting for a deliver_sm")
			}
			e.Respond(h.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		case *smpp.DeliverSM:
			r, err := smpp.ParseReceipt(p.ShortMessage, time.UTC)
			if err != nil {
				e.r.t.Fatal(err)
			}
			return h.Sequence, r, p
		default:
			e.r.t.Fatalf("got %v, want a deliver_sm", h.ID)
		}
	}
}

// take reads a deliver_sm and answers it.
func (e *esme) take(st smpp.Status) smpp.Receipt {
	e.r.t.Helper()
	seq, r, _ := e.receipt()
	e.Respond(seq, st, &smpp.DeliverSMResp{})
	return r
}

func (r *rig) waiting() int { return int(r.state.Store.Figures().Outbox) }

// A receipt stays in the account's queue (the outbox) until the ESME acknowledges it. The node
// repeats an unacknowledged receipt after a timeout, or in the next session.
func TestReceiptLeavesWhenAnswered(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transceiver)
		n := e.delivered("hello")
		e.receipt()
		pass(5 * time.Second)
		if got := r.waiting(); got != 1 {
			t.Errorf("the outbox has %d receipts before the acknowledgement, want 1", got)
		}
		if got := e.receiptID(); got != n.String() { // The receipt is repeated after the response timeout.
			t.Errorf("message_id of the second deliver_sm = %s, want %s", got, n)
		}
		e.Close()
		pass(time.Second)
		if got := r.waiting(); got != 1 {
			t.Errorf("the outbox has %d receipts after the disconnect, want 1", got)
		}
		again := r.bind("any", smpp.Receiver)
		if got := again.take(smpp.StatusOK).MessageID; got != n.String() {
			t.Errorf("message_id of the third deliver_sm = %s, want %s", got, n)
		}
		pass(time.Second)
		if got := r.waiting(); got != 0 {
			t.Errorf("the outbox has %d receipts after the acknowledgement, want 0", got)
		}
	})
}

func (e *esme) receiptID() string {
	e.r.t.Helper()
	_, r, _ := e.receipt()
	return r.MessageID
}

// In this test, the account's only receiver disconnects while a transmitter stays bound. The
// node must keep a new receipt until another receiver binds.
func TestReceiptIsKeptWithoutReceiver(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		gone := r.bind("any", smpp.Receiver)
		pass(time.Second)
		gone.Close()
		pass(time.Second)
		n := e.delivered("hello")
		r.jump(10, 7*time.Hour)
		if got := r.waiting(); got != 1 {
			t.Fatalf("receipts in the outbox = %d, want 1", got)
		}
		if got := r.bind("any", smpp.Receiver).take(smpp.StatusOK).MessageID; got != n.String() {
			t.Errorf("receipt's message_id = %s, want %s", got, n)
		}
	}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour })
}

// The command store.Delivered removes an acknowledged receipt from the outbox. The test makes
// this command fail several times. The node must retry the command without delivering the
// receipt again.
func TestReceiptRemovalIsRepeated(t *testing.T) {
	for name, what := range map[string]fate{"refused": refused, "fails": lost, "applied but result lost": hidden} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.Delivered](what, 5))
				e := r.bind("any", smpp.Transceiver)
				e.delivered("hello")
				e.take(smpp.StatusOK)
				pass(20 * time.Second)
				wantValue(t, "receipts in the outbox", r.waiting(), 0)
				second := e.delivered("again")
				if got := e.take(smpp.StatusOK).MessageID; got != second.String() {
					t.Errorf("receipt's message_id = %s, want %s", got, second)
				}
			})
		})
	}
}

// The message_id appears in the submit_sm_resp, in the receipt text and in the receipt's TLV.
// All three must be identical, even in the capitalization of hex digits.
func TestReceiptID(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transceiver)
		for range 12 { // Twelve messages are enough to get ids with hex letters.
			e.submit("hello")
			_, p := e.Expect(smpp.SubmitSMRespID)
			want := p.(*smpp.SubmitSMResp).MessageID
			n, err := store.ParseNumber(want)
			if err != nil {
				t.Fatal(err)
			}
			pass(time.Second)
			r.report(n)
			seq, got, m := e.receipt()
			e.Respond(seq, smpp.StatusOK, &smpp.DeliverSMResp{})
			tlv, _ := m.TLVs.Get(smpp.TagReceiptedMessageID)
			if got.MessageID != want || strings.TrimRight(tlv, "\x00") != want {
				t.Errorf("message_ids differ: submit_sm_resp has %s, receipt text has %s, TLV has %q", want, got.MessageID, tlv)
			}
		}
	})
}

// In this test, more receipts are waiting than fit into the session's window. Each receipt must
// be delivered exactly once.
func TestReceiptsThroughAFullWindow(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const n, window = 20, 3
		sender := r.bind("three", smpp.Transmitter)
		for i := range n {
			sender.delivered(fmt.Sprintf("hello %d", i))
		}
		e := r.bind("three", smpp.Receiver)
		seen := make(map[string]int)
		var unanswered []uint32
		for len(seen) < n {
			seq, got, _ := e.receipt()
			seen[got.MessageID]++
			if unanswered = append(unanswered, seq); len(unanswered) == window {
				for _, seq := range unanswered {
					e.Respond(seq, smpp.StatusOK, &smpp.DeliverSMResp{})
				}
				unanswered = nil
			}
		}
		for _, seq := range unanswered {
			e.Respond(seq, smpp.StatusOK, &smpp.DeliverSMResp{})
		}
		pass(time.Second)
		for id, k := range seen {
			if k != 1 {
				t.Errorf("got %d receipts for %s, want 1", k, id)
			}
		}
		wantValue(t, "receipts in the outbox", r.waiting(), 0)
	})
}

// TestTemporaryRefusals answers a receipt with various error statuses. If SMSCs commonly treat
// the status as temporary, the node must send the receipt again. Otherwise the node must drop
// the receipt.
func TestTemporaryRefusals(t *testing.T) {
	tests := map[smpp.Status]bool{
		0x08: true, 0x14: true, 0x45: true, 0x58: true, 0x64: true, 0x67: true, 0xFE: true, 0xFF: true,
		0x01: false, 0x03: false, 0x0B: false, 0x65: false, 0x66: false,
	}
	for st, again := range tests {
		t.Run(st.String(), func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bind("any", smpp.Transceiver)
				first := e.delivered("hello")
				e.take(st)
				pass(500 * time.Millisecond)
				if want := map[bool]int{true: 1}[again]; r.waiting() != want {
					t.Fatalf("receipts in the outbox = %d, want %d", r.waiting(), want)
				}
				if again {
					if got := e.take(smpp.StatusOK).MessageID; got != first.String() {
						t.Errorf("receipt's message_id = %s, want %s", got, first)
					}
				}
			})
		})
	}
}

// A receipt must not arrive before the submit_sm_resp, even on another session. Here the
// transmitter does not read, so the node cannot write the submit_sm_resp. The receiver must get
// no receipt until that write completes.
func TestReceiptWaitsForTheResponse(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		sender, receiver := r.bind("any", smpp.Transmitter), r.bind("any", smpp.Receiver)
		sender.submit("hello")
		pass(time.Second)
		r.report(1)
		pass(5 * time.Second)
		if got := r.waiting(); got != 1 {
			t.Fatalf("receipts in the outbox = %d, want 1", got)
		}
		receiver.Send(&smpp.EnquireLink{})
		receiver.Expect(smpp.EnquireLinkRespID) // no receipt may arrive before this response
		want := sender.number().String()
		wantValue(t, "receipt's message_id", receiver.take(smpp.StatusOK).MessageID, want)
	})
}

// TestReceiptsGoToAnyReceiver checks that an unresponsive receiver does not delay the other
// receivers.
func TestReceiptsGoToAnyReceiver(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		stuck, sender := r.bind("one", smpp.Receiver), r.bind("one", smpp.Transmitter)
		sender.delivered("hello")
		stuck.receipt() // not acknowledged, so the window stays full
		other := r.bind("one", smpp.Receiver)
		for range 3 {
			n := sender.delivered("hello again")
			if got := other.take(smpp.StatusOK).MessageID; got != n.String() {
				t.Errorf("receipt's message_id = %s, want %s", got, n)
			}
		}
	})
}

// With the receipt option "parts: last", a concatenated message gets only one receipt. That
// receipt has the message_id of the last part. Any part can request the receipt, and the parts
// can arrive in any order.
func TestOneReceiptForAllParts(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("last", smpp.Transceiver)
		part := func(seq, registered uint8) store.Number {
			return e.accepted("hello", func(m *smpp.SubmitSM) {
				m.ESMClass, m.RegisteredDelivery = smpp.ESMClassUDHI, registered
				m.ShortMessage = string(smpp.Concat{Ref: 7, Total: 3, Seq: seq}.AppendUDH(nil)) + m.ShortMessage
			})
		}
		part(2, smpp.RegisteredDeliveryNone)
		last := part(3, smpp.RegisteredDeliveryNone)
		first := part(1, smpp.RegisteredDeliveryAlways)
		pass(time.Second)
		r.report(r.status(first).Whole)
		if got := e.take(smpp.StatusOK); got.MessageID != last.String() || got.State != smpp.StateDelivered {
			t.Errorf("receipt: message_id = %s, state = %v; want %s and delivered", got.MessageID, got.State, last)
		}
		pass(time.Second)
		if got := r.waiting(); got != 0 {
			t.Errorf("receipts in the outbox = %d, want none", got)
		}
		e.nothing()
	})
}
