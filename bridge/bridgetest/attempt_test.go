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

// The helper "first" returns a hook that injects commit failures. For example,
// first[*store.Begin](lost, 2) loses the first two Begin commands. All other commands are
// applied normally.
func first[C store.Command](what fate, times int32) func(store.Command) fate {
	var n atomic.Int32
	return func(cmd store.Command) fate {
		if _, ok := cmd.(C); ok && n.Add(1) <= times {
			return what
		}
		return applied
	}
}

// Before the node calls the SMS API, it must record the attempt with a store.Begin command. The
// test makes the first Begin fail in three ways. In one of them, the command is applied but the
// node never learns the result. The node must then cancel that attempt and record a new one.
func TestNoCallWithoutGrantedBegin(t *testing.T) {
	for name, what := range map[string]fate{"refused": refused, "fails": lost, "applied but result lost": hidden} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.Begin](what, 1))
				n := r.bind("any", smpp.Transmitter).accepted("hello")
				pass(10 * time.Second)
				st, tries := r.status(n), uint8(1)
				if what == hidden {
					tries = 2
				}
				calls := r.api.called()
				if len(calls) != 1 || st.Tries != tries {
					t.Fatalf("API calls = %d, attempts = %d; want 1 and %d", len(calls), st.Tries, tries)
				}
				if want := r.state.Store.OutID(st.Attempt); calls[0].OutID != want {
					t.Errorf("the API call has the OutID %s, want %s from the last attempt", calls[0].OutID, want)
				}
			})
		})
	}
}

// The node must not call the SMS API until the store.Begin command is committed.
func TestNoCallBeforeBegin(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		committed, commit := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Begin); ok {
				<-committed
			}
			return applied
		})
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		if got := len(r.api.called()); got != 0 {
			t.Errorf("got %d API calls before store.Begin was committed, want 0", got)
		}
		returned := time.Now()
		commit()
		pass(time.Second)
		calls := r.api.called()
		if len(calls) != 1 {
			t.Fatalf("API calls = %d, want 1", len(calls))
		}
		a, err := r.state.Store.AttemptByOutID(calls[0].OutID)
		if err != nil || a.Members[0].Number != n {
			t.Errorf("AttemptByOutID = %+v, %v; want an attempt for message %s", a, err, n)
		}
		// The API call must start within one second of the commit.
		if by := calls[0].Before.Sub(returned); by <= 0 || by > time.Second {
			t.Errorf("the deadline for starting the API call is %v after the commit, want at most 1 s", by)
		}
	})
}

// In this test, the outcome of an API call is unknown, so the node queries the provider. The
// node may resend the message only if both conditions hold:
//   - The delay in the setting resend_after has passed.
//   - A successful query shows that the provider has no record of the message.
func TestUncertainIsResolvedFirst(t *testing.T) {
	unknown := func(string) (provider.Found, error) { return provider.Found{}, nil }
	tests := []struct {
		name, account, text string
		find                func(outID string) (provider.Found, error)
		calls               int // expected number of API calls after an hour
		state               store.State
		ending              store.Ending
	}{
		{"notice that the API does not find", "any", "hello", unknown, 2, store.StateSent, 0},
		{"one-time code that the API does not find", "otp", "您的验证码是4711。", unknown, 1, store.StateFinal, store.EndUnknown},
		{"queries fail", "any", "hello", func(string) (provider.Found, error) { return provider.Found{}, errors.New("503") }, 1, store.StateUncertain, 0},
		{"known", "any", "hello", func(string) (provider.Found, error) { return provider.Found{Known: true}, nil }, 1, store.StateUncertain, 0},
		{"known and delivered", "any", "hello", func(string) (provider.Found, error) {
			return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: time.Now()}, nil
		}, 1, store.StateFinal, store.EndDelivered},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				var calls atomic.Int32
				r.api.send = func(provider.Call) provider.Answer {
					if calls.Add(1) == 1 {
						return provider.Answer{Kind: store.OutcomeUncertain}
					}
					return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
				}
				r.api.find = tt.find
				n := r.bind(tt.account, smpp.Transmitter).accepted(tt.text)
				pass(time.Second)
				r.jump(9, 30*time.Second)
				if got := len(r.api.called()); got != 1 {
					t.Errorf("got %d API calls before resend_after had passed, want 1", got)
				}
				r.jump(30, 2*time.Minute)
				if got := len(r.api.called()); got != tt.calls {
					t.Errorf("got %d API calls within an hour, want %d", got, tt.calls)
				}
				if st := r.status(n); st.State != tt.state || st.Ending != tt.ending {
					t.Errorf("message: State = %v, Ending = %d; want %v, %d", st.State, st.Ending, tt.state, tt.ending)
				}
				if r.api.asked() == 0 {
					t.Error("the node never asked the provider about the message")
				}
			})
		})
	}
}

