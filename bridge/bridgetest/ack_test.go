package bridgetest

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// silence makes every call to the SMS API hang. The returned function lets the API answer.
func (r *rig) silence() (answer func()) {
	answered, open := r.gate()
	r.api.send = func(provider.Call) provider.Answer {
		<-answered
		return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
	}
	return open
}

// The helper "nothing" checks that the ESME has no unread PDU.
func (e *esme) nothing() {
	e.r.t.Helper()
	e.Send(&smpp.EnquireLink{})
	e.Expect(smpp.EnquireLinkRespID)
}

// An account with "ack: submitted" gets its submit_sm_resp only after the SMS API has answered.
// TestAckWaitsForTheAPI checks that the response is neither early nor late.
func TestAckWaitsForTheAPI(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		answer := r.silence()
		e := r.bind("acked", smpp.Transmitter)
		e.submit("hello")
		pass(2 * time.Second)
		e.nothing()
		if got := r.stored(); got != 1 {
			t.Fatalf("%d messages stored, want 1", got)
		}
		began := time.Now()
		answer()
		if st := r.status(e.number()); st.State != store.StateSent {
			t.Errorf("message state at the response = %v, want sent", st.State)
		}
		if took := time.Since(began); took > 10*time.Millisecond {
			t.Errorf("the response came %v after the API's answer, want at most 10 ms", took)
		}
	})
}

// TestAckRefused checks that a message that fails before its submit_sm_resp gets an error
// response, with no message_id and no receipt.
func TestAckRefused(t *testing.T) {
	reject := func(err string) provider.Answer {
		return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: err}
	}
	retry := provider.Answer{Kind: store.OutcomeRetry, Err: "097", After: 100 * time.Millisecond}
	tests := []struct {
		name string
		// The API gives these answers in order, and then repeats the last one.
		answers []provider.Answer
		change  func(*smpp.SubmitSM)
		want    smpp.Status
	}{
		{"rejected", []provider.Answer{reject("033")}, nil, smpp.StatusInvDstAdr},
		{"rejected, unknown err", []provider.Answer{reject("199")}, nil, smpp.StatusSubmitFail},
		{"rejected without an error", []provider.Answer{reject("000")}, nil, smpp.StatusSubmitFail},
		{"retried, then rejected", []provider.Answer{retry, retry, reject("033")}, nil, smpp.StatusInvDstAdr},
		{"retried, then expired", []provider.Answer{retry}, func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000000002000R" }, smpp.StatusInvExpiry},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.api.send = func(provider.Call) provider.Answer {
					return tt.answers[min(len(r.api.called()), len(tt.answers))-1]
				}
				e := r.bind("acked", smpp.Transceiver)
				if tt.change == nil {
					tt.change = func(*smpp.SubmitSM) {}
				}
				e.submit("hello", tt.change)
				h, p := e.Expect(smpp.SubmitSMRespID)
				if id := p.(*smpp.SubmitSMResp).MessageID; h.Status != tt.want || id != "" {
					t.Errorf("response status = %v, message_id = %q; want %v and no message_id", h.Status, id, tt.want)
				}
				pass(10 * time.Second)
				if got := r.waiting(); got != 0 {
					t.Errorf("got %d receipts for a refused message, want 0", got)
				}
				e.nothing()
			}, statusOf033)
		})
	}
}

// statusOf033 configures the bridge to answer the error code 033 with ESME_RINVDSTADR. The code
// 000 is deliberately mapped to ESME_ROK. A message that is rejected with 000 must still get an
// error status.
func statusOf033(c *bridge.Config) {
	c.StatusOf = func(err string) smpp.Status {
		return map[string]smpp.Status{"033": smpp.StatusInvDstAdr, "000": smpp.StatusOK, "199": smpp.StatusSubmitFail}[err]
	}
}

// The setting ack_within limits how long a submit_sm_resp waits for the API. In
// TestAckTimesOut, the API gives no definite answer within that time. The ESME must get
// ESME_ROK, and later a receipt with the final state.
func TestAckTimesOut(t *testing.T) {
	rejected := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
	for name, answer := range map[string]provider.Answer{
		"no answer": {Kind: store.OutcomeUncertain}, // unused placeholder value
		"uncertain": {Kind: store.OutcomeUncertain},
		"retry":     {Kind: store.OutcomeRetry, After: 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.api.send = func(provider.Call) provider.Answer {
					if len(r.api.called()) > 1 || name == "no answer" {
						time.Sleep(6 * time.Second)
						return rejected
					}
					return answer
				}
				e := r.bind("acked", smpp.Transmitter)
				began := time.Now()
				n := e.accepted("hello")
				if took := time.Since(began); took < 5*time.Second || took > 5200*time.Millisecond {
					t.Errorf("response time = %v, want 5 s", took)
				}
				r.jump(12, 30*time.Second)
				if got := r.bind("acked", smpp.Receiver).take(smpp.StatusOK); got.MessageID != n.String() || got.Err != "033" {
					t.Errorf("receipt = %+v, want message_id %s and err 033", got, n)
				}
			})
		})
	}
}

