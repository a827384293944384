package bridgetest

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

const askAcks = "acks"

// bindFrozen binds a client to m, whose store then stops applying entries.
func (m *member) bindFrozen(account string) *esme {
	e := m.bind(account, smpp.Transmitter)
	pass(time.Second)
	m.hold()
	return e
}

// delayAcks delays and counts the requests about delayed responses.
func (f *fleet) delayAcks(delay time.Duration) *atomic.Int32 {
	var asked atomic.Int32
	f.links(func(_, _ *member, subject string) (time.Duration, error) {
		if subject != askAcks {
			return 0, nil
		}
		asked.Add(1)
		return delay, nil
	})
	return &asked
}

// wantElapsed checks the fake time since began.
func wantElapsed(t *testing.T, began time.Time, want time.Duration) {
	t.Helper()
	if took := time.Since(began); (took - want).Abs() > 200*time.Millisecond {
		t.Errorf("the client waited %v, want %v", took, want)
	}
}

func TestFrozenNodeRespondsWithTheLeadersDecision(t *testing.T) {
	rejected := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
	retry := provider.Answer{Kind: store.OutcomeRetry, Err: "097", After: 100 * time.Millisecond}
	for name, tt := range map[string]struct {
		answer   provider.Answer
		after    time.Duration
		validity string
		want     smpp.Status
	}{
		"sent":                        {answer: provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}},
		"rejected":                    {answer: rejected, want: smpp.StatusInvDstAdr},
		"expired":                     {answer: retry, validity: "000000000002000R", want: smpp.StatusInvExpiry},
		"rejected after the deadline": {answer: rejected, after: 5500 * time.Millisecond},
		"the API is silent":           {answer: rejected, after: 7 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inFleet(t, 2, func(t *testing.T, f *fleet) {
				f.api.send = func(provider.Call) provider.Answer {
					time.Sleep(tt.after)
					return tt.answer
				}
				e := f.at(2).bindFrozen("acked")
				began := time.Now()
				got := e.statusOf("hello", func(m *smpp.SubmitSM) { m.ValidityPeriod = tt.validity })
				wantValue(t, "response status", got, tt.want)
				wantElapsed(t, began, 6*time.Second)
				f.at(2).release()
				pass(10 * time.Second)
				e.nothing()
			}, statusOf033)
		})
	}
}

// The deadline has passed in real time, but the leader's store does not show the rejection yet.
func TestLaggingLeaderHidesNoRejectionFromAFrozenNode(t *testing.T) {
	inFleet(t, 2, func(t *testing.T, f *fleet) {
		f.api.send = func(provider.Call) provider.Answer {
			f.at(1).hold()
			time.AfterFunc(8*time.Second, f.at(1).release)
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
		}
		e := f.at(2).bindFrozen("acked")
		began := time.Now()
		wantValue(t, "response status", e.statusOf("hello"), smpp.StatusInvDstAdr)
		wantElapsed(t, began, 8*time.Second)
	}, statusOf033)
}

func TestFrozenNodeGivesADuplicateTheOriginalID(t *testing.T) {
	inFleet(t, 2, func(t *testing.T, f *fleet) {
		e := f.at(2).bindFrozen("ackonce")
		original := f.at(1).bind("ackonce", smpp.Transmitter).accepted("hello")
		wantValue(t, "message_id", e.accepted("hello"), original)
		wantValue(t, "API calls", len(f.api.called()), 1)
	})
}

func TestFrozenNodeClosesTheSessionWithoutADecision(t *testing.T) {
	for name, tt := range map[string]struct {
		answer string
		err    error
	}{
		"an error":            {err: errors.New("refused")},
		"a malformed answer":  {answer: `{"1":{"ack":1,"err":33}}`},
		"an unknown decision": {answer: `{"1":{"ack":6}}`},
		"pending":             {answer: `{"1":{"ack":0}}`},
		"another message":     {answer: `{"2":{"ack":1}}`},
	} {
		t.Run(name, func(t *testing.T) {
			inFleet(t, 2, func(t *testing.T, f *fleet) {
				f.at(1).state.Cluster.Answer(askAcks, func(context.Context, string, []byte) ([]byte, error) {
					return []byte(tt.answer), tt.err
				})
				e := f.at(2).bindFrozen("acked")
				began := time.Now()
				e.submit("hello")
				expectClosedUnanswered(t, e)
				wantElapsed(t, began, 13*time.Second)
			})
		})
	}
}

// Nodes of different releases exchange this format.
func TestFormatOfTheLeadersDecisions(t *testing.T) {
	inFleet(t, 2, func(t *testing.T, f *fleet) {
		f.api.send = func(provider.Call) provider.Answer {
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
		}
		f.at(1).bind("acked", smpp.Transmitter).statusOf("hello")
		ask := f.at(2).state.Cluster.Ask
		const want = `{"1":{"ack":4,"err":"033"},"2":{"ack":0,"err":""}}`
		if got, err := ask(t.Context(), "n1", askAcks, []byte("[1,2]")); err != nil || string(got) != want {
			t.Errorf("answer = %s, %v; want %s", got, err, want)
		}
		if _, err := ask(t.Context(), "n1", askAcks, []byte("[1,")); err == nil {
			t.Error("a malformed request was answered")
		}
	})
}

func TestFrozenNodeAsksAgainAfterATimeout(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		asked := f.delayAcks(time.Hour)
		e := f.at(2).bindFrozen("acked")
		began := time.Now()
		e.submit("hello")
		pass(8500 * time.Millisecond)
		wantValue(t, "requests in 2.5 s", asked.Load(), 3)
		f.at(1).cut(lost)
		f.lead(f.at(3))
		f.links(nil)
		e.number()
		wantElapsed(t, began, 9*time.Second)
	})
}

func TestOwnDecisionDoesNotWaitForTheLeader(t *testing.T) {
	inFleet(t, 2, func(t *testing.T, f *fleet) {
		f.delayAcks(900 * time.Millisecond)
		e := f.at(2).bindFrozen("acked")
		began := time.Now()
		e.submit("hello")
		pass(6200 * time.Millisecond)
		f.at(2).release()
		e.number()
		wantElapsed(t, began, 6200*time.Millisecond)
		pass(time.Second)
		e.nothing()
	})
}

// Another node may have delivered the receipt by then.
func TestLeadersDecisionAfterTheCutoffGivesNoResponse(t *testing.T) {
	inFleet(t, 2, func(t *testing.T, f *fleet) {
		f.at(1).state.Cluster.Answer(askAcks, func(context.Context, string, []byte) ([]byte, error) {
			time.Sleep(time.Millisecond) // lets the asking node finish its check
			f.at(2).node.Ahead.Store(int64(8 * time.Second))
			return []byte(`{"1":{"ack":1}}`), nil
		})
		e := f.at(2).bindFrozen("acked")
		e.submit("hello")
		expectClosedUnanswered(t, e)
	})
}

func TestLeaderIsNotAskedNeedlessly(t *testing.T) {
	inFleet(t, 2, func(t *testing.T, f *fleet) {
		f.at(1).state.Cluster.Answer(askAcks, func(_ context.Context, from string, request []byte) ([]byte, error) {
			t.Errorf("%s asked the leader about %s", from, request)
			return nil, nil
		})
		f.at(1).silence()
		f.at(2).bind("acked", smpp.Transmitter).accepted("at a healthy follower")
		e := f.at(1).bindFrozen("acked")
		e.submit("at the frozen leader")
		expectClosedUnanswered(t, e)
	})
}
