package dispatch

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

// dispatchInBackground runs the dispatcher until the returned function is called.
func (r *rig) dispatchInBackground() (stop func()) {
	ctx, cancel := context.WithCancel(r.t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = r.leadership.run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// acceptSteadily queues 100 messages, one every 2 ms. It returns their message numbers.
func (r *rig) acceptSteadily() (numbers []store.Number) {
	for i := range 100 {
		numbers = append(numbers, r.acceptTo("main", "知x", i))
		pass(2 * time.Millisecond)
	}
	return numbers
}

func (r *rig) wantSent(numbers ...store.Number) {
	r.t.Helper()
	for _, n := range numbers {
		if got := r.status(n).State; got != store.StateSent {
			r.t.Fatalf("state of message %s = %v, want sent", n, got)
		}
	}
}

func TestFrequentOutcomesShareAFinish(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		defer r.dispatchInBackground()()
		numbers := r.acceptSteadily()
		pass(groupInterval)
		r.wantSent(numbers...)
		if got := statetest.Proposed[*store.Finish](r.cluster); got > 16 {
			t.Errorf("100 API calls needed %d store.Finish commands, want at most 16", got)
		}
	})
}

func TestDelayedOutcomesAreCommittedWhenLeadershipEnds(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		stop := r.dispatchInBackground()
		numbers := r.acceptSteadily()
		stop()
		r.wantSent(numbers...)
	})
}

func TestAwaitedOutcomeIsNotDelayed(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		defer r.dispatchInBackground()()
		r.acceptSteadily()
		s := r.submission("main", "知x", 0)
		s.Message.AnswerBy = r.node.Now().Add(time.Second).UnixMilli()
		for range 2 {
			numbers := r.commit([]store.Submission{s})
			pass(0)
			r.wantSent(numbers...)
		}
	})
}

func TestBacklogIsNotDelayed(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		defer r.dispatchInBackground()()
		r.acceptSteadily()
		// The route has one worker, so the 20 API calls run one after another.
		numbers := r.accept("one", "知x", 20)
		pass(3 * groupInterval)
		r.wantSent(numbers...)
	})
}

func TestMessagesThatArriveDuringEachBeginAreDelayedBriefly(t *testing.T) {
	checkPausesBetweenBegins(t, false, groupInterval)
}

func TestWaitingResponsesShortenThePauseBetweenBegins(t *testing.T) {
	checkPausesBetweenBegins(t, true, urgentInterval)
}

func checkPausesBetweenBegins(t *testing.T, responseWaits bool, want time.Duration) {
	inRig(t, func(t *testing.T, r *rig) {
		var begun []time.Time
		s := r.submission("main", "知x", 0)
		if responseWaits {
			s.Message.AnswerBy = r.node.Now().Add(time.Minute).UnixMilli()
		}
		r.commit([]store.Submission{s})
		r.cluster.Decide(func(cmd store.Command) statetest.Fate {
			if _, ok := cmd.(*store.Begin); ok && len(begun) < 3*groupBurst {
				begun = append(begun, time.Now())
				r.acceptTo("main", "知x", len(begun))
				time.Sleep(time.Millisecond) // simulates the duration of the commit
			}
			return statetest.Applied
		})
		stop := r.dispatchInBackground()
		pass(3 * time.Second)
		stop()
		var pauses []time.Duration
		for i := 1; i < len(begun); i++ {
			pauses = append(pauses, begun[i].Sub(begun[i-1])-time.Millisecond)
		}
		if len(begun) != 3*groupBurst || pauses[0] != 0 || slices.Max(pauses) != want {
			t.Errorf("the pauses between store.Begin commands were %v, want 0 at first and then up to %v", pauses, want)
		}
	})
}

