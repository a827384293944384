package bridgetest

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Sent implements Sender. It returns no messages. Tests that need results use lostAPI.
func (a *api) Sent(context.Context, string, string, time.Time, time.Time) ([]provider.SentSMS, error) {
	return nil, nil
}

// A lostAPI is a fake SMS API for tests in which a node is permanently lost. Its Sent method
// lists the messages that the lost node sent through the route "main".
type lostAPI struct {
	*api
	asked atomic.Int32
	sent  func(asked int32) ([]provider.SentSMS, error)
	mute  string // a route that does not support queries
}

// Sent implements Sender.
func (a *lostAPI) Sent(_ context.Context, route, _ string, _, _ time.Time) ([]provider.SentSMS, error) {
	switch route {
	case a.mute:
		a.asked.Add(1)
		return nil, provider.ErrCannotAsk
	case "main":
	default:
		return nil, nil
	}
	return a.sent(a.asked.Add(1))
}

// TestHeldIsSentOnce recovers a cluster that has lost most of its nodes. The recovered store
// shows a message as waiting, but a lost node may already have sent it. So the bridge asks the
// API for its list of sent SMS. If an entry matches in OutID, template and text, the bridge
// does not send the message. Otherwise the bridge waits, because the list can lag. It then
// sends the message at most once. While the queries fail, it sends nothing.
func TestHeldIsSentOnce(t *testing.T) {
	delivered := provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: time.Unix(946684900, 0)}
	row := func(outID, template, content string, f provider.Found) func(int32) ([]provider.SentSMS, error) {
		return func(int32) ([]provider.SentSMS, error) {
			return []provider.SentSMS{{OutID: outID, Template: template, Content: content, Found: f}}, nil
		}
	}
	const lostOne, hello = "sms-1-7", "【测试】 hello there"
	tests := []struct {
		name    string
		account string
		text    string
		sent    func(asked int32) ([]provider.SentSMS, error)
		soon    int // expected API calls within 4 minutes of the recovery
		calls   int // expected API calls within 20 minutes of the recovery
		want    store.State
		ending  store.Ending
	}{
		{"sent by a lost node", "any", "hellothere", row(lostOne, "SMS_2", hello, delivered), 0, 0, store.StateFinal, store.EndDelivered},
		{"never sent", "any", "hellothere", row("", "", "", provider.Found{}), 0, 1, store.StateSent, 0},
		{"listed without an OutID", "any", "hellothere", row("", "SMS_2", hello, delivered), 0, 0, store.StateFinal, store.EndUnknown},
		{"another template without an OutID", "any", "hellothere", row("", "SMS_9", hello, delivered), 0, 1, store.StateSent, 0},
		{"another text", "any", "hello you", row(lostOne, "SMS_2", hello, delivered), 0, 1, store.StateSent, 0},
		{"another template", "any", "hellothere", row(lostOne, "SMS_1", hello, delivered), 0, 1, store.StateSent, 0},
		{"a successor of the template", "any", "hellothere", row(lostOne, "SMS_9", hello, delivered), 0, 0, store.StateFinal, store.EndDelivered},
		{"a successor with another text", "any", "hello", row(lostOne, "SMS_9", hello, delivered), 0, 1, store.StateSent, 0},
		{"OutID of another cluster", "any", "hellothere", row("abc-1-7", "SMS_2", hello, delivered), 0, 1, store.StateSent, 0},
		{"OutID from after the recovery", "any", "hellothere", row("sms-2-7", "SMS_2", hello, delivered), 0, 1, store.StateSent, 0},
		{"sent, but not delivered yet", "any", "hellothere", row(lostOne, "SMS_2", hello, provider.Found{Known: true}), 0, 0, store.StateUncertain, 0},
		{"the API does not answer", "any", "hellothere", func(int32) ([]provider.SentSMS, error) { return nil, errors.New("no answer") }, 0, 0, store.StateUncertain, 0},
		{"the API lists the message late", "any", "hellothere", func(asked int32) ([]provider.SentSMS, error) {
			if asked < 3 {
				return nil, nil
			}
			return row(lostOne, "SMS_2", hello, delivered)(asked)
		}, 0, 0, store.StateFinal, store.EndDelivered},
		{"a one-time code that was never sent", "otp", "您的验证码是4711。", row("", "", "", provider.Found{}), 0, 0, store.StateFinal, store.EndUnknown},
		{"a one-time code that was sent", "otp", "您的验证码是4711。", row(lostOne, "SMS_1", "【测试】您的验证码是4711。", delivered), 0, 0, store.StateFinal, store.EndDelivered},
		{"another code", "otp", "您的验证码是4711。", row(lostOne, "SMS_1", "【测试】您的验证码是4712。", delivered), 0, 0, store.StateFinal, store.EndUnknown},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lost := &lostAPI{sent: tt.sent}
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.Begin](refused, 1<<30))
				n := r.bind(tt.account, smpp.Transmitter).accepted(tt.text)
				r.recover()
				r.node.Decide(nil)
				r.jump(24, 10*time.Second)
				wantValue(t, "API calls within 4 minutes", len(r.api.called()), tt.soon)
				r.jump(32, 30*time.Second)
				if got := len(r.api.called()); got != tt.calls || lost.asked.Load() == 0 {
					t.Errorf("%d calls and %d queries, want %d calls and at least 1 query", got, lost.asked.Load(), tt.calls)
				}
				if st := r.status(n); st.State != tt.want || st.Ending != tt.ending {
					t.Errorf("State = %v, Ending = %d; want %v and %d", st.State, st.Ending, tt.want, tt.ending)
				}
			}, func(c *bridge.Config) {
				lost.api = c.Sender.(*api)
				c.Sender = lost
			})
		})
	}
}

