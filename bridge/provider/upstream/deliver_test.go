package upstream

import (
	"errors"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

const receiptText = "id:0A1b sub:001 dlvrd:001 submit date:2601021504 done date:2601021505 stat:%s err:%s text:stat:UNDELIV err:777"

func receiptOf(stat, err string) string {
	return strings.Replace(strings.Replace(receiptText, "%s", stat, 1), "%s", err, 1)
}

func TestReceipts(t *testing.T) {
	tlv := func(id string, state byte) smpp.TLVs {
		return smpp.TLVs("").With(smpp.TagReceiptedMessageID, id+"\x00").WithByte(smpp.TagMessageState, state)
	}
	for _, tt := range []struct {
		name string
		m    smpp.DeliverSM
		ids  string
		want provider.IncomingReport
	}{
		{"text", smpp.DeliverSM{ShortMessage: receiptOf("DELIVRD", "000")}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Ending: store.EndDelivered, Err: "000", Code: "DELIVRD:000"}},
		{"refused", smpp.DeliverSM{ShortMessage: receiptOf("UNDELIV", "034")}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Ending: store.EndUndeliverable, Err: "034", Code: "UNDELIV:034"}},
		{"non-standard err field", smpp.DeliverSM{ShortMessage: receiptOf("REJECTD", "MK:0001")}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Ending: store.EndRejected, Err: "199", Code: "REJECTD:MK:0001"}},
		{"another order and case", smpp.DeliverSM{ShortMessage: "ID:7 STAT:expired ERR:012"}, "",
			provider.IncomingReport{BizID: "acct/7", Ending: store.EndExpired, Err: "012", Code: "expired:012"}},
		{"in message_payload", smpp.DeliverSM{TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, receiptOf("UNKNOWN", "000"))}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Ending: store.EndUnknown, Err: "199", Code: "UNKNOWN:000"}},
		{"TLVs only", smpp.DeliverSM{TLVs: tlv("0A1b", 5).With(smpp.TagNetworkErrorCode, "\x03\x00\x22")}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Ending: store.EndUndeliverable, Err: "034", Code: "034"}},
		{"TLVs take priority over the text", smpp.DeliverSM{ShortMessage: receiptOf("DELIVRD", "000"), TLVs: tlv("99", 8)}, "",
			provider.IncomingReport{BizID: "acct/99", OtherBizID: "acct/0A1b", Ending: store.EndRejected, Err: "199", Code: "DELIVRD:000"}},
		{"ENROUTE is not final", smpp.DeliverSM{ShortMessage: receiptOf("ENROUTE", "000")}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Err: "000", Code: "ENROUTE:000"}},
		{"ACCEPTD is not final", smpp.DeliverSM{ShortMessage: receiptOf("ACCEPTD", "000")}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Err: "000", Code: "ACCEPTD:000"}},
		{"intermediate", smpp.DeliverSM{ESMClass: typeInterim, ShortMessage: receiptOf("UNDELIV", "001")}, "",
			provider.IncomingReport{BizID: "acct/0A1b", Err: "000", Code: "UNDELIV:001"}},
		{"decimal id in the receipt", smpp.DeliverSM{ShortMessage: "id:2587 stat:DELIVRD err:000"}, configs.ReceiptDecimal,
			provider.IncomingReport{BizID: "acct/a1b", Ending: store.EndDelivered, Err: "000", Code: "DELIVRD:000"}},
		{"hexadecimal id in the receipt", smpp.DeliverSM{ShortMessage: receiptOf("DELIVRD", "000")}, configs.ReceiptHex,
			provider.IncomingReport{BizID: "acct/a1b", Ending: store.EndDelivered, Err: "000", Code: "DELIVRD:000"}},
		{"non-numeric id", smpp.DeliverSM{ShortMessage: "id:x-y stat:DELIVRD err:000"}, configs.ReceiptDecimal,
			provider.IncomingReport{BizID: "acct/x-y", Ending: store.EndDelivered, Err: "000", Code: "DELIVRD:000"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			now := time.Unix(1_700_000_000, 0)
			c, err := New(Config{Now: func() time.Time { return now }})
			if err != nil {
				t.Fatal(err)
			}
			cfg := testRoute(nil)
			cfg.SMPP.ReceiptIDs = tt.ids
			r := &route{Route: cfg, c: c}
			tt.m.SourceAddr = "+86" + testPhone
			if tt.m.ESMClass == 0 {
				tt.m.ESMClass = smpp.ESMClassReceipt
			}
			tt.want.Phone, tt.want.DoneAt = "86"+testPhone, now
			got, ok := r.readReceipt(&tt.m)
			if !ok || got != tt.want || !isReceipt(&tt.m) {
				t.Errorf("got  %+v (%v)\nwant %+v", got, ok, tt.want)
			}
		})
	}
}

