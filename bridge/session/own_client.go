package session

import (
	"errors"
	"net/netip"
	"slices"

	"smppbridge/bridge/internal/streak"
	"smppbridge/bridge/policy"
)

// This file tells the refused logins of an account's own client from those of strangers, for the
// alerts. Anybody may read the counts, so no function here sees a password.

func (r *Registry) countLogin(acct *policy.Account, from netip.Prefix) {
	r.streaks.Accepted(acct.SystemID, streak.Login)
	r.addresses.add(source{account: acct.SystemID, network: from})
}

// countRefusedLogin counts a refusal. The account is nil for an unknown system_id.
func (r *Registry) countRefusedLogin(acct *policy.Account, peer *policy.Peer, err error) {
	_, refused := errors.AsType[*policy.Refusal](err)
	switch {
	case !refused:
	case acct != nil:
		r.countRefusal(acct.SystemID, peer.Network(), acct.Access.Check(peer) != nil)
	case r.addresses.hasLoggedIn(peer.Network()):
		r.metrics.unknownLogins.Inc()
	}
}

func (r *Registry) countUnchecked(account string, from netip.Addr) {
	if r.policy.Load().Accounts[account] != nil {
		r.countRefusal(account, policy.NewHTTPPeer(from, false).Network(), true)
	}
}

// countRefusal counts a refused login. A barred one is refused for its address or connection,
// whatever its password.
func (r *Registry) countRefusal(account string, from netip.Prefix, barred bool) {
	// After an error, the previous pauses stay in effect.
	if pauses, _ := r.policy.LoadPauses(); pauses.Has(policy.PauseAccount, account) {
		return
	}
	now := r.node.Now()
	r.streaks.Refused(account, streak.AnyLogin, now)
	if len(r.node.Store.Binds(account)) > 0 || barred && r.streaks.Bystander(account, from, now) {
		return
	}
	knownAddress := r.lockout.trusts(source{account: account, network: from}) ||
		slices.Contains(r.addresses.stored(account), from.String())
	switch {
	case knownAddress:
		r.streaks.Refused(account, streak.Login, now)
	case barred && r.addresses.hasClient(account):
		r.streaks.Refused(account, streak.Login, now)
		r.streaks.Refused(account, streak.NewAddress, now)
	}
}
