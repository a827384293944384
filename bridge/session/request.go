package session

import (
	"context"
	"net"
	"time"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/policy"
)

// passwordTimeout limits the wait for a password verification on a busy node.
const passwordTimeout = 8 * time.Second

// A Request holds the credentials of an HTTP request: a password, an HMAC signature, or both.
type Request struct {
	Peer     *policy.Peer
	From     net.Addr // client's address, for the record of a refusal
	SystemID string
	Password string
	// Signature verifies the request's signature. It is nil if the request is not signed.
	Signature func() error
}

// Authenticate checks the credentials of an HTTP request. It uses the same access rules,
// lockouts and password cache as SMPP binds. A refusal is logged and counted in the account's
// statistics.
func (r *Registry) Authenticate(ctx context.Context, req Request) (*policy.Account, error) {
	pol := r.policy.Load()
	acct := pol.Accounts[req.SystemID]
	if err := r.checkRequest(ctx, pol, acct, req); err != nil {
		r.recordRefusal(ctx, refusalKind{operation: refusal.OpHTTP, network: req.Peer.Network()}, acct, req.From, err)
		r.countRefusedRequest(acct, req, err)
		return nil, err
	}
	r.countLogin(acct, req.Peer.Network())
	if req.Password != "" {
		r.notePassword(acct, req.Password)
	}
	return acct, nil
}

func (r *Registry) countRefusedRequest(acct *policy.Account, req Request, err error) {
	onlySigned := req.Signature != nil && req.Password == ""
	if acct != nil && onlySigned && len(accountkey.Valid(r.node.Store, req.SystemID, r.node.Now())) == 0 {
		return // An operator may have disabled the keys.
	}
	r.countRefusedLogin(acct, req.Peer, err)
}

func (r *Registry) checkRequest(ctx context.Context, pol *policy.Policy, acct *policy.Account, req Request) (err error) {
	from := source{account: req.SystemID, network: req.Peer.Network()}
	switch {
	case pol.Version == 0:
		return policy.RefusedNoPolicy
	case acct == nil && r.lockout.addressLocked(from.network):
		return policy.RefusedAddressLocked
	case acct == nil:
		r.lockout.unknownAccount(from.network)
		return policy.RefusedUnknown
	case req.Signature != nil && req.Password == "":
		// Lockouts protect against password guessing. They do not apply here, because the
		// signing key is random and cannot be guessed.
		err = acct.Access.Check(req.Peer)
	default:
		// Too many wrong passwords cause a lockout. During a lockout, a request from an
		// untrusted address is refused immediately. A request from a trusted address waits for
		// a rate-limited password check, as a bind does. So the legitimate client keeps
		// working, but an attacker can guess only slowly.
		trusted := r.lockout.trusts(from) || acct.Access.ListsAddress(req.Peer.Addr)
		// Unlike a bind, a successful HTTP request does not reset the count of wrong passwords.
		// Otherwise a legitimate client would reset the count constantly. An attacker at the
		// same address would then never be locked out.
		a := attempt{password: req.Password, deadline: time.Now().Add(passwordTimeout)}
		err = r.checkAccount(ctx, req.Peer, acct, a, pol.Doc.StrictLockout || !trusted)
	}
	if err != nil || req.Signature == nil {
		return err
	}
	return req.Signature()
}