func TestDrainedRoundYieldsToAStream(t *testing.T) {
	const gap = 400 * time.Millisecond
	code := func(dueIn time.Duration) func(*rig) {
		return func(r *rig) {
			s := r.submission("main", "知x", 1)
			s.Message.Urgent = true
			s.Message.SendAt = r.node.Now().Add(dueIn).UnixMilli()
			r.commit([]store.Submission{s})
		}
	}
	notification := func(r *rig) { r.acceptTo("main", "知x", 1) }
	nextCommit := func(r *rig) { time.AfterFunc(gap, func() { notification(r) }) }
	for _, tt := range []struct {
		name   string
		lasts  time.Duration // the stream
		before func(*rig)
		want   time.Duration
	}{
		{"no stream", 0, notification, 0},
		{"a commit shows new messages", time.Hour, nextCommit, gap},
		{"a message arrived during the Begin command", time.Hour, notification, 2 * gap},
		{"the stream ends", groupInterval * 3 / 2, notification, 2 * groupInterval},
		{"a code is due", time.Hour, code(0), 2 * gap},
		{"a code becomes due", time.Hour, code(groupInterval * 5 / 2), 2 * gap},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			queued, stop := r.node.Store.Watch(store.WatchSend)
			defer stop()
			r.queued = queued
			began := time.Now()
			r.streamGap = func() time.Duration {
				if time.Since(began) < tt.lasts {
					return gap
				}
				return 0
			}
			tt.before(r)
			r.awaitMoreMessages(t.Context())
			if got := time.Since(began); got != tt.want {
				t.Errorf("the dispatcher waited %v, want %v", got, tt.want)
			}
			pass(0)
		})
	}
}

func TestOutcomeIsUrgentIfNoQueryCanRecoverIt(t *testing.T) {
	for kind, want := range map[string]bool{
		configs.KindDysmsapi: false, configs.RouteDryRun: false,
		configs.KindSMPP: true, configs.KindTencent: true, configs.KindAliyunIntl: true,
	} {
		e := endedCall{call: &call{route: &policy.Route{Route: configs.Route{Kind: kind}}}}
		if e.outcome.Kind = store.OutcomeAccepted; e.urgent() != want {
			t.Errorf("kind %s: urgent = %v, want %v", kind, e.urgent(), want)
		}
		if e.outcome.Kind = store.OutcomeRetry; !e.urgent() {
			t.Errorf("kind %s: a failed call is not urgent", kind)
		}
	}
}

func TestRoundHasDrainedABacklog(t *testing.T) {
	for _, tt := range []struct {
		name    string
		backlog backlog
		want    bool
	}{
		{"all of it was read and planned", backlog{reads: 1}, true},
		{"a part is unread", backlog{reads: 1, sources: []source{{}}}, false},
		{"messages wait for a route", backlog{reads: 1, waiting: map[group]store.DueCursor{{}: {}}}, false},
		{"none of it was read", backlog{}, false},
	} {
		plan := roundPlan{calls: []*call{{}}}
		plan.lanes[0].backlogs = []*backlog{&tt.backlog}
		if got := plan.drained(); got != tt.want {
			t.Errorf("%s: drained = %t, want %t", tt.name, got, tt.want)
		}
	}
}

// Phone 1 has had its SMS for today. One more message to it is postponed, and a further one ends.
func TestOnlyASuccessfulRoundWaitsForMoreMessages(t *testing.T) {
	for _, tt := range []struct {
		name      string
		phones    []int
		commits   int // commands that are committed before the node stops leading
		wantPause time.Duration
		wantErr   error
	}{
		{"a call starts", []int{2}, 1, groupInterval, nil},
		{"the only message is postponed", []int{1}, 1, 0, nil},
		{"the Begin command fails", []int{2}, 0, 0, store.ErrNotProposed},
		{"a call starts, but the Close command fails", []int{2, 1, 1}, 1, 0, store.ErrNotProposed},
	} {
		inRigWith(t, tt.name, dailyPolicy, func(t *testing.T, r *rig) {
			r.useUpToday()
			r.current.Load().Templates["SMS_2"].Class = configs.ClassOTP // So one round takes all messages of a phone.
			for _, phone := range tt.phones {
				r.acceptTo("main", "知hello", phone)
			}
			r.cluster.ForgetProposals()
			r.cluster.Decide(func(store.Command) statetest.Fate {
				if len(r.cluster.Proposals()) > tt.commits {
					return statetest.Refused
				}
				return statetest.Applied
			})
			for range groupBurst {
				r.beginRate.take(groupInterval)
			}
			began := time.Now()
			_, err := r.round(t.Context())
			if pause := time.Since(began); pause != tt.wantPause || !errors.Is(err, tt.wantErr) {
				t.Errorf("round = %v after %v, want %v after %v", err, pause, tt.wantErr, tt.wantPause)
			}
			r.calls.Wait()
		})
	}
}
