package session

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"time"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/observe/streak"
	"smppbridge/bridge/policy"
)

// This file tells the refused logins of an account's own client from those of strangers, for the
// alerts. Anybody may read the counts, so no function here sees a password.

func (r *Registry) countLogin(acct *policy.Account, from netip.Prefix) {
	r.streaks.Accepted(acct.SystemID, streak.Login)
	r.addresses.add(source{account: acct.SystemID, network: from})
	r.streaks.AddressWorks(acct.SystemID, from)
	if _, failed := r.failsTLS.LoadAndDelete(from); failed {
		for _, account := range r.accountsAt(from) {
			r.streaks.AddressWorks(account, from)
		}
	}
}

const reasonHandshake = "tls_handshake"

var errHandshake = errors.New("the TLS handshake failed, and the node's log has the cause")

// FailedHandshake counts a failed TLS handshake as a refused login of each unbound account that has
// logged in from its address. It tries no password, so it feeds no lockout.
func (r *Registry) FailedHandshake(operation string, from netip.AddrPort) {
	network, now := policy.NewHTTPPeer(from.Addr(), false).Network(), r.node.Now()
	for _, account := range r.accountsAt(network) {
		if len(r.node.Store.Binds(account)) > 0 {
			continue
		}
		r.countRefusal(account, network, true, now)
		r.streaks.MarkHandshake(account, network, now)
		r.failsTLS.Store(network, nil)
		r.Tally.Add(refusal.Event{
			Account: account, Operation: operation, Reason: reasonHandshake, At: now,
			Detail: errHandshake.Error(), From: net.TCPAddrFromAddrPort(from),
		})
		r.refusals.add(context.Background(), refusalKind{operation, account, network, reasonHandshake}, errHandshake)
	}
}

// accountsAt returns the accounts that have logged in from a network.
func (r *Registry) accountsAt(network netip.Prefix) (accounts []string) {
	if !r.addresses.hasLoggedIn(network) { // A stranger must not cause a search.
		return nil
	}
	for account := range r.policy.Load().Accounts {
		if r.isKnownAddress(account, network) {
			accounts = append(accounts, account)
		}
	}
	return accounts
}

func (r *Registry) isKnownAddress(account string, from netip.Prefix) bool {
	return r.lockout.trusts(source{account: account, network: from}) || slices.Contains(r.addresses.stored(account), from.String())
}

// countRefusedLogin counts a refusal. The account is nil for an unknown system_id.
func (r *Registry) countRefusedLogin(acct *policy.Account, peer *policy.Peer, err error) {
	_, refused := errors.AsType[*policy.Refusal](err)
	switch {
	case !refused:
	case acct != nil:
		r.countRefusal(acct.SystemID, peer.Network(), acct.Access.Check(peer) != nil, r.node.Now())
	case r.addresses.hasLoggedIn(peer.Network()):
		r.metrics.unknownLogins.Inc()
	}
}

// RefusedUnchecked counts a login that was refused before any check of its account.
func (r *Registry) RefusedUnchecked(account string, from netip.Addr) {
	if r.policy.Load().Accounts[account] != nil {
		r.countRefusal(account, policy.NewHTTPPeer(from, false).Network(), true, r.node.Now())
	}
}

// countRefusal counts a refused login. A barred one is refused for its address or connection,
// whatever its password.
func (r *Registry) countRefusal(account string, from netip.Prefix, barred bool, now time.Time) {
	// After an error, the previous pauses stay in effect.
	if pauses, _ := r.policy.LoadPauses(); pauses.Has(policy.PauseAccount, account) {
		return
	}
	r.streaks.Refused(account, streak.AnyLogin, now)
	if len(r.node.Store.Binds(account)) > 0 || barred && r.streaks.Bystander(account, from, now) {
		return
	}
	switch {
	case r.isKnownAddress(account, from):
		r.streaks.Refused(account, streak.Login, now)
	case barred && r.addresses.hasClient(account):
		r.streaks.Refused(account, streak.Login, now)
		r.streaks.Refused(account, streak.NewAddress, now)
	}
}
