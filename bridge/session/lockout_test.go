package session

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/policy"
)

// TestLockoutIsBounded checks that memory use stays limited when binds arrive from many IP
// addresses.
func TestLockoutIsBounded(t *testing.T) {
	now := time.Unix(1e9, 0)
	l := newLockout(func() time.Time { return now })
	network := func(i int) netip.Prefix {
		return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}), 32)
	}
	for i := range 3 * maxTallies {
		now = now.Add(time.Millisecond)
		l.failed(source{"any", network(i)}, false)
		l.succeeded(source{"owner", network(i)}, true)
	}
	if len(l.pairs.byKey) > maxTallies || len(l.addresses.byKey) > maxTallies || len(l.trusted["owner"]) > maxTrusted {
		t.Errorf("too many entries: %d pairs, %d addresses, %d trusted addresses", len(l.pairs.byKey), len(l.addresses.byKey), len(l.trusted["owner"]))
	}
	if last := 3*maxTallies - 1; !l.trusts(source{"owner", network(last)}) || l.trusts(source{"owner", network(0)}) {
		t.Error("the trusted addresses are not the most recent addresses")
	}
	now = now.Add(trustedFor)
	l.prune()
	if n := len(l.pairs.byKey) + len(l.addresses.byKey) + len(l.accounts.byKey) + len(l.trusted); n != 0 {
		t.Errorf("%d entries remain after the expiry time, want 0", n)
	}
}

// TestLockedTalliesAreKept overflows the table of wrong-password counters. The table must keep
// the counter of a locked-out client.
func TestLockedTalliesAreKept(t *testing.T) {
	now := time.Unix(1e9, 0)
	ts := newTallies[int](5, time.Minute, time.Hour)
	for range 5 {
		ts.add(-1, now, true)
	}
	for i := range 2 * maxTallies {
		ts.add(i, now, true)
	}
	if !ts.locked(-1, now) || len(ts.byKey) != maxTallies {
		t.Errorf("key is locked = %v, entries = %d; want true and maxTallies", ts.locked(-1, now), len(ts.byKey))
	}
}

// TestGuessesDoNotPushRightPasswordsOut checks that the right password stays cached when the
// cache of wrong passwords overflows.
func TestGuessesDoNotPushRightPasswordsOut(t *testing.T) {
	p := newPasswords(1)
	p.compare = func(password, _ string) (bool, error) { return password == rigPassword, nil }
	verify := func(password string) (bool, error) {
		return p.verify(context.Background(), attempt{hash: "h", password: password, allowed: func() error { return nil }})
	}
	if fresh, err := verify(rigPassword); !fresh || err != nil {
		t.Fatalf("verify = %v, %v; want true, nil", fresh, err)
	}
	for i := range maxWrong + 1 {
		if fresh, err := verify(wrongPassword(i)); !fresh || !errors.Is(err, policy.RefusedPassword) {
			t.Fatalf("guess %d: verify = %v, %v; want true, RefusedPassword", i, fresh, err)
		}
	}
	if fresh, err := verify(rigPassword); fresh || err != nil {
		t.Errorf("verify of the cached password = %v, %v; want false, nil", fresh, err)
	}
	if len(p.wrong) > maxWrong {
		t.Errorf("cached wrong passwords = %d, want at most maxWrong", len(p.wrong))
	}
	p.retain(&policy.Policy{Accounts: map[string]*policy.Account{}})
	if p.known("h", rigPassword) {
		t.Error("a password is still cached after its hash was removed from the policy")
	}
}

// When a password changes during a list, a node with many processors hashes the old one many times at once.
func TestConcurrentRequestsWithOneWrongPasswordCountOnce(t *testing.T) {
	const requests = 32
	for _, oldHash := range []string{"", "previous"} {
		p := newPasswords(requests)
		hashing := map[string]*sync.WaitGroup{"current": {}, "previous": {}}
		for _, all := range hashing {
			all.Add(requests)
		}
		p.compare = func(_, hash string) (bool, error) {
			hashing[hash].Done()
			hashing[hash].Wait()
			return false, nil
		}
		a := attempt{hash: "current", oldHash: oldHash, password: "wrong", allowed: func() error { return nil }}
		var done sync.WaitGroup
		var counted atomic.Int32
		for range requests {
			done.Go(func() {
				if fresh, _ := p.verify(t.Context(), a); fresh {
					counted.Add(1)
				}
			})
		}
		done.Wait()
		if counted.Load() != 1 {
			t.Errorf("with the old hash %q, %d requests count towards a lockout, want 1", oldHash, counted.Load())
		}
	}
}

// In TestLockoutAppliesToQueuedPasswords, a client's lockout begins while its password is waiting
// for verification. The password must be refused without being hashed.
func TestLockoutAppliesToQueuedPasswords(t *testing.T) {
	p := newPasswords(1)
	p.compare = func(string, string) (bool, error) {
		t.Error("the password was hashed despite the lock")
		return false, nil
	}
	_, err := p.verify(context.Background(), attempt{hash: "h", password: "x", allowed: func() error { return policy.RefusedPairLocked }})
	if !errors.Is(err, policy.RefusedPairLocked) {
		t.Errorf("verify error = %v, want %v", err, policy.RefusedPairLocked)
	}
}

// TestGuessesUnderWayDoNotLengthenALock checks that wrong passwords during a lockout do not
// extend the lockout. The first wrong password afterwards starts a new lockout that is twice as
// long.
func TestGuessesUnderWayDoNotLengthenALock(t *testing.T) {
	now := time.Unix(1e9, 0)
	ts := newTallies[int](5, time.Second, time.Hour)
	for range 8 {
		ts.add(1, now, true)
	}
	if now = now.Add(time.Second); ts.locked(1, now) {
		t.Error("the first lockout lasted longer than one second")
	}
	ts.add(1, now, true)
	if now = now.Add(2*time.Second - 1); !ts.locked(1, now) {
		t.Error("the second lockout was not twice as long as the first")
	}
}