// Some message centres write a message's ID in hexadecimal in the submit_sm_resp and in decimal
// in the receipt, or vice versa. Both forms must give the same normalized ID (BizID).
func TestMessageIDs(t *testing.T) {
	for _, tt := range []struct{ ids, answer, receipt string }{
		{configs.ReceiptSame, "00Ab", "00Ab"},
		{configs.ReceiptDecimal, "00AB", "171"},
		{configs.ReceiptDecimal, "ab", "0000000171"},
		{configs.ReceiptHex, "0171", "AB"},
	} {
		r := &route{Route: Route{Account: "a", SMPP: configs.RouteSMPP{ReceiptIDs: tt.ids}}}
		if a, b := r.bizID(tt.answer, r.answerBase()), r.bizID(tt.receipt, r.receiptBase()); a != b || a == "" {
			t.Errorf("%s: response id %s gives %s, but receipt id %s gives %s", tt.ids, tt.answer, a, tt.receipt, b)
		}
	}
}

func TestIsReceipt(t *testing.T) {
	for _, tt := range []struct {
		m    smpp.DeliverSM
		want bool
	}{
		{smpp.DeliverSM{ESMClass: 0x04}, true},
		{smpp.DeliverSM{ESMClass: 0x20}, true},
		{smpp.DeliverSM{ESMClass: 0x44}, true},
		{smpp.DeliverSM{TLVs: smpp.TLVs("").With(smpp.TagReceiptedMessageID, "1")}, true},
		{smpp.DeliverSM{}, false},
		{smpp.DeliverSM{ESMClass: 0x40}, false},
		{smpp.DeliverSM{ESMClass: 0x08}, false}, // an acknowledgement from the phone
	} {
		if got := isReceipt(&tt.m); got != tt.want {
			t.Errorf("esm_class %#x: isReceipt = %v, want %v", tt.m.ESMClass, got, tt.want)
		}
	}
}

// The Client answers a deliver_sm only after the cluster has committed its content. If the
// commit fails, the response has a temporary error status.
func TestAnsweredAfterCommit(t *testing.T) {
	for _, tt := range []struct {
		name string
		m    *smpp.DeliverSM
		err  error
		want smpp.Status
	}{
		{"receipt", &smpp.DeliverSM{ESMClass: smpp.ESMClassReceipt, ShortMessage: receiptOf("DELIVRD", "000"), SourceAddr: testPhone}, nil, smpp.StatusOK},
		{"receipt whose commit fails", &smpp.DeliverSM{ESMClass: smpp.ESMClassReceipt, ShortMessage: receiptOf("DELIVRD", "000")},
			errors.New("not committed"), smpp.StatusXTAppn},
		{"incoming", &smpp.DeliverSM{ShortMessage: testText, SourceAddr: testPhone, DestinationAddr: "10690001"}, nil, smpp.StatusOK},
		{"incoming message whose commit fails", &smpp.DeliverSM{ShortMessage: testText, SourceAddr: testPhone}, errors.New("not committed"), smpp.StatusXTAppn},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				pass(time.Second)
				gate := r.sink.holds(tt.err)
				r.centre.last().send(smpp.StatusOK, 41, tt.m)
				pass(3 * time.Second)
				if n := len(r.centre.answered()); n != 0 {
					t.Fatalf("responses before the commit = %d, want 0", n)
				}
				if a := r.submit("o", testText); a.Kind != store.OutcomeAccepted {
					t.Errorf("submit during a blocked commit: answer = %+v, want accepted", a)
				}
				close(gate)
				pass(time.Second)
				got := r.centre.answered()
				if len(got) != 1 || got[0].Sequence != 41 || got[0].Status != tt.want {
					t.Fatalf("responses = %+v, want one with status %s and sequence_number 41", got, tt.want)
				}
				if n := len(r.sink.reports) + len(r.sink.incoming); (n == 1) != (tt.err == nil) {
					t.Errorf("committed %d deliver_sm PDUs, want 1 after a successful commit and 0 after a failed one", n)
				}
			})
		})
	}
}

