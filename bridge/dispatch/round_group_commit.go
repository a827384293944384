package dispatch

import (
	"context"
	"slices"
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// The leader commits two store commands around its calls to the provider's API. Begin records
// that the calls start, and Finish records their outcomes. Each command costs four disk syncs,
// regardless of its size. So under a steady load, the leader collects messages for
// groupInterval and puts them into one command.
const (
	groupInterval = 60 * time.Millisecond
	// urgentInterval is a shorter interval for Begin commands. It applies while an ESME's
	// submit_sm_resp waits for an API call.
	urgentInterval = 20 * time.Millisecond
	groupBurst     = 10 // number of undelayed commands after a quiet period
)

// A commandRate is a token bucket that allows one command per interval.
type commandRate struct {
	refilled time.Time // when the bucket is full again
}

// take counts one command and returns how long the command should be delayed. The delay is at most
// one interval.
func (c *commandRate) take(interval time.Duration) time.Duration {
	now := time.Now()
	used := min(max(c.refilled.Sub(now), 0), groupBurst*interval) + interval
	c.refilled = now.Add(used)
	return max(used-groupBurst*interval, 0)
}

// drained reports whether the planned API calls cover all due messages. It returns false if no
// call is planned.
func (plan *roundPlan) drained() bool {
	for i := range plan.lanes {
		for _, q := range plan.lanes[i].backlogs {
			if len(q.sources) > 0 || len(q.waiting) > 0 || q.reads == 0 {
				return false
			}
		}
	}
	return len(plan.calls) > 0
}

// awaitMoreMessages delays the next Begin command if these commands are frequent. It waits
// until another message is accepted, but at most for one interval. During a stream of submits on a
// slow disk, new messages appear only after a gap, so it always waits, for at most two gaps.
//
// The wait ignores messages that arrived during the previous commit. Otherwise a tiny Begin
// command would immediately follow each commit.
func (l *leadership) awaitMoreMessages(ctx context.Context) {
	interval := groupInterval
	if store.ResponsesMayWait(l.node.Store) {
		interval = urgentInterval
	}
	isFrequent := l.beginRate.take(interval) > 0
	if !isFrequent && l.streamGap() == 0 {
		return
	}
	select {
	case <-l.queued:
	default:
	}
	until := time.Now().Add(2 * l.streamGap())
	for wait := interval; wait > 0; wait = min(interval, time.Until(until)) {
		select {
		case <-l.queued:
			return
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		if l.streamGap() == 0 {
			return
		}
	}
}

// nextBatch returns the outcomes for one Finish command, starting with the given outcome. If
// Finish commands are frequent and no outcome is urgent, it waits for more outcomes.
func (r *recorder) nextBatch(first endedCall) []endedCall {
	batch := collect(first, r.outcomes, maxOutcomes)
	delay := r.finishRate.take(groupInterval)
	if delay == 0 || slices.ContainsFunc(batch, endedCall.urgent) {
		return batch
	}
	timeout := time.After(delay)
	for len(batch) < maxOutcomes {
		select {
		case e, ok := <-r.outcomes:
			if !ok {
				return batch
			}
			if batch = append(batch, e); e.urgent() {
				return batch
			}
		case <-timeout:
			return batch
		}
	}
	return batch
}

// urgent reports whether the outcome must be committed immediately. This is true in three
// cases:
//
//   - The call has failed.
//   - A submit_sm_resp waits for the outcome.
//   - The provider is not Dysmsapi (Alibaba Cloud's SMS API). A crash loses uncommitted
//     outcomes, and only Dysmsapi can reliably report them again.
func (e endedCall) urgent() bool {
	for i := range e.call.members {
		if e.call.members[i].Message.AnswerBy != 0 {
			return true
		}
	}
	kind := e.call.route.Kind
	return e.outcome.Kind != store.OutcomeAccepted || kind != configs.KindDysmsapi && kind != configs.RouteDryRun
}