// TestAckDeadlineUsesTheStoreClock runs a node whose clock is ahead of the store's clock. When
// the API rejects the message, the ack_within deadline has passed only on the node's clock. The
// store's clock decides, so the ESME must still get an error response.
func TestAckDeadlineUsesTheStoreClock(t *testing.T) {
	const ahead = 1500 * time.Millisecond
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			// The store's clock reaches the deadline 6.5 s after the submit.
			time.Sleep(5500 * time.Millisecond)
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
		}
		e := r.bind("acked", smpp.Transceiver)
		wantValue(t, "response status", e.statusOf("hello"), smpp.StatusInvDstAdr)
		if st := r.status(1); !st.Refused || st.Receipt != 0 {
			t.Errorf("Refused = %v, Receipt = %d; want true and 0", st.Refused, st.Receipt)
		}
	}, statusOf033, func(c *bridge.Config) {
		now := c.Now
		c.Now = func() time.Time { return now().Add(ahead) }
	})
}

// TestAckOfARepetition repeats a submit that is still waiting for the API. The API then rejects
// the message. Both submits must get the same error response: after an ESME_ROK, the ESME would
// wait forever for a receipt. A third submit, sent after the rejection, is a new message.
func TestAckOfARepetition(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			if len(r.api.called()) > 1 {
				return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
			}
			time.Sleep(3 * time.Second)
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
		}
		e := r.bind("ackonce", smpp.Transmitter)
		e.submit("hello")
		pass(time.Second)
		e.submit("hello")
		for range 2 {
			if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusInvDstAdr {
				t.Errorf("response status = %v, want ESME_RINVDSTADR", h.Status)
			}
		}
		first := e.accepted("hello")
		if again := e.accepted("hello"); again != first {
			t.Errorf("message_id of the duplicate = %s, want %s", again, first)
		}
		if got := len(r.api.called()); got != 2 {
			t.Errorf("API calls = %d, want 2: one rejected and one accepted", got)
		}
	}, statusOf033)
}

// TestReceiptAfterLateResponse checks that a receipt never arrives before the submit_sm_resp of
// the same message. The API call for message 1 hangs, so message 2 gets the first response.
func TestReceiptAfterLateResponse(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		held, answer := r.gate()
		var calls atomic.Int32
		r.api.send = func(provider.Call) provider.Answer {
			if calls.Add(1) == 1 {
				<-held
			}
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
		}
		sender, receiver := r.bind("acked", smpp.Transmitter), r.bind("acked", smpp.Receiver)
		sender.submit("hello first")
		pass(time.Second)
		second := sender.accepted("hello second", to(2))
		if second != 2 {
			t.Fatalf("the response is for message %s, want message 2", second)
		}
		r.report(2)
		if got := receiver.take(smpp.StatusOK).MessageID; got != second.String() {
			t.Errorf("got the receipt for %s, want %s: the first message must not delay it", got, second)
		}
		// The sender has not read the response for message 1 yet.
		r.report(1)
		pass(3 * time.Second)
		if got := r.waiting(); got != 1 {
			t.Fatalf("receipts in the outbox = %d, want 1", got)
		}
		receiver.nothing()
		if first := sender.number(); first != 1 {
			t.Fatalf("the response is for message %s, want message 1", first)
		}
		if got := receiver.take(smpp.StatusOK).MessageID; got != store.Number(1).String() {
			t.Errorf("the receipt is for message %s, want message 1", got)
		}
		answer()
	})
}

func TestAckMetrics(t *testing.T) {
	reg := prometheus.NewRegistry()
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			if len(r.api.called()) == 1 {
				return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033", Cause: errors.New("redacted")}
			}
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
		}
		e := r.bind("acked", smpp.Transmitter)
		e.submit("hello")
		e.Expect(smpp.SubmitSMRespID)
		e.accepted("hello")
		open := r.silence()
		e.submit("hello")
		pass(time.Second)
		text := metricsPage(t, reg)
		for _, want := range []string{
			`smppbridge_bridge_acks_total{result="refused"} 1`,
			`smppbridge_bridge_acks_total{result="sent"} 1`,
			`smppbridge_bridge_acks_total{result="timed_out"} 0`,
			`smppbridge_bridge_ack_waiting 1`,
			`smppbridge_bridge_ack_seconds_count 2`,
			`smppbridge_bridge_submits_total{account="acked",status="ESME_ROK"} 1`,
			`smppbridge_bridge_submits_total{account="acked",status="ESME_RSUBMITFAIL"} 1`,
			`smppbridge_bridge_accept_seconds_count 0`,
		} {
			if !strings.Contains(text, want+"\n") {
				t.Errorf("missing metric line: %s", want)
			}
		}
		open()
		e.number()
	}, func(c *bridge.Config) { c.Registerer = reg })
}

// TestAckHoldsNoTexts checks that the node frees a submit's PDU while waiting for the API.
// Otherwise such PDUs could use unlimited memory, because the memory limit applies only to the
// queue of incoming submits.
func TestAckHoldsNoTexts(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		answer := r.silence()
		e := r.bind("acked", smpp.Transmitter)
		e.submit("hello") // warm up before measuring the heap
		pass(time.Second)
		const n, size = 200, 60 << 10
		before := heap()
		for range n {
			e.submit("hello", func(m *smpp.SubmitSM) { m.TLVs = m.TLVs.With(0x3FFF, strings.Repeat("x", size)) })
		}
		pass(time.Second)
		// The test node records all commands. Discard them before measuring the heap.
		r.node.ForgetProposals()
		// Keeping the PDUs would take n*size bytes. Without them, the heap grows by about
		// n*size/4.
		if grown := heap() - before; grown > n*size/2 {
			t.Errorf("%d waiting submits use too much memory: %d KiB", n, grown>>10)
		}
		e.nothing()
		answer()
		for range n + 1 {
			e.number()
		}
	})
}
