package dispatch

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/statetest"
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

func TestOutcomeIsUrgentIfNoQueryCanRecoverIt(t *testing.T) {
	for kind, want := range map[string]bool{configs.KindDysmsapi: false, configs.KindSMPP: true, configs.KindTencent: true, configs.KindAliyunIntl: true} {
		e := endedCall{call: &call{route: &policy.Route{Route: configs.Route{Kind: kind}}}}
		if e.outcome.Kind = store.OutcomeAccepted; e.urgent() != want {
			t.Errorf("kind %s: urgent = %v, want %v", kind, e.urgent(), want)
		}
	}
}
