package session

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"smppbridge/bridge/policy"
)

// Logins verifies the passwords of operators. It uses the same lockout rules as SMPP binds. It
// has separate counters and a separate concurrency limit, so logins cannot delay a bind.
type Logins struct {
	lockout   *lockout
	passwords *passwords
}

// NewLogins returns a verifier that uses the given clock.
func NewLogins(now func() time.Time) *Logins {
	return &Logins{lockout: newLockout(now), passwords: newPasswords(1)}
}

// Verify returns nil if the password matches the argon2id hash. The error is
// policy.RefusedPassword for a wrong password, and policy.RefusedPairLocked during any lockout.
func (l *Logins) Verify(ctx context.Context, name string, addr netip.Addr, hash, password string) error {
	from := source{account: name, network: policy.NewHTTPPeer(addr, false).Network()}
	trusted := l.lockout.trusts(from)
	ctx, cancel := context.WithTimeout(ctx, passwordTimeout)
	defer cancel()
	slot, err := l.passwords.slot(ctx, trusted)
	if err != nil {
		return fmt.Errorf("wait to verify the password: %w", err)
	}
	defer func() { <-slot }()
	if l.lockout.check(from, trusted) != nil {
		return policy.RefusedPairLocked
	}
	l.lockout.prune()
	right, err := l.passwords.compare(password, hash)
	switch {
	case err != nil:
		return fmt.Errorf("verify password: %w", err)
	case right:
		l.lockout.succeeded(from, true)
	default:
		l.lockout.failed(from, trusted)
	}
	return resultOf(right)
}
