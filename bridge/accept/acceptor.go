package accept

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/session"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
)

// Options are the parts that an Acceptor is made of.
type Options struct {
	Node     *state.Node
	Policy   *policy.Current
	Sessions *session.Registry
	// StatusOf returns the command_status for the err of a receipt. It is for accounts whose submits wait for the API's
	// answer (ack: submitted). If it is nil or returns ESME_ROK, the status is ESME_RSUBMITFAIL.
	StatusOf func(err string) smpp.Status
	// QueueOctets bounds the memory of submits that are not answered yet; 0 = 64 MiB. While it is full, sessions that
	// submit more are not read.
	QueueOctets int64
	Registerer  prometheus.Registerer // nil = none
}

// An Acceptor answers submit_sm, data_sm and submit_multi. It asks the policy, commits accepted messages, and
// responds.
type Acceptor struct {
	node     *state.Node
	policy   *policy.Current
	sessions *session.Registry
	statusOf func(err string) smpp.Status
	metrics  *acceptMetrics
	batcher  *batcher
	acks     *acks

	unreported unreported
}

// NewAcceptor makes an Acceptor. Sessions may submit once its Run is going.
func NewAcceptor(o Options) *Acceptor {
	a := &Acceptor{node: o.Node, policy: o.Policy, sessions: o.Sessions, statusOf: o.StatusOf, metrics: newAcceptMetrics(o.Registerer)}
	a.batcher = newBatcher(a, o.QueueOctets, o.Registerer)
	a.acks = newAcks(a, o.Registerer)
	return a
}

// Run commits and answers submits until ctx ends. It returns when no commit is under way.
func (a *Acceptor) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return a.batcher.run(ctx) })
	g.Go(func() error { return a.acks.run(ctx) })
	return g.Wait()
}

// UsePolicy is called with each policy that has come into force. It starts the policy's counters.
func (a *Acceptor) UsePolicy(p *policy.Policy) { a.metrics.start(p) }

// SubmitSM takes a submit_sm or data_sm. It is called by the goroutine that reads the session, and blocks it while
// the queue is full. The response follows later.
func (a *Acceptor) SubmitSM(s *smpp.Session, r smpp.Request, m *smpp.SubmitSM) {
	sess, ok := a.sessions.Find(s.ID())
	if !ok { // a bound session is registered until Closed
		s.Close(session.ErrStopping)
		return
	}
	a.take(&submission{session: sess, request: r, pdu: *m, at: a.node.Now()})
}

// take passes a submission to the batcher if the policy allows it, and refuses it otherwise.
func (a *Acceptor) take(sub *submission) {
	if a.decideSubmission(sub) {
		a.batcher.add(sub)
	} else if parts := a.refusedParts(sub); parts != nil { // through the queue, which keeps the order of the session's parts
		a.batcher.add(&submission{session: sub.session, at: sub.at, refused: parts})
	}
}

// decideSubmission fills a submission by the policy in force. If the policy refuses it, decideSubmission answers
// it and returns false.
func (a *Acceptor) decideSubmission(sub *submission) bool {
	acct := a.policy.Load().Accounts[sub.session.Account]
	if acct == nil { // removed while bound
		a.refuse(sub, &smpp.StatusError{Status: smpp.StatusSubmitFail, Err: policy.ErrUnknownAccount})
		return false
	}
	sub.account = acct
	if sub.multi != nil {
		return a.decideMulti(sub)
	}
	caps, err := a.policy.MaySubmit(acct, &sub.message, &sub.pdu, sub.at)
	if err != nil {
		a.refuse(sub, err)
		return false
	}
	sub.caps = caps
	sub.message.Shape = acct.ShapeFor(sub.session.ShortIDs)
	a.setPartsTimeout(&sub.message, acct)
	return true
}

// refuse answers a submission with an error. The message is not in the store, or it ended there without an SMS
// (ack.go).
func (a *Acceptor) refuse(sub *submission, err error) {
	status := smpp.StatusOf(err, smpp.StatusSysErr)
	sub.session.DropMark(sub.message.Origin.Mark)
	a.metrics.refused(sub.session.Account, status)
	a.policy.ReportRefusedText(sub.session.Account, err)
	a.node.Log.Debug("submit refused", "system_id", sub.session.Account, "status", status.String(), "err", err)
	sub.session.Respond(sub.request, status, "", 0)
}

// awaitNewerPolicy waits until this node's store has a newer policy than the one by which s was decided. The
// leader may have had it earlier. Meanwhile no later submission is answered; most of them were decided by the old
// policy, too.
func (a *Acceptor) awaitNewerPolicy(s *submission) {
	ctx, cancel := context.WithTimeout(context.Background(), state.AcceptTimeout-a.node.Now().Sub(s.at))
	defer cancel()
	for a.node.Store.Policy().Version <= s.account.Version {
		if err := a.node.CatchUp(ctx); err == nil || !state.Sleep(ctx, state.MaxProposePause) {
			return
		}
	}
}

// decideAgain decides a submission again because the policy changed between its decision and its commit. It does
// not wait for room in the queue, because its own group must be answered before room is freed.
func (a *Acceptor) decideAgain(s *submission) {
	a.awaitNewerPolicy(s)
	if err := a.policy.Reload(); err != nil || a.policy.Load().Version == s.account.Version {
		a.node.Log.Debug("policy of the state not in force here", "version", s.account.Version, "err", err) // for each submission; the reason is logged once elsewhere
		a.refuseUncommitted(s, smpp.StatusSysErr, err)
		return
	}
	s.session.DropMark(s.message.Origin.Mark) // it gets another
	if a.decideSubmission(s) {
		s.countOctets()
		a.batcher.queue.addAgain(s)
		state.Signal(a.batcher.wake)
	} else {
		a.unreported.add(a.refusedParts(s), s.at)
	}
}

// Congestion returns how busy accepting is, in percent: 0 when idle, up to 75 with two groups in flight and
// another one waiting, more as the queue fills up, and 100 when sessions wait to be read. It is sent as
// congestion_state (SMPP 5.0, 4.8.4.18).
func (a *Acceptor) Congestion() int {
	q := a.batcher
	flowing := 25*len(q.slots) + int(min(25, 25*q.queue.length.Load()/maxGroup))
	return max(flowing, q.queue.percentFull())
}
