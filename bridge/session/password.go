package session

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"github.com/alexedwards/argon2id"

	"smppbridge/bridge/policy"
)

// The type "passwords" verifies passwords against argon2id hashes. By design, one verification
// needs tens of milliseconds and megabytes of memory. A semaphore with a few slots limits
// concurrent verifications, so that a flood of binds cannot use all CPU time. Results are
// cached, so a repeated password costs almost nothing.
//
// One extra slot is reserved for trusted IP addresses, as defined in lockout.go. So a
// legitimate client does not have to queue behind an attacker's guesses.
type passwords struct {
	secret   [sha256.Size]byte // random per process, so that an attacker cannot compute digests
	common   chan struct{}     // semaphore for verifications
	reserved chan struct{}     // one extra slot for trusted addresses
	compare  func(password, hash string) (bool, error)

	mu    sync.Mutex
	right map[string]digest   // digest of each hash's correct password, guarded by mu
	wrong map[digest]struct{} // digests of wrong passwords, guarded by mu
}

// A digest is a cache key. It is the SHA-256 of the process's secret, an argon2id hash and a
// password.
type digest [sha256.Size]byte

// maxWrong is the capacity of the cache of wrong passwords. That cache is cleared when it is
// full. Correct passwords have a separate cache, so guesses cannot evict them. The separate
// cache holds at most one entry for each hash in the policy.
const maxWrong = 10_000

// newPasswords returns a verifier. The argument is the number of verification slots that all
// clients share.
func newPasswords(common int) *passwords {
	p := &passwords{
		common:   make(chan struct{}, max(common, 1)),
		reserved: make(chan struct{}, 1),
		compare:  argon2id.ComparePasswordAndHash,
		right:    make(map[string]digest),
		wrong:    make(map[digest]struct{}),
	}
	rand.Read(p.secret[:]) // rand.Read never fails
	return p
}

// An attempt is a password that an ESME has sent.
type attempt struct {
	hash, password string
	oldHash        string    // optional hash of the previous password, which is also accepted
	unlocks        bool      // whether a correct password resets the count of wrong passwords
	deadline       time.Time // optional deadline for getting a verification slot
	trusted        bool      // whether the client's IP address is trusted
	// The function "allowed" runs after the wait for a verification slot. It returns an error
	// if the client was locked out during the wait.
	allowed func() error
	// The function "proves" checks a CMPP login, and replaces the password and the hashes. It is
	// cheap, so it needs neither a slot nor the cache.
	proves func() bool
}

// verify returns nil if the password is correct, and policy.RefusedPassword if it is wrong. Any
// other error means that the password could not be checked. The result "fresh" is true for only
// one of the attempts with the same password, even if they are hashed concurrently.
func (p *passwords) verify(ctx context.Context, a attempt) (fresh bool, err error) {
	if right, ok := p.cached(a); ok {
		return false, resultOf(right)
	}
	if a.proves != nil || a.hash == "" { // A CMPP account may have no password.
		return true, policy.RefusedPassword
	}
	slot, err := p.slot(ctx, a.trusted)
	if err != nil {
		return false, err
	}
	defer func() { <-slot }()
	if right, ok := p.cached(a); ok { // a concurrent attempt has already verified this password
		return false, resultOf(right)
	}
	if err := a.allowed(); err != nil {
		return false, err
	}
	right, fresh, err := p.matches(a.hash, a.password)
	if err == nil && !right && a.oldHash != "" {
		right, _, err = p.matches(a.oldHash, a.password)
	}
	if err != nil {
		return false, fmt.Errorf("verify password: %w", err)
	}
	return fresh, resultOf(right)
}

// matches runs argon2id and caches the result. The result is fresh if the cache lacked it.
func (p *passwords) matches(hash, password string) (right, fresh bool, err error) {
	right, err = p.compare(password, hash)
	if err != nil {
		return false, false, err
	}
	return right, p.remember(hash, p.digest(hash, password), right), nil
}

// cached returns the cached result of an attempt. Results are cached per hash. So an old
// password stops working as soon as the policy no longer has its hash.
func (p *passwords) cached(a attempt) (right, ok bool) {
	if a.proves != nil {
		right = a.proves()
		return right, right
	}
	right, ok = p.recall(a.hash, p.digest(a.hash, a.password))
	if right || a.oldHash == "" {
		return right, ok
	}
	right, oldOK := p.recall(a.oldHash, p.digest(a.oldHash, a.password))
	return right, right || ok && oldOK
}

// slot acquires a verification slot, waiting if necessary. The caller releases the slot by
// receiving from the returned channel.
func (p *passwords) slot(ctx context.Context, trusted bool) (chan struct{}, error) {
	reserved := p.reserved
	if !trusted {
		reserved = nil // a nil channel disables its select case
	}
	select {
	case reserved <- struct{}{}:
		return reserved, nil
	case p.common <- struct{}{}:
		return p.common, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func resultOf(right bool) error {
	if right {
		return nil
	}
	return policy.RefusedPassword
}

// known reports whether a password is cached as correct. It does not run argon2id.
func (p *passwords) known(hash, password string) bool {
	right, ok := p.recall(hash, p.digest(hash, password))
	return ok && right
}

func (p *passwords) digest(hash, password string) digest {
	b := make([]byte, 0, 256)
	b = append(b, p.secret[:]...)
	b = append(b, hash...)
	b = append(b, 0)
	return sha256.Sum256(append(b, password...))
}

func (p *passwords) recall(hash string, d digest) (right, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.right[hash] == d {
		return true, true
	}
	_, wrong := p.wrong[d]
	return false, wrong
}

// remember caches a result, and reports whether it is new.
func (p *passwords) remember(hash string, d digest, right bool) (fresh bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, isKnownWrong := p.wrong[d]; isKnownWrong || p.right[hash] == d {
		return false
	}
	if right {
		p.right[hash] = d
		return true
	}
	if len(p.wrong) >= maxWrong {
		clear(p.wrong)
	}
	p.wrong[d] = struct{}{}
	return true
}

// retain prunes the cache of correct passwords. It keeps only the entries for hashes that the
// policy contains.
func (p *passwords) retain(pol *policy.Policy) {
	hashes := make(map[string]bool, len(pol.Accounts))
	for _, a := range pol.Accounts {
		hashes[a.PasswordHash], hashes[a.OldPasswordHash] = true, true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for hash := range p.right {
		if !hashes[hash] {
			delete(p.right, hash)
		}
	}
}
