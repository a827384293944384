package bridgetest

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestFailedCloseReleasesWorkers queues an expired message and a valid message on a route
// with one worker. The dispatcher proposes a store.Close command for the expired message, and
// the proposal fails. The dispatcher must then release the reserved worker. Otherwise the valid
// message would never be sent.
func TestFailedCloseReleasesWorkers(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("single", smpp.Transmitter)
		r.Pause()
		e.accepted("late", func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000000001000R" })
		n := e.accepted("hello")
		pass(2 * time.Second)
		r.node.Decide(first[*store.Close](refused, 1))
		r.Resume()
		pass(20 * time.Second)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("state of message %s = %v, want sent", n, st.State)
		}
	})
}

// TestBacklogAboveQPSIsAskedForOnce queues far more messages than a route's rate limit (qps)
// allows. Before each send attempt, the dispatcher proposes a store.Begin command to Raft. It
// must not keep proposing attempts that exceed the limit.
func TestBacklogAboveQPSIsAskedForOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("slow", smpp.Transmitter)
		r.Pause()
		const n = 2000
		for i := range n {
			e.accepted(fmt.Sprintf("hello %d", i))
		}
		r.Resume()
		pass(10 * time.Second)
		begins, members := 0, 0
		for _, c := range r.node.Proposals() {
			if b, ok := c.(*store.Begin); ok {
				begins++
				members += len(b.Attempts)
			}
		}
		if members > 200 {
			t.Errorf("proposed attempts = %d, want at most 200 (Begin commands = %d, API calls = %d)", members, begins, len(r.api.called()))
		}
	})
}

// In TestReceiptsWithoutAReceiverExpire, no receiver ever binds. The bridge must eventually
// delete both the receipt and the message.
func TestReceiptsWithoutAReceiverExpire(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		n := e.delivered("hello")
		r.jump(40, 6*time.Hour)
		if got := r.waiting(); got != 0 {
			t.Errorf("the outbox has %d receipts after ten days, want 0", got)
		}
		if _, _, err := r.state.Store.Lookup(n); err == nil {
			t.Errorf("the message is still in the store after ten days")
		}
	}, func(c *bridge.Config) { c.Session.EnquireLink = 10000 * time.Hour })
}

// TestLongMessageHasItsClassValidity submits a one-time code as a concatenated message of two
// parts. The policy's validity period for one-time codes must apply to the joined message.
func TestLongMessageHasItsClassValidity(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("otp", smpp.Transmitter)
		r.Pause()
		for seq, text := range []string{"您的验证码是", "4711。"} {
			e.accepted(text, func(m *smpp.SubmitSM) {
				m.ESMClass = smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 7, Total: 2, Seq: uint8(seq + 1)}.AppendUDH(nil)) + m.ShortMessage
			})
		}
		r.jump(3, 2*time.Hour)
		r.Resume()
		pass(5 * time.Second)
		if got := len(r.api.called()); got != 0 {
			t.Errorf("a one-time code in two parts was sent six hours late")
		}
	}, func(c *bridge.Config) { c.Session.EnquireLink = 10000 * time.Hour })
}

// In TestConcurrentFailuresCountOnceForBackoff, a problem with the provider account makes
// several concurrent API calls fail. The route's circuit breaker must count them as one
// failure. The backoff must not double for each failed call.
func TestConcurrentFailuresCountOnceForBackoff(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		var good atomic.Bool
		r.api.send = func(provider.Call) provider.Answer {
			if !good.Load() {
				return provider.Answer{Kind: store.OutcomeRetry, Account: true, Err: "045", After: time.Second, Whole: true}
			}
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
		}
		e := r.bind("any", smpp.Transmitter)
		r.Pause()
		for i := range 8 {
			e.accepted(fmt.Sprintf("hello %d", i), to(i))
		}
		r.Resume()
		pass(3 * time.Second)
		good.Store(true)
		pass(10 * time.Second)
		if r.status(1).State != store.StateSent {
			t.Errorf("the circuit is still open ten seconds after one burst of errors")
		}
	})
}

// TestHugePartIsRefused checks the size limit for one part of a concatenated message. Without
// this limit, 255 parts could form a message of 16 MiB.
func TestHugePartIsRefused(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		const total = 255
		for seq := 1; seq <= total; seq++ {
			m := submitSM("")
			m.TLVs = m.TLVs.With(smpp.TagMessagePayload, strings.Repeat("\x00a", 30000))
			m.TLVs = m.TLVs.With(smpp.TagSARMsgRefNum, "\x00\x07").With(smpp.TagSARTotalSegments, "\xff").With(smpp.TagSARSegmentSeqnum, string([]byte{byte(seq)}))
			e.Send(m)
			if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusInvMsgLen {
				t.Fatalf("part %d of 60,000 octets: got %v, want ESME_RINVMSGLEN", seq, h.Status)
			}
		}
	})
}

// TestClockPutBack checks that messages are still sent after the wall clock jumps backward.
func TestClockPutBack(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		e.accepted("hello")
		pass(time.Second)
		r.node.Ahead.Add(-int64(time.Hour))
		n := e.accepted("hello again")
		pass(10 * time.Second)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("the message has the state %v after the clock jumped backward, want sent", st.State)
		}
	})
}

// TestIdleBridgeCommitsLittle checks that an idle bridge adds few entries to the Raft log.
func TestIdleBridgeCommitsLittle(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Minute)
		if n := statetest.Proposed[*store.Purge](r.node); n > 10 {
			t.Errorf("got %d Purge proposals in an idle minute, want at most 10", n)
		}
	})
}

// TestCodesOvertakeABacklog checks that a backlog of ordinary messages does not delay another
// account's one-time code.
func TestCodesOvertakeABacklog(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(c provider.Call) provider.Answer {
			<-time.After(100 * time.Millisecond) // the API's latency, in fake time
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^" + c.OutID}
		}
		flood, otp := r.bind("any", smpp.Transmitter), r.bind("otp", smpp.Transmitter)
		r.Pause()
		for i := range 2000 {
			flood.accepted(fmt.Sprintf("hello %d", i))
		}
		n := otp.accepted("您的验证码是4711。")
		r.Resume()
		pass(2 * time.Second)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("the one-time code has the state %v after 2 s, want sent", st.State)
		}
	})
}
