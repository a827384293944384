package outcome

import (
	"context"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// The bridge recognises its calls in the provider's list by their OutIds. No document promises
// that every row has one. So a missing OutId must never look like a call that was not executed:
//
//   - If the call's BizId is known, the provider is asked again with that id.
//   - Otherwise, a row whose template and time fit the call may be the call. The message is then
//     not sent again (see facts.mayBeListed).
//   - A row that is clearly older than the message's first call is another program's SMS, if its
//     values or the other rows confirm that.

// olderThanCall is the margin by which a row must precede a call. It covers the differences between
// the clocks of the provider's servers.
const olderThanCall = 30 * time.Second

// findAttempt asks the Sender about the SMS of an attempt to one phone. The result's WithoutOutID
// is set only if such a row fits the attempt.
func (o *Outcomes) findAttempt(ctx context.Context, pol *policy.Policy, a *store.Attempt, phone string) (provider.Found, error) {
	found, err := o.sender.Find(ctx, a.Route, a.OutID, phone, o.callTime(a))
	if err != nil || !found.MayBeListed() {
		return found, err
	}
	among, err := o.findAmong(ctx, pol, a, phone, found.WithoutOutID)
	among.ListsOutIDs = found.ListsOutIDs
	return among, err
}

// findAmong looks for an attempt that none of the given rows names.
func (o *Outcomes) findAmong(ctx context.Context, pol *policy.Policy, a *store.Attempt, phone string, rows []provider.SentSMS) (provider.Found, error) {
	if !slices.ContainsFunc(rows, func(s provider.SentSMS) bool { return mayBeCall(pol, &s, a.Template) }) {
		return provider.Found{}, nil
	}
	if a.BizID != "" && o.byBizID != nil {
		o.queries.spend(a.Route, queryQPS(pol, a.Route))
		if found, err := o.byBizID.FindBizID(ctx, a.Route, a.BizID, phone, o.callTime(a)); err != nil || found.Known {
			return found, err
		}
	}
	return provider.Found{WithoutOutID: rows}, nil
}

// askUncertain queries the provider about an uncertain message. The answer keeps its rows without an
// OutId only if one of them may stem from a call of this message.
func (o *Outcomes) askUncertain(ctx context.Context, pol *policy.Policy, q *query, a *store.Attempt) {
	q.found, q.err = o.ask(ctx, pol, a, &q.Message)
	if !q.found.MayBeListed() {
		return
	}
	firstCall := a.Begun
	if q.Status.Tries > 1 { // The time of the first call is not stored.
		firstCall = q.Status.AcceptedAt
	}
	callAge, known := o.stamps.maxAge(firstCall)
	m := asSent(pol, a.Route, q.Message)
	mayBeOurs := func(s provider.SentSMS) bool {
		isOlder := known && s.MinAge > callAge+olderThanCall
		// A gateway with the node's wrong clock makes our own row seem older.
		isConfirmed := q.found.ListsOutIDs || showsOtherValues(&s, &m)
		return mayBeCall(pol, &s, a.Template) && !(isOlder && isConfirmed)
	}
	if !slices.ContainsFunc(q.found.WithoutOutID, mayBeOurs) {
		q.found.WithoutOutID = nil
	}
}

// showsOtherValues reports whether a row's text lacks a value of m. An empty or masked text shows nothing.
func showsOtherValues(s *provider.SentSMS, m *store.Message) bool {
	return s.Content != "" && !strings.Contains(s.Content, "**") && !hasValues(s.Content, m)
}

// mayBeCall reports whether a row lacks an OutId, and can stem from a call with the given
// template. An unknown template fits every other.
func mayBeCall(pol *policy.Policy, s *provider.SentSMS, template string) bool {
	return s.OutID == "" && (s.Template == "" || template == "" || sameTemplate(pol, s.Template, template))
}
