package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// With the account setting "ack: submitted", the submit_sm_resp waits until the SMS API has
// answered. This delayed response must use the account's message_id format.
func TestAckHasTheAccountsShape(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.Replace(promisePolicy, "system_id: acked,", "system_id: acked, message_id: hex8,", 1))
		pass(time.Second)
		e := r.bind("acked", smpp.Transmitter)
		e.submit("hello")
		if h, p := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusOK || p.(*smpp.SubmitSMResp).MessageID != "00000001" {
			t.Errorf("status = %v, message_id = %q; want ESME_ROK and 00000001", h.Status, p.(*smpp.SubmitSMResp).MessageID)
		}
		if st, _ := e.ask(&smpp.QuerySM{MessageID: "00000001"}); st != smpp.StatusOK {
			t.Errorf("query_sm status = %v, want ESME_ROK", st)
		}
	})
}

// TestPartsInTheAccountsAlphabet checks that a long message with data_coding 0 is decoded with
// the account's default_alphabet. This must work even if a character is split between two
// parts.
func TestPartsInTheAccountsAlphabet(t *testing.T) {
	// The first part has two bytes. In UTF-8 and GBK, this splits the character "ù".
	const cut = 2
	for name, alphabet := range map[string]smpp.Alphabet{"latin1": smpp.AlphabetLatin1, "utf8": smpp.AlphabetUTF8, "gbk": smpp.AlphabetGBK} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(strings.Replace(promisePolicy, "system_id: any,", "system_id: any, default_alphabet: "+name+",", 1))
				pass(time.Second)
				octets, err := smpp.EncodeText(smpp.DataCodingDefault, alphabet, "où été")
				if err != nil {
					t.Fatal(err)
				}
				e := r.bind("any", smpp.Transmitter)
				for i, part := range []string{octets[:cut], octets[cut:]} {
					place := smpp.Concat{Ref: 7, Total: 2, Seq: byte(i + 1)}
					e.accepted("", func(m *smpp.SubmitSM) {
						m.ESMClass, m.DataCoding = smpp.ESMClassUDHI, smpp.DataCodingDefault
						m.ShortMessage = string(place.AppendUDH(nil)) + part
					})
				}
				pass(time.Second)
				calls := r.api.called()
				if len(calls) != 1 || calls[0].Recipients[0].Params != `{"content":"où été"}` {
					t.Errorf("unexpected calls: %+v", calls)
				}
			})
		})
	}
}
