package session

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"smppbridge/bridge/internal/streak"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
)

// This file tells the refused logins of an account's own client from those of strangers. Only the
// alerts use the difference: it grants no access, and changes no answer.

const (
	maxUnverified = 64
	verifyEvery   = 5 * time.Second // bounds the argon2id work that barred addresses can cause
)

// An unverifiedLogin was refused before its password was checked.
type unverifiedLogin struct {
	account string
	attempt attempt
	at      time.Time
}

func (r *Registry) countLogin(acct *policy.Account, from netip.Prefix) {
	r.streaks.Accepted(acct.SystemID, streak.Login)
	r.addresses.add(source{account: acct.SystemID, network: from})
}

// countRefusedLogin counts a refusal for an account, which may be nil. The attempt needs only its
// password, or the function "proves".
func (r *Registry) countRefusedLogin(acct *policy.Account, peer *policy.Peer, a attempt, err error) {
	if _, refused := errors.AsType[*policy.Refusal](err); refused && acct != nil {
		locked := errors.Is(err, policy.RefusedPairLocked) || errors.Is(err, policy.RefusedAddressLocked) || errors.Is(err, policy.RefusedAccountLocked)
		r.countRefusal(acct, peer, a, locked || acct.Access.Check(peer) != nil)
	}
}

func (r *Registry) countUnchecked(account, password string, from netip.Addr) {
	if acct := r.policy.Load().Accounts[account]; acct != nil {
		r.countRefusal(acct, policy.NewHTTPPeer(from, false), attempt{password: password}, true)
	}
}

// countRefusal counts a refused login. A barred one would also be refused with the right password.
func (r *Registry) countRefusal(acct *policy.Account, peer *policy.Peer, a attempt, barred bool) {
	name, now := acct.SystemID, r.node.Now()
	// After an error, the previous pauses stay in effect.
	if pauses, _ := r.policy.LoadPauses(); pauses.Has(policy.PauseAccount, name) {
		return
	}
	r.streaks.Refused(name, streak.AnyLogin, now)
	if len(r.node.Store.Binds(name)) > 0 {
		return
	}
	a.hash, a.oldHash = acct.PasswordHash, acct.OldPasswordHash
	right, _ := r.passwords.cached(a)
	knownAddress := r.lockout.trusts(source{account: name, network: peer.Network()}) ||
		slices.Contains(r.addresses.stored(name), peer.Network().String())
	switch {
	case knownAddress || right && !barred:
		r.streaks.Refused(name, streak.Login, now)
	case barred && !r.policy.Load().Doc.StrictLockout:
		// The metrics show the verdict, so even a cached password waits for its turn.
		if a.proves != nil {
			a.proves = func() bool { return right } // The connection may be gone by then.
		}
		select {
		case r.unverified <- unverifiedLogin{name, a, now}:
		default:
		}
	}
}

// verifyRefused counts the unverified logins that had the right password, until ctx ends.
func (r *Registry) verifyRefused(ctx context.Context) error {
	// A shared cache would let a guesser avoid the lockouts, which ignore a cached wrong password.
	verifier := newPasswords(1)
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case login := <-r.unverified:
			login.attempt.allowed = ctx.Err
			fresh, err := verifier.verify(ctx, login.attempt)
			if err == nil {
				r.streaks.Refused(login.account, streak.Login, login.at)
			} else if fresh {
				state.Sleep(ctx, verifyEvery)
			}
		}
	}
}
