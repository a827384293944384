package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// After a failed API call, a message must move to another route immediately. Four other
// messages of the same ESME account must not delay the move. Three are older marketing messages
// that must wait until morning. The fourth arrives just before the bridge commits the failure.
func TestWaitingMessagesDoNotDelayFailover(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		night := r.node.Now().Truncate(24 * time.Hour).Add(24*time.Hour + 20*time.Hour) // 4:00 in UTC+8
		r.node.Ahead.Store(int64(time.Until(night)))
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "a1" && c.Recipients[0].Phone == "13900000099" {
				return unreachable
			}
			return goesWell(c)
		}
		e := r.bind("any", smpp.Transmitter)
		e.submits("推hello", 3)
		r.Resume()
		pass(2 * time.Second)
		held, release := r.gate()
		r.node.Decide(func(c store.Command) fate {
			if _, ok := c.(*store.Finish); ok {
				<-held
			}
			return applied
		})
		n := e.accepted("知hello", to(99))
		pass(50 * time.Millisecond)
		e.accepted("知hello", to(1))
		pass(50 * time.Millisecond)
		release()
		pass(50 * time.Millisecond)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("message state = %v, want sent", st.State)
		}
	})
}

// The dispatcher reserves workers to send three messages. It also tries to mark a fourth
// message as expired, but that command (store.Close) fails. The dispatcher must then release
// the workers, so that the three messages can be sent later.
func TestCloseThatFailsKeepsNoWorkers(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		e := r.bind("main", smpp.Transmitter)
		old := e.accepted("知hello", to(0)) // this message expires after one minute
		pass(70 * time.Second)
		numbers := e.submits("知hello", 3)
		r.node.Decide(first[*store.Close](refused, 1_000_000))
		r.Resume()
		pass(2 * time.Second)
		r.node.Decide(nil)
		pass(5 * time.Second)
		for _, n := range numbers {
			if st := r.status(n); st.State != store.StateSent {
				t.Errorf("state of message %s = %v, want sent", n, st.State)
			}
		}
		if st := r.status(old); st.Ending != store.EndExpired {
			t.Errorf("state of the old message = %v, want expired", st.State)
		}
	})
}

// Two routes each allow a different SMS signature (sender name). A batch must contain only
// messages whose signature is allowed on the batch's route.
func TestBatchKeepsToTheRoutesSignatures(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		head, tail, _ := strings.Cut(waysPolicy, "accounts:")
		r.putPolicy(head + `  - {name: ours, endpoint: "127.0.0.1:9", only_named: true, signatures: [测试]}
  - {name: theirs, endpoint: "127.0.0.1:10", only_named: true, signatures: [别的]}
accounts:` + tail + "  - {system_id: signs, password_hash: \"HASH\", routes: [ours, theirs]}\n")
		pass(time.Second)
		e := r.bind("signs", smpp.Transmitter)
		for i := range 4 {
			e.accepted("【测试】批hello", to(2*i))
			e.accepted("【别的】批hello", to(2*i+1))
		}
		r.Resume()
		pass(time.Second)
		messages := 0
		for _, c := range r.api.called() {
			for _, to := range c.Recipients {
				if want := map[string]string{"ours": "测试", "theirs": "别的"}[c.Route]; to.SignName != want {
					t.Errorf("route %s sent a message with a signature that the route does not allow", c.Route)
				}
				messages++
			}
		}
		if messages != 8 {
			t.Errorf("messages sent = %d, want 8", messages)
		}
	})
}
