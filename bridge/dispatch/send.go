package dispatch

import (
	"context"
	"log/slog"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// firstQuery is how long to wait before asking the provider about a call whose outcome is
// unknown.
const firstQuery = 5 * time.Second

// send calls the SMS API and passes the outcome to the recorder, which commits it. After a
// crash during the call, the store has a record of the call but no outcome; see
// leadership.begin.
func (l *leadership) send(ctx context.Context, c *call, a store.BegunAttempt, before time.Time) {
	defer l.calls.Done()
	answer := l.sender.Send(ctx, c.request(a.OutID, before))
	alone := len(c.members) > 1 && !answer.Whole && answer.Kind != store.OutcomeAccepted && !c.opensImmediately(&answer)
	if alone {
		// A call with several recipients has failed. The error may concern only one of them,
		// and the others may have received their SMS. So treat the outcome as unknown. Each
		// message is then checked separately, and retried in its own call if it was not sent.
		answer.Kind = store.OutcomeUncertain
	}
	switch answer.Kind {
	case store.OutcomeAccepted:
		l.metrics.countSegments(c)
	case store.OutcomeRejected, store.OutcomeRetry:
		c.refund()
	}
	l.logAnswer(ctx, c, a.ID, &answer)
	l.routes.learn(c, &answer)
	if p := &c.members[0]; answer.Account && !p.refused {
		why := outcome.AccountRefusal{Route: c.route.Name, Code: answer.Code, Abroad: p.abroad()}
		l.recorder.results.NoteAccountRefusal(why, a.ID, len(c.members))
	}
	o := l.outcome(c, a.ID, &answer)
	o.Alone = o.Alone || alone
	l.metrics.outcome(c.route.Name, o.Kind, len(c.members))
	l.recorder.outcomes <- endedCall{outcome: o, call: c}
	l.routes.release(c)
}

// logAnswer logs a call that was not accepted, with the outcome that will be recorded.
func (l *leadership) logAnswer(ctx context.Context, c *call, id store.AttemptID, a *provider.Answer) {
	if a.Kind == store.OutcomeAccepted {
		return
	}
	level := slog.LevelInfo
	if a.Kind == store.OutcomeRetry { // at level Info, the retries during an outage would flood the log
		level = slog.LevelDebug
	}
	recorded := *a
	c.waitOrEnd(&recorded, l.node.Now())
	l.node.Log.Log(ctx, level, "call not accepted", "message_id", c.members[0].Number.String(), "messages", len(c.members),
		"attempt", uint64(id), "route", c.route.Name, "code", a.Code, "outcome", outcomeName(recorded.Kind), "err", a.Cause)
}

// outcome converts an answer to an Outcome, and sets the time of the next retry or query.
func (l *leadership) outcome(c *call, id store.AttemptID, a *provider.Answer) store.Outcome {
	now := l.node.Now()
	c.waitOrEnd(a, now)
	o := a.Outcome(id)
	if a.Kind == store.OutcomeRetry {
		l.routes.planRetry(&o, c, a, now)
		return o
	}
	l.routes.forgetFailures(c)
	switch a.Kind {
	case store.OutcomeAccepted:
		o.DueAt = now.Add(outcome.NextPoll(0)).UnixMilli()
	case store.OutcomeUncertain:
		o.DueAt = now.Add(firstQuery).UnixMilli()
	}
	return o
}
