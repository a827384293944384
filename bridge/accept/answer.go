package accept

import (
	"context"
	"errors"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

// answerGroup responds to a batch of submissions. The parameters res and err are the result of
// the store.Accept command, which stores the batch's messages.
func (q *batcher) answerGroup(group []*submission, res *store.AcceptResult, err error) {
	switch {
	case errors.Is(err, ErrUnsettled):
		// The messages may have been stored. An error response would make the ESMEs submit them
		// again, so the sessions are closed without a response.
		q.acceptor.node.Log.Error("outcome of a commit is unknown, closing the submitting sessions", "err", err)
		for _, s := range group {
			if s.refused != nil {
				q.acceptor.unreported.add(s, s.refused)
				continue
			}
			q.acceptor.metrics.unsettled.Inc()
			s.abandon(err)
		}
		return
	case err != nil:
		q.acceptor.node.Log.Warn("messages refused: commit failed", "err", err)
		status := smpp.StatusSysErr
		if errors.Is(err, store.ErrFull) {
			status = smpp.StatusMsgQFul
		}
		for _, s := range group {
			q.acceptor.refuseUncommitted(s, status, err)
		}
		return
	}
	q.answerCommitted(group, res.Items)
}

// answerCommitted responds to a batch of submissions after their Accept command was committed.
func (q *batcher) answerCommitted(group []*submission, items []store.AcceptItem) {
	now := q.acceptor.node.Now()
	var early []earlyDuplicate
	for _, s := range group {
		n := s.messages()
		switch {
		case s.refused != nil:
		case s.direct != nil:
			s.direct.done <- commit{items: items[:n]}
		case q.acceptor.repeatsUnapplied(items[:n]):
			early = append(early, earlyDuplicate{s, items[:n]})
		default:
			q.answerItems(s, items[:n], now)
		}
		items = items[n:]
	}
	if early != nil {
		q.answerAfterCatchUp(early)
	}
}

// answerItems responds to a submission, given the store's result for each of its messages.
func (q *batcher) answerItems(s *submission, items []store.AcceptItem, now time.Time) {
	if s.multi != nil {
		q.acceptor.answerMulti(s, items, now)
		return
	}
	q.answerOne(s, items[0], now)
}

// answerOne responds to a submit_sm or data_sm, given the store's result for its message.
func (q *batcher) answerOne(s *submission, item store.AcceptItem, now time.Time) {
	switch item.Code {
	case store.AcceptOK, store.AcceptDuplicate:
		if item.Code == store.AcceptDuplicate {
			q.acceptor.metrics.duplicate(s.account.SystemID)
			q.acceptor.keepFirstShape(s, item.Number)
		}
		if s.message.AnswerBy != 0 { // with "ack: submitted", the response waits for the SMS API's answer
			q.acceptor.acks.await(s, item.Number)
			return
		}
		q.acceptor.metrics.accepted(s.account.SystemID, now.Sub(s.at))
		s.accepted(s.message.Shape.Spell(item.Number))
	case store.AcceptOverLimit:
		q.acceptor.refuse(s, q.acceptor.policy.OverLimitError(s.account, s.caps, item.Limit))
	case store.AcceptStalePolicy:
		q.acceptor.decideAgain(s)
	default: // the only remaining code is store.AcceptTokenGone
		s.session.Close(ErrUnsettled)
		state.Signal(q.acceptor.node.Superseded)
	}
}

// keepFirstShape gives a duplicate submission the message_id format (the Shape) of its
// original, message n. The id in the response then matches the id in the receipt. The formats
// can differ if the two were submitted with different SMPP versions. If message n is not in
// this node's store, sub is not changed.
func (a *Acceptor) keepFirstShape(sub *submission, n store.Number) {
	if first, _, err := a.node.Store.Lookup(n); err == nil {
		sub.message.Shape = first.Shape
	}
}

// An earlyDuplicate is a submission that the leader has recognised as a duplicate, before the
// original message has reached this node's store.
type earlyDuplicate struct {
	sub   *submission
	items []store.AcceptItem
}

// duplicateTimeout is the maximum time that an earlyDuplicate waits for its original message.
const duplicateTimeout = 2 * time.Second

// repeatsUnapplied reports whether a submission with these results is an earlyDuplicate. It
// reads the store only if the results contain a duplicate.
func (a *Acceptor) repeatsUnapplied(items []store.AcceptItem) bool {
	var first store.Number
	for _, item := range items {
		if item.Code == store.AcceptOK {
			return false
		}
		if item.Code == store.AcceptDuplicate && first == 0 {
			first = item.Number
		}
	}
	return first != 0 && first > a.node.Store.LastNumber()
}

// answerAfterCatchUp responds to duplicates once their original messages are in this node's
// store. It waits in the background, so other submissions are not delayed.
func (q *batcher) answerAfterCatchUp(early []earlyDuplicate) {
	node := q.acceptor.node
	node.Go(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, duplicateTimeout)
		defer cancel()
		_ = node.CatchUp(ctx) // The error is ignored: the messages are accepted, and get ESME_ROK in any case.
		for _, d := range early {
			q.answerItems(d.sub, d.items, node.Now())
		}
	})
}
