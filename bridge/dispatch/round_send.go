package dispatch

import (
	"context"
	"log/slog"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// send calls the SMS API and passes the outcome to the recorder, which commits it. If the node
// crashes in between, the store has a record of the API call without an outcome. See
// leadership.begin.
func (l *leadership) send(ctx context.Context, c *call, a store.BegunAttempt, before time.Time) {
	defer l.calls.Done()
	request := c.request(a.OutID, before)
	if c.parts > 1 {
		request.PartThrottled = func() { l.routes.notePartThrottled(c) }
		request.Resume = func() (isWanted func() bool, done func()) {
			return func() bool { return l.isWanted(ctx, &c.members[0]) }, l.routes.noteResumed(c)
		}
	}
	answer := l.sender.Send(ctx, request)
	// A gateway's 429 is no outage while other calls pass. An open circuit would stop those too,
	// which helps only if they have a backup route.
	if answer.Outage && answer.Throttled && l.routes.isOnlyWorkingRoute(c) {
		answer.Outage = false
	}
	l.judge(c, a.ID, &answer)
	now := l.node.Now()
	d := l.decide(c, &answer, now)
	switch d.Kind {
	case store.OutcomeAccepted:
		l.metrics.countSegments(c)
		for i := range c.members {
			p := &c.members[i]
			l.current.ReportSent(p.routes.Account, p.template, &p.Message)
		}
	case store.OutcomeRejected, store.OutcomeRetry:
		c.refund()
	case store.OutcomeUncertain:
		if d.splits && answer.Kind != store.OutcomeUncertain {
			l.refunds.add(c, a.ID)
		}
	}
	l.logAnswer(ctx, c, a.ID, &answer, d.Kind)
	l.learnAboutRoute(ctx, c, a.ID, answer, &d)
	o := l.schedule(c, a.ID, &d, now)
	l.metrics.answered(c, a.ID, &d.Answer, l.node.Steady())
	l.metrics.outcome(c.route.Name, d.Kind, len(c.members))
	l.metrics.happened(c.route.Name, outcomeName(d.Kind), now)
	l.recorder.outcomes <- endedCall{outcome: o, call: c}
	l.routes.release(c)
}

// learnAboutRoute updates the route's health from the provider's own answer. For example, a rejection
// shows that the route works, even if its messages are retried. An answer that we doubt shows nothing.
func (l *leadership) learnAboutRoute(ctx context.Context, c *call, id store.AttemptID, a provider.Answer, d *decision) {
	if d.Kind == store.OutcomeUncertain {
		a.Kind = d.Kind
	}
	l.watchConnection(ctx, c, &a)
	l.routes.learn(c, &a)
	l.routes.noteUnanswered(c, id, &a)
	if p := &c.members[0]; a.Account && !p.refused {
		why := outcome.AccountRefusal{Route: c.route.Name, Code: a.Code, Abroad: p.abroad()}
		l.recorder.results.NoteAccountRefusal(why, id, len(c.members))
	}
}

// logAnswer logs an API call that the provider did not accept, with the outcome that was decided.
func (l *leadership) logAnswer(ctx context.Context, c *call, id store.AttemptID, a *provider.Answer, decided store.OutcomeKind) {
	if decided == store.OutcomeAccepted {
		return
	}
	level := slog.LevelInfo
	// Log retries at level Debug, so that an outage does not flood the log. No metric has an unknown
	// code, so each message logs it once.
	newUnknownCode := a.Code == "other" && a.Said != "" && !c.repeats(a)
	asksForRetry := a.Kind == store.OutcomeRetry && decided != store.OutcomeUncertain
	if asksForRetry && !newUnknownCode {
		level = slog.LevelDebug
	}
	l.node.Log.Log(ctx, level, "call not accepted", "message_id", c.members[0].Number.String(), "messages", len(c.members),
		"attempt", uint64(id), "route", c.route.Name, "code", a.Code, "outcome", outcomeName(decided), "err", a.Cause)
}
