package bridge

import (
	"context"
	"fmt"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/policy"
	"smppbridge/configs"
)

// NewAccountKey creates a key for signing an account's webhooks and HTTP requests. The account
// must exist in the policy. See [accountkey.New].
func NewAccountKey(ctx context.Context, b *Bridge, account string) (accountkey.Key, error) {
	if err := b.state.CatchUp(ctx); err != nil {
		return nil, err
	}
	if !hasAccount(b, account) {
		return nil, fmt.Errorf("%q: %w", account, policy.ErrUnknownAccount)
	}
	return accountkey.New(ctx, b.state, account)
}

// DisableAccountKeys disables all keys of an account, even if the account was removed from the
// policy.
func DisableAccountKeys(ctx context.Context, b *Bridge, account string) error {
	if err := b.state.CatchUp(ctx); err != nil {
		return err
	}
	if !hasAccount(b, account) && len(accountkey.Valid(b.state.Store, account, b.state.Now())) == 0 {
		return fmt.Errorf("%q: %w", account, policy.ErrUnknownAccount)
	}
	return accountkey.Off(ctx, b.state, account)
}

// SetCMPPSecret stores the secret of an account with "protocol: cmpp". See
// [accountkey.SetCMPPSecret].
func SetCMPPSecret(ctx context.Context, b *Bridge, account, secret string, overlap bool) error {
	if err := b.state.CatchUp(ctx); err != nil {
		return err
	}
	if !hasAccount(b, account) || CMPPAccount(b, account) == nil {
		return fmt.Errorf(`%q: %w with "protocol: cmpp"`, account, policy.ErrUnknownAccount)
	}
	return accountkey.SetCMPPSecret(ctx, b.state, account, secret, overlap)
}

// CMPPAccount returns the account of the current policy if it has "protocol: cmpp", or nil.
func CMPPAccount(b *Bridge, account string) *policy.Account {
	if a := b.policy.Load().Accounts[account]; a != nil && a.Protocol == configs.ProtocolCMPP {
		return a
	}
	return nil
}

// hasAccount reports whether the policy contains the account. It reloads the policy first,
// because the account may have just been added.
func hasAccount(b *Bridge, account string) bool {
	_ = b.policy.Reload() // After an error, the previous policy stays in force.
	return b.policy.Load().Accounts[account] != nil
}
