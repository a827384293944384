package session

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"smppbridge/bridge/policy"
)

// Logins verifies the passwords of operators. Repeated wrong passwords cause a lockout, as with
// SMPP binds. Logins has its own failure counters and concurrency limit, so an operator's login
// cannot delay a bind.
type Logins struct {
	lockout   *lockout
	passwords *passwords
}

// NewLogins returns a verifier that uses the given clock.
func NewLogins(now func() time.Time) *Logins {
	return &Logins{lockout: newLockout(now), passwords: newPasswords(1)}
}

// Verify returns nil if the password matches the argon2id hash. It returns
// policy.RefusedPassword for a wrong password. It returns policy.RefusedPairLocked if the user,
// the address or their combination is locked out.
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
