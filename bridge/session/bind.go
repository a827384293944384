package session

import (
	"context"
	"errors"
	"fmt"

	"smppbridge/bridge/policy"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Bind decides a bind request. If the ESME may bind, the bind is committed to the replicated state before Bind returns,
// and so before the bind_resp is written. It implements smpp.Backend.
func (r *Registry) Bind(ctx context.Context, s *smpp.Session, req *smpp.Bind) (smpp.Options, error) {
	peer := policy.NewPeer(s)
	acct, err := r.authenticate(ctx, peer, req)
	if err == nil {
		err = r.add(ctx, acct, s, Client{peer.Addr, req.SystemType, req.Type == smpp.Transceiver})
	}
	if err != nil {
		k := refusalKind{network: peer.Network(), reason: policy.RefusalReason(err)}
		if acct != nil {
			k.account = acct.SystemID
		}
		r.metrics.refused.WithLabelValues(k.reason).Inc()
		r.refusals.add(ctx, k, err)
		return smpp.Options{}, err
	}
	return r.optionsOf(acct), nil
}

// authenticate makes all checks of a bind request but that of the bind limit. If the account exists, it is returned
// with an error too.
func (r *Registry) authenticate(ctx context.Context, peer *policy.Peer, req *smpp.Bind) (*policy.Account, error) {
	pol := r.policy.Load()
	if pol.Version == 0 {
		return nil, policy.RefusedNoPolicy
	}
	acct := pol.Accounts[req.SystemID]
	if acct == nil {
		if r.lockout.addressLocked(peer.Network()) {
			return nil, policy.RefusedAddressLocked
		}
		r.lockout.unknownAccount(peer.Network())
		return nil, policy.RefusedUnknown
	}
	from := source{account: acct.SystemID, network: peer.Network()}
	trusted := r.lockout.trusts(from) || acct.Access.ListsAddress(peer.Addr)
	if !trusted && r.lockout.addressLocked(from.network) {
		return acct, policy.RefusedAddressLocked
	}
	if err := acct.Access.Check(peer); err != nil {
		return acct, err
	}
	return acct, r.checkPassword(ctx, acct, req.Password, from, trusted)
}

// checkPassword verifies a password unless its source is locked out. trusted says that the account trusts the address.
func (r *Registry) checkPassword(ctx context.Context, acct *policy.Account, password string, from source, trusted bool) error {
	allowed := func() error { return r.lockout.check(from, trusted) }
	if !trusted || !r.passwords.known(acct.PasswordHash, password) {
		if err := allowed(); err != nil {
			return err
		}
	}
	fresh, err := r.passwords.verify(ctx, attempt{hash: acct.PasswordHash, password: password, trusted: trusted, allowed: allowed})
	switch {
	case err == nil:
		r.lockout.succeeded(from)
	case errors.Is(err, policy.RefusedPassword):
		r.lockout.failed(from, trusted, fresh)
	}
	return err
}

// add records the bind of s and adds s to the sessions of this node.
func (r *Registry) add(ctx context.Context, acct *policy.Account, s *smpp.Session, client Client) error {
	sess := &Session{Session: s, Account: acct.SystemID, Client: client, bindLock: make(chan struct{}, 1), released: make(chan struct{})}
	sess.boundAt = r.node.Clock().UnixMilli()
	if err := r.records.open(ctx, sess, r.bindOpen(acct, sess)); err != nil {
		return fmt.Errorf("open bind: %w", err)
	}
	r.sessions.Store(s.ID(), sess)
	if s.CanReceive() {
		r.receivers.Join(sess)
	}
	r.recheck(sess) // a new policy may have come into force since authenticate
	return nil
}

// bindOpen returns the command that records the bind of s, within the limit of its account.
func (r *Registry) bindOpen(acct *policy.Account, s *Session) *store.BindOpen {
	return &store.BindOpen{
		Bind: store.Bind{
			Node: r.node.ID, Incarnation: r.node.Incarnation.Load(), Session: s.ID(),
			Account: acct.SystemID, Receives: s.receives(), Since: s.boundAt,
		},
		Limit: uint32(acct.Binds),
	}
}

// optionsOf returns the options of an account's sessions: the node's, with those that the account sets itself.
func (r *Registry) optionsOf(acct *policy.Account) smpp.Options {
	o, s := r.options, acct.Session
	o.Window, o.DeliverWindow, o.ErrorBody = s.Window, s.DeliverWindow, errorBodies[acct.ErrorBody]
	if s.EnquireLink != 0 {
		o.EnquireLink = s.EnquireLink.Std()
	}
	if s.ResponseTimeout != 0 {
		o.ResponseTimeout = s.ResponseTimeout.Std()
	}
	return o
}

// errorBodies maps the policy's error_body to the body of error responses.
var errorBodies = map[string]smpp.ErrorBody{
	"usual": smpp.ErrorBodyUsual, "none": smpp.ErrorBodyNone, "empty": smpp.ErrorBodyEmpty,
}