// The Client must pass on the decoded text and the addresses of each message from a phone. Each
// message needs its own SentAt time. Otherwise the bridge would discard a repeated text as a
// duplicate.
func TestIncoming(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, "退订")
		if err != nil {
			t.Fatal(err)
		}
		part := string(smpp.Concat{Ref: 7, Total: 2, Seq: 1}.AppendUDH(nil)) + octets
		for i, m := range []*smpp.DeliverSM{
			{ShortMessage: "TD", SourceAddr: testPhone, DestinationAddr: "10690001"},
			{ShortMessage: octets, DataCoding: smpp.DataCodingUCS2, SourceAddr: testPhone, DestinationAddr: "10690001"},
			{ShortMessage: part, DataCoding: smpp.DataCodingUCS2, ESMClass: smpp.ESMClassUDHI, SourceAddr: testPhone, DestinationAddr: "10690001"},
		} {
			r.centre.last().send(smpp.StatusOK, uint32(i+1), m)
			pass(time.Second)
		}
		want := []string{"TD", "退订", "(1/2) 退订"}
		if len(r.sink.incoming) != len(want) {
			t.Fatalf("%d incoming messages, want %d", len(r.sink.incoming), len(want))
		}
		for i, m := range r.sink.incoming {
			if m.Text != want[i] || m.Phone != testPhone || m.DestCode != "10690001" || m.SentAt.IsZero() {
				t.Errorf("unexpected message %d: %+v", i, m)
			}
		}
		if a, b := r.sink.incoming[1], r.sink.incoming[2]; a.SentAt.Equal(b.SentAt) {
			t.Error("two similar messages have the same time, so the second would count as a duplicate")
		}
	})
}

// An unreadable deliver_sm gets a permanent error.
func TestUnreadable(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		for i, m := range []*smpp.DeliverSM{
			{ESMClass: smpp.ESMClassReceipt, ShortMessage: "nothing to be read"},
			{ESMClass: smpp.ESMClassUDHI, ShortMessage: "\x40"},
			{ESMClass: smpp.ESMClassReceipt, ShortMessage: "id:1 stat:NEWWORD"},
			{SourceAddr: "BANK", ShortMessage: "hello"},
			{SourceAddr: testPhone, DataCoding: 0x04, ShortMessage: "\x00\x01"},
		} {
			r.centre.last().send(smpp.StatusOK, uint32(i+1), m)
		}
		pass(time.Second)
		got := r.centre.answered()
		if len(got) != 5 {
			t.Fatalf("%d answers, want 5", len(got))
		}
		for _, h := range got {
			if h.Status != smpp.StatusXPAppn {
				t.Errorf("PDU %d: status = %s, want ESME_RX_P_APPN", h.Sequence, h.Status)
			}
		}
		if n := len(r.sink.reports) + len(r.sink.incoming); n != 0 {
			t.Errorf("committed deliveries = %d, want 0", n)
		}
	})
}

// Receipts from the SMSC wait in a queue until they are committed. If the queue is full,
// further receipts are refused with a temporary error. The connection stays open.
func TestFloodOfReceipts(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		gate := r.sink.holds(nil)
		const n = maxDeliveries + maxCommitBatch + 200
		w := r.centre.last()
		for i := range n {
			w.send(smpp.StatusOK, uint32(i+1), &smpp.DeliverSM{ESMClass: smpp.ESMClassReceipt, ShortMessage: receiptOf("DELIVRD", "000")})
		}
		pass(time.Second)
		refused := len(r.centre.answered())
		if refused < 200 {
			t.Errorf("%d of %d refused while commits are blocked, want at least 200", refused, n)
		}
		close(gate)
		pass(time.Second)
		if got, taken := len(r.centre.answered()), len(r.sink.reports); got != n || taken != n-refused {
			t.Errorf("responses = %d, want %d; committed receipts = %d, want %d", got, n, taken, n-refused)
		}
	})
}
