package bridgetest

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// setKeysOfAny adds policy settings to the account "any".
func setKeysOfAny(r *rig, keys string) {
	r.putPolicy(strings.Replace(promisePolicy, "system_id: any,", "system_id: any, "+keys+",", 1))
	pass(time.Second)
}

// submitForID submits a message and returns its message_id.
func submitForID(e *esme) string {
	e.submit("hello")
	_, p := e.Expect(smpp.SubmitSMRespID)
	return p.(*smpp.SubmitSMResp).MessageID
}

// TestOldBinds binds with several SMPP versions. The version determines the message_id format
// and the use of TLVs. A bind with another version must still find the message with query_sm.
func TestOldBinds(t *testing.T) {
	for _, tt := range []struct {
		keys                  string
		version               byte
		idLength              int
		bindTLVs, receiptTLVs bool
	}{
		{"receipt: {text: false}", 0x33, 8, false, false},
		{"receipt: {text: false}", 0, 8, false, false},
		{"message_id: dec10", 0x33, 10, false, false},
		{"lax_version: false", 0x34, 10, true, true},
		{"lax_version: true", 0x33, 10, true, false},
		{"lax_version: true", 0, 10, true, true},
		{"lax_version: true", 34, 10, true, true},
		{"lax_version: true", 33, 10, true, false},
		{"lax_version: false", 34, 8, false, false},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			setKeysOfAny(r, "dedupe: 60s, "+tt.keys)
			e := r.dial()
			e.Send(&smpp.Bind{Type: smpp.Transceiver, SystemID: "any", Password: rigPassword, InterfaceVersion: tt.version})
			if _, p := e.Expect(smpp.BindTransceiverRespID); (p.(*smpp.BindResp).TLVs != "") != tt.bindTLVs {
				t.Errorf("%+v: unexpected TLVs in bind_resp %+v", tt, p)
			}
			id, other := submitForID(e), r.bind("any", smpp.Transmitter)
			if again := submitForID(other); len(id) != tt.idLength || again != id {
				t.Errorf("%+v: message_id = %q, duplicate's message_id = %q; want equal ids of length idLength", tt, id, again)
			}
			other.Send(&smpp.QuerySM{MessageID: id})
			h, _ := other.Next()
			if _, err := r.Where(t.Context(), id); err != nil || h.Status != smpp.StatusOK {
				t.Errorf("%+v: Where error = %v, query_sm status = %v; want nil and ESME_ROK", tt, err, h.Status)
			}
			pass(time.Second)
			r.report(1)
			_, p := e.Expect(smpp.DeliverSMID)
			if m := p.(*smpp.DeliverSM); !strings.HasPrefix(m.ShortMessage, "id:"+id+" ") || (m.TLVs != "") != tt.receiptTLVs {
				t.Errorf("%+v: unexpected receipt: text = %q, TLVs = %q", tt, m.ShortMessage, m.TLVs)
			}
		})
	}
}

// TestReceiptTimeZone checks that the dates in a receipt use the account's time zone. The fake
// clock starts at midnight UTC.
func TestReceiptTimeZone(t *testing.T) {
	for zone, date := range map[string]string{"": "0001010800", "UTC": "0001010000", "+05:30": "0001010530", "UTC-3": "9912312100", "Asia/Tokyo": "0001010900"} {
		inRig(t, func(t *testing.T, r *rig) {
			setKeysOfAny(r, `receipt: {time_zone: "`+zone+`"}`)
			e := r.bind("any", smpp.Transceiver)
			e.delivered("hello")
			_, p := e.Expect(smpp.DeliverSMID)
			if text := p.(*smpp.DeliverSM).ShortMessage; strings.Count(text, "date:"+date) != 2 {
				t.Errorf("time_zone %q: receipt = %q, want %s for both dates", zone, text, date)
			}
		})
	}
}

// bindVersion binds e to the account "any" with the given interface_version.
func bindVersion(e *esme, typ smpp.BindType, version byte) *esme {
	e.refuses("bind", &smpp.Bind{Type: typ, SystemID: "any", Password: rigPassword, InterfaceVersion: version}, smpp.StatusOK)
	return e
}

