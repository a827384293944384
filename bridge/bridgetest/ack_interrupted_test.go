package bridgetest

import (
	"context"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestAckWithUnknownResultClosesTheSession makes all Raft commits fail while a submit waits for
// the API. The node then cannot know which status is correct. It must close the session without
// a response.
func TestAckWithUnknownResultClosesTheSession(t *testing.T) {
	for name, what := range map[string]fate{"refused": refused, "fails": lost} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.silence()
				e := r.bind("acked", smpp.Transmitter)
				e.submit("hello")
				pass(time.Second)
				r.node.Decide(func(store.Command) fate { return what })
				began := time.Now()
				expectClosedUnanswered(t, e)
				if took := time.Since(began); took < 12*time.Second || took > 13*time.Second {
					t.Errorf("the session closed after %v, want ack_within plus %v", took, state.AcceptTimeout)
				}
				r.node.Decide(nil)
			})
		})
	}
}

// When ack_within has passed, the node commits an empty store.Close command to advance the
// store's clock. In TestAckWhenAFailedCommitWasApplied, the store applies that command, but the
// commit returns an error. The submit_sm_resp must still be on time.
func TestAckWhenAFailedCommitWasApplied(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.silence()
		e := r.bind("acked", smpp.Transmitter)
		r.node.Decide(first[*store.Close](hidden, 1_000_000))
		began := time.Now()
		e.accepted("hello")
		if took := time.Since(began); took > 5200*time.Millisecond {
			t.Errorf("response time = %v, want 5 s", took)
		}
	})
}

// TestAckBeforeUnbind checks that pending responses are sent before the unbind_resp.
func TestAckBeforeUnbind(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		answer := r.silence()
		e := r.bind("acked", smpp.Transmitter)
		e.submit("hello")
		pass(time.Second)
		e.Send(&smpp.Unbind{})
		pass(time.Second)
		answer()
		frames := smpp.NewReader(e.Conn(), smpp.MaxPDU)
		for _, want := range []smpp.CommandID{smpp.SubmitSMRespID, smpp.UnbindRespID} {
			if h, _, err := frames.Next(); err != nil || h.ID != want || h.Status != smpp.StatusOK {
				t.Fatalf("got %v, %v (%v), want %v", h.ID, h.Status, err, want)
			}
		}
	})
}

// TestAckWhileDraining checks that a draining server writes pending responses before it
// unbinds. A message that fails later gets a receipt.
func TestAckWhileDraining(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			time.Sleep(7 * time.Second)
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
		}
		e := r.bind("acked", smpp.Transmitter)
		e.submit("hello")
		pass(time.Second)
		drained := make(chan error, 1)
		go func() { drained <- r.server.Drain(context.Background()) }()
		n := e.number()
		h, _ := e.Expect(smpp.UnbindID)
		e.Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		if err := <-drained; err != nil {
			t.Fatal(err)
		}
		pass(10 * time.Second)
		if st := r.status(n); st.State != store.StateFinal || st.Refused || st.Receipt == 0 {
			t.Errorf("message: State = %v, Refused = %v, Receipt = %d; want final, false and nonzero", st.State, st.Refused, st.Receipt)
		}
	})
}

// TestAckWhenStopped checks that a stopping bridge sends no response for a message whose result
// is unknown.
func TestAckWhenStopped(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			time.Sleep(time.Minute)
			return provider.Answer{Kind: store.OutcomeUncertain}
		}
		e := r.bind("acked", smpp.Transmitter)
		e.submit("hello")
		pass(time.Second)
		began := time.Now()
		go r.stopRun()
		expectClosedUnanswered(t, e)
		if took := time.Since(began); took > time.Second {
			t.Errorf("the session closed after %v, want at most 1 s", took)
		}
	})
}

// In TestAckIsNotRepeatedAtOnce, a submit_sm waits for the API. The ESME then sends a
// submit_multi with the same text and recipient, and the API rejects both. The submit_sm gets
// an error response and no receipt. The submit_multi has already got ESME_ROK and needs a
// receipt, so it must not be treated as a duplicate.
func TestAckIsNotRepeatedAtOnce(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			time.Sleep(3 * time.Second)
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
		}
		e := r.bind("ackonce", smpp.Transceiver)
		e.submit("hello")
		pass(time.Second)
		st, resp := e.multi(submitMulti("hello", "13800138000"))
		if st != smpp.StatusOK {
			t.Fatalf("submit_multi: unexpected status %v", st)
		}
		if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusInvDstAdr {
			t.Errorf("submit_sm: status = %v, want ESME_RINVDSTADR", h.Status)
		}
		if got := e.take(smpp.StatusOK); got.MessageID != resp.MessageID || got.Err != "033" {
			t.Errorf("receipt's message_id = %s, err = %s; want %s and 033", got.MessageID, got.Err, resp.MessageID)
		}
	}, statusOf033)
}