// recover simulates the recovery of a cluster that has lost most of its nodes.
func (r *rig) recover() {
	r.t.Helper()
	for _, c := range []store.Command{&store.Raise{Version: 2}, &store.Recover{Leap: 1 << 20, DueAt: r.node.Now().UnixMilli()}} {
		if _, err := r.node.Apply(c); err != nil {
			r.t.Fatal(err)
		}
	}
}

// In TestHeldWithAnAttempt, the store has recorded a message's API call before the recovery. If
// the API accepted the message, the bridge never resends it. If the outcome is unknown, the
// bridge looks for the call in the API's list. It resends the message only if the call is
// missing there.
func TestHeldWithAnAttempt(t *testing.T) {
	tests := []struct {
		name   string
		answer provider.Answer
		shown  bool // whether the API lists the recorded call
		calls  int
		want   store.State
	}{
		{"accepted", provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}, false, 1, store.StateSent},
		{"accepted, shown", provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}, true, 1, store.StateSent},
		{"uncertain, shown", provider.Answer{Kind: store.OutcomeUncertain, Code: "other"}, true, 1, store.StateUncertain},
		{"uncertain", provider.Answer{Kind: store.OutcomeUncertain, Code: "other"}, false, 2, store.StateUncertain},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lost := &lostAPI{}
			inRig(t, func(t *testing.T, r *rig) {
				r.api.send = func(provider.Call) provider.Answer { return tt.answer }
				lost.sent = func(int32) ([]provider.SentSMS, error) {
					s := provider.SentSMS{OutID: r.api.called()[0].OutID, Found: provider.Found{Known: true}}
					if !tt.shown {
						s.OutID = "sms-1-9"
					}
					return []provider.SentSMS{s}, nil
				}
				n := r.bind("any", smpp.Transmitter).accepted("hello")
				pass(time.Second)
				r.recover()
				r.jump(34, 10*time.Second)
				wantValue(t, "API calls", len(r.api.called()), tt.calls)
				st := r.status(n)
				// Status.Held must stay set only in the test case "uncertain, shown". There,
				// the node still polls the API for the final state.
				if asks := tt.name == "uncertain, shown"; st.State != tt.want || st.Held != asks {
					t.Errorf("unexpected status %+v, want state %v", st, tt.want)
				}
				a, err := r.state.Store.AttemptByOutID(r.api.called()[0].OutID)
				if err != nil {
					t.Fatal(err)
				}
				err = r.Report(context.Background(), []provider.IncomingReport{{OutID: a.OutID, BizID: a.BizID, Phone: a.Members[0].Phone, Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now()}})
				if st := r.status(n); err != nil || st.State != store.StateFinal {
					t.Errorf("after the report: state %v, error %v; want final", st.State, err)
				}
			}, func(c *bridge.Config) {
				lost.api = c.Sender.(*api)
				c.Sender = lost
			})
		})
	}
}

// TestRecoveryWithARouteWithoutQueries recovers a cluster in which one route does not support
// queries. The bridge cannot find out whether a lost node has sent anything through that route.
// So if a waiting message may use that route, the message is not sent and ends as "unknown".
// Other messages are not affected.
func TestRecoveryWithARouteWithoutQueries(t *testing.T) {
	for _, tt := range []struct {
		mute  string
		calls int
		want  store.State
	}{{"main", 0, store.StateFinal}, {"slow", 1, store.StateSent}} {
		t.Run(tt.mute, func(t *testing.T) {
			lost := &lostAPI{mute: tt.mute, sent: func(int32) ([]provider.SentSMS, error) { return nil, nil }}
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.Begin](refused, 1<<30))
				n := r.bind("any", smpp.Transmitter).accepted("hellothere")
				r.recover()
				r.node.Decide(nil)
				r.jump(24, 10*time.Second)
				if st := r.status(n); st.State != store.StateUncertain {
					t.Errorf("four minutes after the recovery: state = %v, want uncertain", st.State)
				}
				r.jump(32, 30*time.Second)
				if st, calls := r.status(n), len(r.api.called()); st.State != tt.want || calls != tt.calls ||
					tt.want == store.StateFinal && st.Ending != store.EndUnknown {
					t.Errorf("API calls = %d, State = %v, Ending = %d; want state %v and %d calls", calls, st.State, st.Ending, tt.want, tt.calls)
				}
			}, func(c *bridge.Config) {
				lost.api = c.Sender.(*api)
				c.Sender = lost
			})
		})
	}
}