// expectReceiptOf reads and acknowledges a receipt, and checks its message_id.
func expectReceiptOf(t *testing.T, e *esme, id string) *smpp.DeliverSM {
	t.Helper()
	h, p := e.Expect(smpp.DeliverSMID)
	e.Respond(h.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
	m := p.(*smpp.DeliverSM)
	inTLV, ok := m.TLVs.Get(smpp.TagReceiptedMessageID)
	if !strings.HasPrefix(m.ShortMessage, "id:"+id+" ") || ok && inTLV != id+"\x00" {
		t.Errorf("receipt %q with receipted_message_id %q, want %s", m.ShortMessage, inTLV, id)
	}
	return m
}

// Binds with a version below SMPP 3.4 get message_ids of only 8 characters. Such an id must
// stay valid even after an SMPP 3.4 bind replaces the message.
func TestOldBindsReplaceAndCancel(t *testing.T) {
	for _, version := range []byte{0, 0x33} {
		inRig(t, func(t *testing.T, r *rig) {
			e := bindVersion(r.dial(), smpp.Transmitter, version)
			e.submit("hello", inAnHour)
			const id = "00000001"
			if _, p := e.Expect(smpp.SubmitSMRespID); p.(*smpp.SubmitSMResp).MessageID != id {
				t.Fatalf("version %#x: response = %+v, want message_id %s", version, p, id)
			}
			for _, by := range []*esme{e, r.bind("any", smpp.Transmitter)} {
				by.refuses("replace_sm", &smpp.ReplaceSM{MessageID: id, ShortMessage: submitSM("hello again").ShortMessage, RegisteredDelivery: 1}, smpp.StatusOK)
			}
			e.refuses("cancel_sm", &smpp.CancelSM{MessageID: id}, smpp.StatusOK)
			expectReceiptOf(t, bindVersion(r.dial(), smpp.Receiver, version), id)
		})
	}
}

// TestOldBindsSubmitMulti checks that all messages of a submit_multi share one short
// message_id.
func TestOldBindsSubmitMulti(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := bindVersion(r.dial(), smpp.Transmitter, 0x33)
		m := submitMulti("hello", "13900000001", "13900000002")
		m.Message.ScheduleDeliveryTime, m.Message.RegisteredDelivery = "000000010000000R", 1
		st, resp := e.multi(m)
		if st != smpp.StatusOK || len(resp.MessageID) != 8 {
			t.Fatalf("status = %v, response = %+v; want ESME_ROK and a message_id of 8 characters", st, resp)
		}
		e.refuses("cancel_sm", &smpp.CancelSM{MessageID: resp.MessageID}, smpp.StatusOK)
		receiver := bindVersion(r.dial(), smpp.Receiver, 0x33)
		for range m.Destinations {
			expectReceiptOf(t, receiver, resp.MessageID)
		}
	})
}

// TestReceiptOnAnotherVersion uses a transmitter and a receiver with different SMPP versions.
// The transmitter's version determines the message_id format. The receiver's version determines
// whether the receipt has optional parameters.
func TestReceiptOnAnotherVersion(t *testing.T) {
	for from, to := range map[byte]byte{0x33: 0x34, 0: 0x50, 0x34: 0, 0x50: 0x33} {
		inRig(t, func(t *testing.T, r *rig) {
			id := submitForID(bindVersion(r.dial(), smpp.Transmitter, from))
			pass(time.Second)
			r.report(1)
			if m := expectReceiptOf(t, bindVersion(r.dial(), smpp.Receiver, to), id); (m.TLVs != "") != (to >= 0x34) {
				t.Errorf("transmitter version %#x, receiver version %#x: unexpected TLVs %q", from, to, m.TLVs)
			}
		})
	}
}

