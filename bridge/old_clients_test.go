package bridge

import (
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// setKeysOfAny adds keys to the account "any".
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

// TestOldBinds: the version of the bind decides about optional parameters and the message_id. The id is the same on
// binds of other versions.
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
	} {
		inRig(t, func(t *testing.T, r *rig) {
			setKeysOfAny(r, "dedupe: 60s, "+tt.keys)
			e := r.dial()
			e.Send(&smpp.Bind{Type: smpp.Transceiver, SystemID: "any", Password: rigPassword, InterfaceVersion: tt.version})
			if _, p := e.Expect(smpp.BindTransceiverRespID); (p.(*smpp.BindResp).TLVs != "") != tt.bindTLVs {
				t.Errorf("%+v: bind_resp %+v", tt, p)
			}
			id, other := submitForID(e), r.bind("any", smpp.Transmitter)
			if again := submitForID(other); len(id) != tt.idLength || again != id {
				t.Errorf("%+v: message_id %q, of the repetition %q", tt, id, again)
			}
			other.Send(&smpp.QuerySM{MessageID: id})
			h, _ := other.Next()
			if _, err := r.Where(t.Context(), id); err != nil || h.Status != smpp.StatusOK {
				t.Errorf("%+v: where: %v, query_sm: %v", tt, err, h.Status)
			}
			pass(time.Second)
			r.report(1)
			_, p := e.Expect(smpp.DeliverSMID)
			if m := p.(*smpp.DeliverSM); !strings.HasPrefix(m.ShortMessage, "id:"+id+" ") || (m.TLVs != "") != tt.receiptTLVs {
				t.Errorf("%+v: receipt %q with TLVs %q", tt, m.ShortMessage, m.TLVs)
			}
		})
	}
}

// TestReceiptTimeZone: dates are in the account's time zone. The rig's clock starts at midnight UTC.
func TestReceiptTimeZone(t *testing.T) {
	for zone, date := range map[string]string{"": "0001010800", "UTC": "0001010000", "+05:30": "0001010530", "UTC-3": "9912312100", "Asia/Tokyo": "0001010900"} {
		inRig(t, func(t *testing.T, r *rig) {
			setKeysOfAny(r, `receipt: {time_zone: "`+zone+`"}`)
			e := r.bind("any", smpp.Transceiver)
			e.delivered("hello")
			_, p := e.Expect(smpp.DeliverSMID)
			if text := p.(*smpp.DeliverSM).ShortMessage; strings.Count(text, "date:"+date) != 2 {
				t.Errorf("time_zone %q: %q, want the dates %s", zone, text, date)
			}
		})
	}
}
