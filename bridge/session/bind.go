package session

import (
	"context"
	"errors"
	"fmt"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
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
	if err := acct.Access.Check(peer); err != nil {
		if !trusted && r.lockout.addressLocked(from.network) {
			return acct, policy.RefusedAddressLocked
		}
		return acct, err
	}
	a := attempt{hash: acct.PasswordHash, password: req.Password, trusted: trusted}
	a.allowed = func() error { return r.lockout.check(from, trusted) }
	err := r.checkPassword(ctx, from, a)
	if errors.Is(err, policy.RefusedPairLocked) || errors.Is(err, policy.RefusedAddressLocked) {
		err = r.checkInTurn(ctx, from, a, err)
	}
	return acct, err
}

// checkPassword verifies a password if the attempt is allowed, and counts the result. A repeated wrong password is no
// guess: it is refused at once and is not counted.
func (r *Registry) checkPassword(ctx context.Context, from source, a attempt) error {
	if right, ok := r.passwords.recall(a.hash, r.passwords.digest(a.hash, a.password)); ok && !right {
		return policy.RefusedPassword
	}
	if err := a.allowed(); err != nil {
		return err
	}
	fresh, err := r.passwords.verify(ctx, a)
	switch {
	case err == nil:
		r.lockout.succeeded(from)
	case fresh:
		r.lockout.failed(from, a.trusted)
	}
	return err
}

// checkInTurn verifies a password from a locked source when its turn comes. If no turn is free, it accepts only a
// remembered password from a trusted address, and returns locked for all others. Right passwords wait as long as wrong
// ones, because a quick answer would let a guesser test passwords without waiting.
func (r *Registry) checkInTurn(ctx context.Context, from source, a attempt, locked error) error {
	wait, ok := r.lockout.takeTurn(from)
	if wait > 0 && !state.Sleep(ctx, wait) {
		return locked
	}
	a.trusted = a.trusted || r.lockout.trusts(from)
	if !ok && !(a.trusted && r.passwords.known(a.hash, a.password)) {
		return locked
	}
	a.allowed = func() error {
		if err := r.lockout.check(from, a.trusted); errors.Is(err, policy.RefusedAccountLocked) {
			return err
		}
		return nil
	}
	return r.checkPassword(ctx, from, a)
}

// add records the bind of s and adds s to the sessions of this node.
func (r *Registry) add(ctx context.Context, acct *policy.Account, s *smpp.Session, client Client) error {
	sess := &Session{Session: s, Account: acct.SystemID, Client: client, bindLock: make(chan struct{}, 1), released: make(chan struct{})}
	r.fitVersion(acct, sess)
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

// fitVersion decides whether s is served within the limits of SMPP 3.3. The decision holds until the session ends.
func (r *Registry) fitVersion(acct *policy.Account, s *Session) {
	if s.InterfaceVersion() >= 0x34 || acct.LaxVersion {
		return
	}
	if r.node.Upgrading() {
		r.node.Log.Info("client may need lax_version after the upgrade", "system_id", acct.SystemID, "version", fmt.Sprintf("%#02x", s.InterfaceVersion()))
		return
	}
	s.EnforceVersion()
	s.ShortIDs = true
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