// In this test, the outcome of an API call is unknown. The provider needs four minutes before
// its query results include the message. The bridge must not resend the message in the
// meantime.
func TestMessageListedLateIsNotResent(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		begun := r.node.Now()
		r.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain} }
		r.api.find = func(string) (provider.Found, error) {
			return provider.Found{Known: r.node.Now().Sub(begun) > 4*time.Minute}, nil
		}
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		r.jump(30, time.Minute)
		if got := len(r.api.called()); got != 1 || r.status(n).State != store.StateUncertain {
			t.Errorf("API calls = %d, message state = %v; want 1 and uncertain", got, r.status(n).State)
		}
	})
}

// In this test, the response to an API call is lost. The bridge therefore never learns the
// BizID, which is the provider's id for the call. A delivery report that has only this id
// cannot be matched to the message. The bridge must poll the provider for the final state
// instead.
func TestCallWithoutBizIDIsPolledUntilFinal(t *testing.T) {
	for name, after := range map[string]time.Duration{"soon": 10 * time.Second, "in a day": 24 * time.Hour, "never": 100 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				begun := r.node.Now()
				r.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain} }
				r.api.find = func(string) (provider.Found, error) {
					f := provider.Found{Known: true, Final: r.node.Now().Sub(begun) > after}
					if f.Final {
						f.Ending, f.Err, f.DoneAt = store.EndDelivered, "000", r.node.Now()
					}
					return f, nil
				}
				n := r.bind("any", smpp.Transmitter).accepted("hello")
				pass(time.Second)
				if err := r.Report(context.Background(), []provider.IncomingReport{{
					BizID: "biz^1", Phone: r.api.called()[0].Recipients[0].Phone, Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now(),
				}}); err != nil {
					t.Error(err)
				}
				r.jump(8, 5*time.Second)
				r.jump(min(80, int(after/time.Hour)+8), time.Hour)
				want := store.EndDelivered
				if name == "never" {
					want = store.EndUnknown
				}
				if st := r.status(n); st.State != store.StateFinal || st.Ending != want {
					t.Errorf("message: State = %v, Ending = %d; want final and %d", st.State, st.Ending, want)
				}
				wantValue(t, "API calls", len(r.api.called()), 1)
				if got := r.api.asked(); got > 100 {
					t.Errorf("%d queries, want at most 100", got)
				}
			})
		})
	}
}

// The node records the outcome of an API call with a store.Finish command. It must retry this
// command if the commit fails. If all retries fail, the message gets the state "uncertain" and
// is not sent again.
func TestOutcomeIsOfferedUntilRecorded(t *testing.T) {
	for name, what := range map[string]fate{"refused": refused, "fails": lost, "applied but result lost": hidden} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.Finish](what, 3))
				n := r.bind("any", smpp.Transmitter).accepted("hello")
				pass(5 * time.Second)
				if st := r.status(n); st.State != store.StateSent {
					t.Errorf("message state = %v, want sent", st.State)
				}
			})
		})
	}
	t.Run("never", func(t *testing.T) {
		inRig(t, func(t *testing.T, r *rig) {
			r.node.Decide(func(cmd store.Command) fate {
				f, ok := cmd.(*store.Finish)
				if ok && f.Outcomes[0].Kind == store.OutcomeAccepted {
					return lost
				}
				return applied
			})
			n := r.bind("any", smpp.Transmitter).accepted("hello")
			pass(30 * time.Second)
			if st := r.status(n); st.State != store.StateUncertain {
				t.Errorf("message state = %v, want uncertain", st.State)
			}
			wantValue(t, "API calls", len(r.api.called()), 1)
		})
	})
}

// If no delivery report arrives within 72 hours, a message gets the final state "unknown".
func TestSilentAttemptBecomesUncertain(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		r.jump(1, 71*time.Hour)
		if st := r.status(n); st.State != store.StateSent {
			t.Fatalf("message state = %v, want sent", st.State)
		}
		r.jump(1, 2*time.Hour)
		if st := r.status(n); st.State != store.StateFinal || st.Ending != store.EndUnknown {
			t.Errorf("message: State = %v, Ending = %d; want final and unknown", st.State, st.Ending)
		}
	}, func(c *bridge.Config) { c.Retention = 100 * time.Hour })
}

