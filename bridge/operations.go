package bridge

import (
	"context"
	"errors"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/session"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
)

// These constants limit operations, which are query_sm, cancel_sm and replace_sm requests. When
// an account reaches a limit, the node stops reading from that account's sessions until an
// operation ends. Other accounts are not affected.
//
// Each operation waits for a round trip to the cluster's leader, and many queued operations can
// share one round trip. So when the leader is slow, a longer queue gives a higher throughput.
const (
	operationWorkers  = 128
	operationsRunning = operationWorkers / 2 // maximum running operations per account; leaves workers for other accounts
	operationsQueued  = 768                  // maximum unanswered operations per account
	operationsLarge   = 16                   // maximum unanswered large operations per account
	largeOperation    = 1 << 10              // an operation is large if its text exceeds this number of bytes
)

// These errors give the reason for refusing an operation.
var (
	errNoSuchMessage = errors.New("the account has no such message")
	errUnderWay      = errors.New("message no longer waits to be sent")
	errNotReplaced   = errors.New("parts of long messages and messages to several destinations cannot be replaced")
)

// The operations type handles query_sm, cancel_sm and replace_sm. These requests read from disk
// and wait for Raft commits, so they must not run on the goroutine that reads a session's PDUs.
type operations struct {
	state   *state.Node
	policy  *policy.Current
	workers *workers
	scans   *workers      // a single worker for cancel_sm without message_id, which scans the account's waiting messages
	ended   chan struct{} // closed when the node stops
}

func newOperations(node *state.Node, current *policy.Current) *operations {
	ended := make(chan struct{})
	return &operations{
		state:   node,
		policy:  current,
		workers: newWorkers(node, operationWorkers, operationsRunning, ended),
		scans:   newWorkers(node, 1, 1, ended),
		ended:   ended,
	}
}

// run blocks until ctx ends, and then makes the workers refuse new operations. No operation is
// pending at that point, because the caller drains the sessions before it cancels ctx.
func (o *operations) run(ctx context.Context) error {
	defer close(o.ended)
	<-ctx.Done()
	return ctx.Err()
}

// An operation is one request from an ESME. It runs after this node's store has caught up with
// the leader, because another node may have accepted or changed the message.
type operation struct {
	request smpp.Request
	changes string                                  // message_id of the message that the operation changes, if any
	size    int                                     // length of the request's text, in bytes
	run     func(context.Context) (smpp.PDU, error) // returns the response body, or nil for an empty body
}

// The do method passes op to a worker, which runs op and sends the response. If this node's
// store cannot catch up with the leader, the response is ESME_RSYSERR.
func (o *operations) do(w *workers, s *session.Session, op operation) {
	j := &job{account: s.Account, changes: op.changes, large: op.size > largeOperation}
	j.run = func(ctx context.Context, syncErr error) {
		var pdu smpp.PDU
		err := syncErr
		if err == nil {
			pdu, err = op.run(ctx)
		}
		r := op.request
		switch {
		case err != nil:
			o.state.Log.DebugContext(ctx, "operation refused", "system_id", s.Account, "command", r.Command.String(), "err", err)
			s.Respond(r, smpp.StatusOf(err, smpp.StatusSysErr), "", 0)
		case pdu != nil:
			s.RespondPDU(r, smpp.StatusOK, pdu, 0)
		default:
			s.Respond(r, smpp.StatusOK, "", 0)
		}
	}
	if !w.add(j) {
		s.Close(session.ErrStopping)
	}
}

// Handle handles all requests except submit_sm and data_sm. It implements smpp.Backend.
func (b *Bridge) Handle(s *smpp.Session, r smpp.Request, p smpp.PDU) {
	sess, ok := b.sessions.Find(s.ID())
	if !ok { // This should not happen, because a bound session stays registered until Closed is called.
		s.Close(session.ErrStopping)
		return
	}
	o := b.operations
	switch p := p.(type) {
	case *smpp.SubmitMulti:
		b.acceptor.SubmitMulti(sess, r, p)
	case *smpp.QuerySM:
		detach(&p.MessageID, &p.SourceAddr)
		o.do(o.workers, sess, operation{request: r,
			run: func(context.Context) (smpp.PDU, error) { return o.querySM(sess.Account, p) }})
	case *smpp.CancelSM:
		detach(&p.ServiceType, &p.MessageID, &p.SourceAddr, &p.DestinationAddr)
		w := o.workers
		if p.MessageID == "" {
			w = o.scans
		}
		o.do(w, sess, operation{request: r, changes: p.MessageID,
			run: func(ctx context.Context) (smpp.PDU, error) { return nil, o.cancelSM(ctx, sess.Account, p) }})
	case *smpp.ReplaceSM:
		detach(&p.MessageID, &p.SourceAddr, &p.ScheduleDeliveryTime, &p.ValidityPeriod, &p.ShortMessage, (*string)(&p.TLVs))
		o.do(o.workers, sess, operation{request: r, changes: p.MessageID, size: len(p.ShortMessage) + len(p.TLVs),
			run: func(ctx context.Context) (smpp.PDU, error) { return nil, o.replaceSM(ctx, sess.Account, p) }})
	default:
		s.Respond(r, smpp.StatusInvCmdID, "", 0)
	}
}

// detach replaces each string with a copy. The strings of a decoded PDU share its memory, so
// without the copies the whole PDU would stay allocated.
func detach(fields ...*string) {
	for _, f := range fields {
		*f = strings.Clone(*f)
	}
}
