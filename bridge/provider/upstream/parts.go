package upstream

import (
	"context"
	"errors"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/smpp"
	"smppbridge/store"
)

// partsTimeout is the time that a multipart message gets beyond the route's Timeout and the
// intervals between its parts. It must be below the 10 s that the bridge allows for an attempt.
const partsTimeout = 8 * time.Second

// throttledPause is the wait before a throttled later part is submitted again.
const throttledPause = time.Second

// A transfer is the progress of a concatenated message. The handler of a late response holds a copy,
// made when its part was submitted. That handler runs only if the wait for the part was given up, so
// only one goroutine at a time submits parts.
type transfer struct {
	link    *link
	call    provider.Call
	parts   []*smpp.SubmitSM
	current int       // index of the part that was submitted last
	sentAt  time.Time // when it was submitted
	until   time.Time // deadline for the remaining parts

	isWanted func() bool // from Call.Resume, or nil unless the message is resumed
}

// sendParts submits a long message in several parts, at the route's rate. Once the first part is
// accepted, a retry of the message would duplicate that part. A throttled later part is therefore
// repeated alone until the deadline, and any other rejection fails the message permanently.
func (r *route) sendParts(l *link, parts []*smpp.SubmitSM, call *provider.Call) provider.Answer {
	t := transfer{link: l, call: *call, parts: parts, sentAt: time.Now()}
	t.until = t.sentAt.Add(r.Timeout + partsTimeout + time.Duration(len(parts)-1)*smpptext.Interval(r.QPS))
	resp, code := l.exchange(parts[0], request{before: call.Before, within: r.Timeout, late: t.handleLate})
	if code != "" {
		return answers[code]
	}
	return t.sendRest(resp)
}

// sendRest continues the message after resp, the response to the current part.
func (t transfer) sendRest(resp response) provider.Answer {
	for t.continuesAfter(resp) {
		due := t.advance(resp)
		if !due.Before(t.until) {
			return t.unfinishedAnswer(resp)
		}
		t.link.pause(time.Until(due))
		q := request{before: t.until, within: t.link.r.Timeout}
		if !t.isResumed() {
			q.within = min(q.within, time.Until(t.until))
		} else if !t.isWanted() || t.link.isLeaving() {
			return t.unfinishedAnswer(resp)
		}
		// An unbind does not wait for a resumed part. Unless that is the last one, the message is then a fragment.
		lossIsFinal := t.isResumed() && !t.isLast()
		if lossIsFinal {
			q.lost = func() { t.link.queueLate(t.call.OutID, answers[codePartial]) }
		}
		t.sentAt = time.Now()
		q.late = t.handleLate
		var code string
		resp, code = t.link.exchange(t.parts[t.current], q)
		switch {
		case code == codeLost && lossIsFinal:
			return answers[codePartial]
		case code == codeLost, code == codeTimeout:
			return answers[code]
		case code != "":
			return answers[codePartial]
		}
	}
	return t.toAnswer(resp)
}

// continuesAfter reports whether resp leads to another submit_sm: the next part, or a throttled later
// part again.
func (t transfer) continuesAfter(resp response) bool {
	if resp.status == smpp.StatusOK {
		return !t.isLast()
	}
	return t.current > 0 && statuses[resp.status].Throttled
}

// advance selects the part to submit after resp, and returns when it is due.
func (t *transfer) advance(resp response) time.Time {
	if resp.status != smpp.StatusOK {
		if t.call.PartThrottled != nil {
			t.call.PartThrottled()
		}
		return time.Now().Add(throttledPause)
	}
	t.current++
	if t.isResumed() {
		t.renewDeadline()
	}
	return t.sentAt.Add(smpptext.Interval(t.link.r.QPS))
}

// renewDeadline gives a part of a resumed message its own deadline, because no call waits for it.
func (t *transfer) renewDeadline() { t.until = time.Now().Add(t.link.r.Timeout + partsTimeout) }

func (t transfer) isLast() bool { return t.current == len(t.parts)-1 }

func (t transfer) isResumed() bool { return t.isWanted != nil }

// handleLate handles a response to the current part that arrives after the timeout. It runs in the
// reader goroutine.
func (t transfer) handleLate(resp response) {
	l := t.link
	switch {
	case !t.continuesAfter(resp):
		l.lateResponseHandler(t.call.OutID, t.toAnswer)(resp)
	case t.call.Resume == nil:
		l.lateResponseHandler(t.call.OutID, t.unfinishedAnswer)(resp)
	default:
		l.r.c.metrics.late.WithLabelValues(l.r.Name).Inc()
		l.work.Go(func() { t.resume(resp) }) // exits when a part times out or the connection closes, at the latest
	}
}

// resume sends the remaining parts after a late response, and commits the result. It is no call on the
// link, so an unbind does not wait for it: an SMSC may refuse the next bind until then.
func (t transfer) resume(resp response) {
	var done func()
	t.isWanted, done = t.call.Resume()
	t.call.PartThrottled = nil // It must not be called after Send has returned.
	t.renewDeadline()
	a := t.sendRest(resp)
	done()
	t.link.commit(context.Background(), []delivery{{kind: kindLate, outID: t.call.OutID, answer: a}})
}

// toAnswer converts the message's last response to an Answer. After the first part, a temporary
// error becomes permanent, because a retry would send the earlier parts twice.
func (t transfer) toAnswer(resp response) provider.Answer {
	a := t.link.r.toAnswer(resp)
	if t.current == 0 {
		return a
	}
	if a.Kind == store.OutcomeRetry {
		a = rejected(a.Code, a.Err)
	}
	if a.Kind == store.OutcomeRejected {
		a.Stays = true
		a.Cause = errors.New("a part was sent, so the message takes no other route")
	}
	return a
}

// unfinishedAnswer returns the Answer for a message whose next part cannot be submitted.
func (t transfer) unfinishedAnswer(last response) provider.Answer {
	if last.status == smpp.StatusOK {
		return answers[codePartial]
	}
	return t.toAnswer(last)
}

// pause waits for d, or until the connection closes.
func (l *link) pause(d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-l.ended:
	}
}
