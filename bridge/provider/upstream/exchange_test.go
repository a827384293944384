package upstream

import (
	"testing"

	"smppbridge/smpp"
	"smppbridge/store"
)

// The SMSC sends an unbind_resp with the sequence_number of a pending submit_sm. The client
// must ignore that PDU and wait for the real response.
func TestUnbindRespDoesNotAnswerASubmit(t *testing.T) {
	for _, refusal := range []smpp.PDU{new(smpp.SubmitSMResp), new(smpp.GenericNack)} {
		inRig(t, func(t *testing.T, r *rig) {
			r.centre.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
				_, submit := p.(*smpp.SubmitSM)
				if submit {
					w.send(smpp.StatusOK, h.Sequence, new(smpp.UnbindResp))
					w.send(smpp.StatusThrottled, h.Sequence, refusal)
				}
				return submit
			})
			if a := r.submit("o1", testText); a.Kind != store.OutcomeRetry || len(r.centre.got()) != 1 {
				t.Errorf("%s: answer %+v, want a retry after one submit", refusal.CommandID(), a)
			}
		})
	}
}