// TestReportOvertakesAnswer covers a race between a delivery report and the API response:
//   - The report arrives first. The node does not know the BizID yet, so it proposes to store
//     the report as unmatched.
//   - The API response with that BizID is committed.
//   - Only then is the report committed.
//
// The report must still be matched to its message.
func TestReportOvertakesAnswer(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		reporting, report := r.gate()
		finished, finish := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if rep, ok := cmd.(*store.Report); ok && rep.Reports[0].Number == 0 {
				report()
				<-finished
			}
			return applied
		})
		r.api.send = func(provider.Call) provider.Answer {
			<-reporting
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^7"}
		}
		reported := make(chan error, 1)
		go func() {
			reported <- r.Report(context.Background(), []provider.IncomingReport{
				{BizID: "biz^7", Phone: "13800138000", Ending: store.EndDelivered, Err: "000", DoneAt: time.Now()}})
		}()
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		if st := r.status(n); st.State != store.StateSent {
			t.Fatalf("message state = %v, want sent", st.State)
		}
		finish()
		if err := <-reported; err != nil {
			t.Fatal(err)
		}
		if st := r.status(n); st.State != store.StateFinal || st.Ending != store.EndDelivered {
			t.Errorf("message: State = %v, Ending = %d; want final and delivered", st.State, st.Ending)
		}
	})
}

// Bridge.Report stores delivery reports. It must retry a lost Raft proposal, and may return nil
// only after the commit.
func TestReportIsOfferedAgain(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		r.node.Decide(first[*store.Report](lost, 2))
		out := r.api.called()[0].OutID
		err := r.Report(context.Background(), []provider.IncomingReport{{OutID: out, Phone: "8613800138000", Ending: store.EndDelivered, Err: "000"}})
		if err != nil {
			t.Fatal(err)
		}
		if st := r.status(n); st.State != store.StateFinal {
			t.Errorf("Report succeeded, but the message state is %v, want final", st.State)
		}
	})
}

// During shutdown, the bridge must wait for API calls in progress and commit their outcomes.
func TestStopRecordsOutcomes(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		calling, called := r.gate()
		answered, answer := r.gate()
		r.api.send = func(provider.Call) provider.Answer {
			called()
			<-answered
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
		}
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		await(t, "the call", calling)
		time.AfterFunc(time.Second, answer)
		r.stopRun()
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("after the shutdown, the message has the state %v, want sent", st.State)
		}
	})
}

// In TestEarlyReport, a delivery report is committed before the API response arrives. The node
// needs the BizID from the response to match the report to a message. The report must take
// effect as soon as the response is committed.
func TestEarlyReport(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		answered, answer := r.gate()
		r.api.send = func(provider.Call) provider.Answer {
			<-answered
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^7"}
		}
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		in := []provider.IncomingReport{{BizID: "biz^7", Phone: "13800138000", Ending: store.EndDelivered, Err: "000"}}
		if err := r.Report(context.Background(), in); err != nil {
			t.Fatal(err)
		}
		answer()
		pass(time.Second)
		if st := r.status(n); st.State != store.StateFinal || st.Ending != store.EndDelivered {
			t.Errorf("message: State = %v, Ending = %d; want final and delivered", st.State, st.Ending)
		}
	})
}

// In this test, a delivery report has the id (OutID) of the right API call, but a wrong phone
// number. The report must not change the message.
func TestReportOfAnotherPhone(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		a, err := r.state.Store.Attempt(r.status(n).Attempt)
		if err != nil {
			t.Fatal(err)
		}
		in := []provider.IncomingReport{{OutID: a.OutID, Phone: "13800138999", Ending: store.EndUndeliverable, Err: "101"}}
		if err := r.Report(context.Background(), in); err != nil {
			t.Fatal(err)
		}
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("message state = %v, want sent", st.State)
		}
		in[0].Phone, in[0].Ending = "+86"+a.Members[0].Phone, store.EndDelivered
		if err := r.Report(context.Background(), in); err != nil {
			t.Fatal(err)
		}
		if st := r.status(n); st.Ending != store.EndDelivered {
			t.Errorf("after a delivery report with the correct phone number: Ending = %d, want delivered", st.Ending)
		}
	})
}
