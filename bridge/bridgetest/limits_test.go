package bridgetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestQPSHolds checks that a route keeps to its limit of API calls per second (qps), despite a
// backlog.
func TestQPSHolds(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("slow", smpp.Transmitter) // qps = 2, burst = 1
		for i := range 30 {
			e.accepted(fmt.Sprintf("hello %d", i))
		}
		for _, seconds := range []int{5, 10} {
			pass(5 * time.Second)
			if got, most := len(r.api.called()), 2*seconds+1; got > most || got < most-3 {
				t.Errorf("%d calls in %d s, want %d to %d", got, seconds, most-3, most)
			}
		}
	})
}

// TestPhoneWindowEdges checks the rate limits per phone number. Alibaba Cloud counts one-time
// codes per calendar minute, per calendar hour, and in any 24 hours. Alibaba Cloud's clock can
// differ from the bridge's clock. So if an API call is within one second of a period boundary,
// the bridge counts it in both periods.
func TestPhoneWindowEdges(t *testing.T) {
	const text = "您的验证码是4711。"
	tests := []struct {
		name   string
		at     time.Duration   // time of the first submit, as an offset within the hour
		limits string          // value of the policy setting phone_limits
		gaps   []time.Duration // intervals between the submits
		sent   int             // expected API calls right after the last submit
	}{
		{"one minute", 10 * time.Second, "{per: minute, limit: 1}", []time.Duration{40 * time.Second}, 1},
		{"next minute", 10 * time.Second, "{per: minute, limit: 1}", []time.Duration{55 * time.Second}, 2},
		{"first code just before the boundary", 59500 * time.Millisecond, "{per: minute, limit: 1}", []time.Duration{5 * time.Second}, 1},
		{"second code just after the boundary", 50 * time.Second, "{per: minute, limit: 1}", []time.Duration{10300 * time.Millisecond}, 1},
		{"both codes two seconds from the boundary", 58 * time.Second, "{per: minute, limit: 1}", []time.Duration{4 * time.Second}, 2},
		{"hour", 10 * time.Minute, "{per: hour, limit: 2}", []time.Duration{10 * time.Minute, 10 * time.Minute}, 2},
		{"next hour", 10 * time.Minute, "{per: hour, limit: 2}", []time.Duration{10 * time.Minute, 45 * time.Minute}, 3},
		{"within 24 hours", 10 * time.Minute, "{per: day, limit: 1}", []time.Duration{23*time.Hour + 59*time.Minute}, 1},
		{"after 24 hours", 10 * time.Minute, "{per: day, limit: 1}", []time.Duration{24*time.Hour + time.Minute}, 2},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(strings.Replace(promisePolicy, "validity: 5m,", "validity: 5m, phone_limits: ["+tt.limits+"],", 1))
				pass(time.Second)
				now := r.node.Now()
				r.node.Ahead.Add(int64(now.Truncate(time.Hour).Add(time.Hour + tt.at).Sub(now)))
				e := r.bind("otp", smpp.Transmitter)
				e.accepted(text)
				for _, gap := range tt.gaps {
					pass(100 * time.Millisecond)
					r.node.Ahead.Add(int64(gap - 100*time.Millisecond))
					e.accepted(text)
				}
				pass(50 * time.Millisecond)
				if got := len(r.api.called()); got != tt.sent {
					t.Errorf("%d codes sent, want %d", got, tt.sent)
				}
			}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour })
		})
	}
}

// TestBindLimit checks that the node refuses a bind beyond the account's limit. After a session
// ends, the account can bind again.
func TestBindLimit(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		a, b := r.bind("single", smpp.Transceiver), r.bind("single", smpp.Transmitter)
		if st := r.dial().Bind(smpp.Receiver, "single", rigPassword); st != smpp.StatusBindFail {
			t.Errorf("third bind with a limit of two: got %v, want ESME_RBINDFAIL", st)
		}
		a.Close()
		r.bind("single", smpp.Receiver)
		b.Send(&smpp.Unbind{})
		b.Expect(smpp.UnbindRespID)
		r.bind("single", smpp.Receiver)
		r.bind("any", smpp.Receiver) // another account has its own limit
	})
}

// TestBindIsCommitted checks that a bind is committed to the store before the bind_resp is
// sent. If the commit times out, the bind fails and leaves no record.
func TestBindIsCommitted(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.node.Decide(first[*store.BindOpen](lost, 3))
		r.bind("single", smpp.Transceiver)
		if got := len(r.state.Store.Binds("single")); got != 1 {
			t.Errorf("%d binds in the store after bind_resp, want 1", got)
		}
		r.node.Decide(first[*store.BindOpen](hidden, 1000))
		e := r.dial()
		e.Send(&smpp.Bind{Type: smpp.Transceiver, SystemID: "single", Password: rigPassword})
		e.ExpectClosed()
		r.node.Decide(nil)
		pass(10 * time.Second)
		if got := len(r.state.Store.Binds("single")); got != 1 {
			t.Errorf("%d binds in the store after a failed bind, want 1", got)
		}
	})
}

// TestBindIsRefused checks that a refused bind gets the status that SMPP specifies, and is not
// recorded in the store.
func TestBindIsRefused(t *testing.T) {
	tests := []struct {
		name, account, password string
		want                    smpp.Status
	}{
		{"wrong password", "any", "secreT", smpp.StatusInvPaswd},
		{"empty password", "any", "", smpp.StatusInvPaswd},
		{"unknown account", "nobody", rigPassword, smpp.StatusInvSysID},
		{"empty account", "", rigPassword, smpp.StatusInvSysID},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				// This bind puts the correct password into the node's cache. Wrong passwords
				// must still be refused afterwards.
				r.bind("any", smpp.Transmitter)
				if st := r.dial().Bind(smpp.Transceiver, tt.account, tt.password); st != tt.want {
					t.Errorf("response status = %v, want %v", st, tt.want)
				}
				if got := len(r.state.Store.AllBinds()); got != 1 {
					t.Errorf("%d binds in the store, want 1", got)
				}
			})
		})
	}
}

// TestSessionWindow checks that the node stops reading from a session that exceeds
// session.window. Reading resumes after a response is sent.
func TestSessionWindow(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		committed, commit := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok {
				<-committed
			}
			return applied
		})
		e := r.bind("single", smpp.Transmitter) // the window is 3
		for i := range 3 {
			e.submit(fmt.Sprintf("hello %d", i))
		}
		e.Send(&smpp.EnquireLink{})
		// The window is full but not exceeded, so the node still reads and responds.
		e.Expect(smpp.EnquireLinkRespID)
		e.submit("hello 4")
		sent := make(chan struct{})
		// Send needs a goroutine, because it blocks until the node reads from the unbuffered
		// connection.
		go func() {
			defer close(sent)
			e.Send(&smpp.EnquireLink{})
		}()
		pass(time.Second)
		select {
		case <-sent:
			t.Error("the node kept reading although the window was exceeded")
		default:
		}
		commit()
		answered := 0
		for range 5 {
			if h, _ := e.Next(); h.ID == smpp.SubmitSMRespID && h.Status == smpp.StatusOK {
				answered++
			}
		}
		await(t, "room in the window", sent)
		if answered != 4 {
			t.Errorf("ESME_ROK responses = %d, want 4", answered)
		}
	})
}
