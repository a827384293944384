package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/policy"
	"smppbridge/smpp"
)

// The standard's timers, C and T (CMPP 3.0, 7.1).
const (
	cmppEnquireLink     = 3 * time.Minute
	cmppResponseTimeout = time.Minute
)

var errNoSecret = errors.New("the account has no CMPP secret yet")

// checkCMPP is like checkAccount, but checks the login's authenticator instead of a password.
func (r *Registry) checkCMPP(ctx context.Context, peer *policy.Peer, acct *policy.Account, conn policy.CMPPLayer, strict bool) error {
	proves := func() bool { return r.hasSecret(acct, conn) }
	err := r.checkAccount(ctx, peer, acct, attempt{proves: proves, unlocks: true}, strict)
	if errors.Is(err, policy.RefusedPassword) && len(accountkey.CMPPSecrets(r.node.Store, acct.SystemID, r.node.Now())) == 0 {
		return errors.Join(&smpp.StatusError{Status: smpp.StatusInvPaswd, Err: errNoSecret}, err)
	}
	return err
}

// hasSecret reports whether a login was made with one of the account's secrets.
func (r *Registry) hasSecret(acct *policy.Account, conn policy.CMPPLayer) bool {
	secrets := accountkey.CMPPSecrets(r.node.Store, acct.SystemID, r.node.Now())
	return slices.ContainsFunc(secrets, func(secret accountkey.Key) bool { return conn.Authenticate(string(secret)) })
}

// startCMPP makes the layer count ignored input among the account's problems, and returns the
// options of the session.
func (r *Registry) startCMPP(acct *policy.Account, s *smpp.Session, conn policy.CMPPLayer) smpp.Options {
	account := acct.SystemID
	conn.OnIgnored(func(reason, detail string) {
		r.Tally.Add(refusal.Event{Account: account, Operation: refusal.OpIgnored, Reason: reason, Detail: detail, At: r.node.Now(), From: s.RemoteAddr()})
	})
	o := r.optionsOf(acct)
	o.EnquireLink = cmp.Or(acct.Session.EnquireLink.Std(), cmppEnquireLink)
	o.ResponseTimeout = cmp.Or(acct.Session.ResponseTimeout.Std(), cmppResponseTimeout)
	o.NoUnbind = true // After a TERMINATE, Huawei's SMProxy never connects again.
	return o
}

// hasOtherCMPPVersion reports whether s uses another version than the account's cmpp_version.
func hasOtherCMPPVersion(acct *policy.Account, s *smpp.Session) bool {
	conn := policy.LayerOf(s)
	return conn != nil && acct.CMPPVersion != 0 && conn.CMPPVersion() != fmt.Sprintf("%d.0", acct.CMPPVersion)
}