// TestDuplicateOnLaggingFollower submits a message to one node and a duplicate to another. The
// second node lags and has not stored the original yet. It must wait for the original and then
// respond with the original's message_id. Meanwhile, the node must still answer other submits.
func TestDuplicateOnLaggingFollower(t *testing.T) {
	for first, second := range map[byte]byte{0x33: 0x34, 0x34: 0} {
		inFleet(t, 3, func(t *testing.T, f *fleet) {
			f.putPolicy(strings.Replace(promisePolicy, "system_id: any,", "system_id: any, dedupe: 60s,", 1))
			pass(time.Second)
			a, b := bindVersion(f.at(1).dial(), smpp.Transmitter, first), bindVersion(f.at(3).dial(), smpp.Transmitter, second)
			f.at(3).hold()
			id, multi := submitForID(a), submitMulti("hello all", "13900000001", "13900000002")
			_, resp := a.multi(multi)
			want := map[uint32]string{b.submit("hello"): id, b.Send(multi): resp.MessageID}
			fresh := b.submit("hello again")
			for range 3 {
				h, p := b.Next()
				if h.Sequence == fresh {
					f.at(3).release()
					continue
				}
				var got string
				switch p := p.(type) {
				case *smpp.SubmitSMResp:
					got = p.MessageID
				case *smpp.SubmitMultiResp:
					got = p.MessageID
				}
				if got != want[h.Sequence] {
					t.Errorf("versions %#x and %#x: message_id in %v = %q, want %q", first, second, h.ID, got, want[h.Sequence])
				}
			}
			f.at(3).hold()
			b.submit("hello at last")
			b.submit("hello at last")
			for range 2 {
				if h, _ := b.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusOK {
					t.Errorf("a node that keeps lagging responded %v, want ESME_ROK", h.Status)
				}
			}
			f.at(3).release()
		})
	}
}

// Account settings restore three behaviours of old gateways: the message_id length, vendor TLVs
// and the time zone of receipts.
func TestSettingsRestoreOldDefaults(t *testing.T) {
	for _, tt := range []struct {
		keys         string
		firstRelease bool
	}{
		{"binds: 5", false},
		{"lax_version: true, vendor_tlvs: true, receipt: {time_zone: Local}", true},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			r.api.send = func(provider.Call) provider.Answer {
				return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndUndeliverable, Err: "027", Code: "isv.X"}
			}
			setKeysOfAny(r, tt.keys)
			date := time.Now().UTC().Add(8 * time.Hour)
			if tt.firstRelease {
				date = time.Now()
			}
			id := submitForID(bindVersion(r.dial(), smpp.Transmitter, 0))
			if (len(id) == 10) != tt.firstRelease {
				t.Errorf("%+v: message_id %q has the wrong length", tt, id)
			}
			m := expectReceiptOf(t, r.bind("any", smpp.Receiver), id)
			if _, vendor := m.TLVs.Get(0x1403); vendor != tt.firstRelease {
				t.Errorf("%+v: TLV 0x1403 present = %v, want the value of firstRelease", tt, vendor)
			}
			if want := date.Format("submit date:0601021504"); !strings.Contains(m.ShortMessage, want) {
				t.Errorf("%+v: receipt = %q, want it to contain %s", tt, m.ShortMessage, want)
			}
		})
	}
}

// TestDecimalReceiptIDs plays a client that reads each message_id as hexadecimal, and each receipt's id
// as decimal. The ids run past 0x10, which is the first to look like another message's.
func TestDecimalReceiptIDs(t *testing.T) {
	for _, version := range []byte{0x33, 0x34} {
		inRig(t, func(t *testing.T, r *rig) {
			setKeysOfAny(r, "receipt: {id: decimal}")
			e := bindVersion(r.dial(), smpp.Transceiver, version)
			for range 18 {
				id := submitForID(e)
				n, err := strconv.ParseUint(id, 16, 64)
				if err != nil {
					t.Fatal(err)
				}
				e.refuses("query_sm", &smpp.QuerySM{MessageID: id}, smpp.StatusOK)
				pass(time.Second)
				r.report(store.Number(n))
				seq, receipt, m := e.receipt()
				e.Respond(seq, smpp.StatusOK, &smpp.DeliverSMResp{})
				want := strconv.FormatUint(n, 10)
				if tlv, ok := m.TLVs.Get(smpp.TagReceiptedMessageID); receipt.MessageID != want || ok && tlv != want+"\x00" {
					t.Errorf("version %#x: the receipt for %s has the ids %q and %q, want %s", version, id, receipt.MessageID, tlv, want)
				}
				e.refuses("query_sm by the receipt's id", &smpp.QuerySM{MessageID: want}, smpp.StatusInvMsgID)
			}
		})
	}
}
