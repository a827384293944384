package session

import (
	"net/netip"
	"sync"
	"time"

	"smppbridge/bridge/policy"
)

// A lockout slows down password guessing. It keeps three kinds of wrong-password counters in
// this node's memory: per address, per account, and per pair of account and address.
//
// While a pair or an address is locked, each bind must wait for a turn. A turn is the
// permission to verify one password. After a wrong password, the next turn comes after
// turnEvery. The correct password still works.
//
// While an account is locked, its binds are refused without hashing the password. A single
// address cannot guess fast enough to lock an account.
//
// An address is trusted if the account has bound from it, or if the account's policy lists that
// exact address. Address locks and account locks do not apply to a trusted address.
type lockout struct {
	now func() time.Time

	mu        sync.Mutex
	pairs     tallies[source]       // guarded by mu
	addresses tallies[netip.Prefix] // guarded by mu
	// accounts is guarded by mu. Its counters ignore trusted addresses and repeats of the same
	// wrong password.
	accounts tallies[string]
	trusted  map[string]map[netip.Prefix]time.Time // last bind time, by account and address (guarded by mu)
}

// A source is a pair of an account and a client address.
type source struct {
	account string
	network netip.Prefix
}

const (
	turnEvery = 4 * time.Second // minimum interval between wrong passwords for a locked pair or address
	// maxTurnWait limits the wait for a turn. It is below 5 s, because some clients wait only
	// that long for a bind_resp.
	maxTurnWait = 4500 * time.Millisecond
	turnPoll    = 50 * time.Millisecond // interval between attempts to take a turn
	// refuseAfter is the delay before a locked source is refused. It exceeds maxTurnWait plus
	// the time of one password check.
	refuseAfter   = 5 * time.Second
	failureWindow = time.Minute         // how long a wrong password counts towards the first lock
	trustedFor    = 30 * 24 * time.Hour // how long an address stays trusted after its last bind
	maxTrusted    = 64                  // maximum trusted addresses per account
	maxTallies    = 10_000              // maximum number of counters of each kind
)

func newLockout(now func() time.Time) *lockout {
	return &lockout{
		now:       now,
		pairs:     newTallies[source](5, time.Second, 5*time.Minute),
		addresses: newTallies[netip.Prefix](20, time.Second, 5*time.Minute),
		accounts:  newTallies[string](50, time.Minute, 10*time.Minute),
		trusted:   make(map[string]map[netip.Prefix]time.Time),
	}
}

// trusts reports whether the account has bound from this address in the last 30 days.
func (l *lockout) trusts(s source) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, ok := l.trusted[s.account][s.network]
	return ok && l.now().Sub(at) < trustedFor
}

// addressLocked reports whether an address is locked. Too many wrong passwords or unknown
// system_ids cause such a lock.
func (l *lockout) addressLocked(n netip.Prefix) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.addresses.locked(n, l.now())
}

// check returns nil if no lock applies to s. A trusted address is subject only to the lock on
// its pair of account and address.
func (l *lockout) check(s source, trusted bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	switch {
	case !trusted && l.accounts.locked(s.account, now):
		return policy.RefusedAccountLocked
	case l.pairs.locked(s, now):
		return policy.RefusedPairLocked
	case !trusted && l.addresses.locked(s.network, now):
		return policy.RefusedAddressLocked
	}
	return nil
}

// takeTurn reserves one password verification for a locked source. It returns the counter that
// holds the reservation, or nil if the source must wait.
//
// If the pair of account and address is locked, the turn is taken from that pair's counter.
// Other accounts at the same address are then not delayed.
func (l *lockout) takeTurn(s source) *tally {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	e := l.pairs.byKey[s]
	if e == nil || e.wait == 0 {
		e = l.addresses.byKey[s.network]
	}
	if e == nil { // the counter has expired or was evicted
		e = new(tally)
	}
	// A wait longer than turnEvery means that the clock was set back. Such a wait is ignored.
	if wait := e.turn.Sub(now); wait > 0 && wait <= turnEvery {
		return nil
	}
	e.turn = now.Add(turnEvery)
	return e
}

// returnTurn makes the next turn available immediately. It is called after a correct password.
func (l *lockout) returnTurn(e *tally) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e.turn = time.Time{}
}

// succeeded records a correct password from s. It marks the address as trusted. If unlock is
// true, it also removes the pair's counter and lock.
func (l *lockout) succeeded(s source, unlock bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if unlock {
		delete(l.pairs.byKey, s)
	}
	known := l.trusted[s.account]
	if known == nil {
		known = make(map[netip.Prefix]time.Time)
		l.trusted[s.account] = known
	}
	if _, ok := known[s.network]; !ok && len(known) >= maxTrusted {
		delete(known, earliest(known))
	}
	known[s.network] = l.now()
}

// earliest returns the address from which the account bound least recently.
func earliest(known map[netip.Prefix]time.Time) (first netip.Prefix) {
	var at time.Time
	for n, t := range known {
		if at.IsZero() || t.Before(at) {
			first, at = n, t
		}
	}
	return first
}

// failed counts a new wrong password from s. Do not call it for a repeat of the same wrong
// password.
func (l *lockout) failed(s source, trusted bool) {
	l.mu.Lock()
	l.pairs.add(s, l.now(), true)
	l.mu.Unlock()
	l.countAddressAndAccount(s, trusted)
}

// countAddressAndAccount is like failed, but leaves out the counter of the pair.
func (l *lockout) countAddressAndAccount(s source, trusted bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	l.addresses.add(s.network, now, true)
	if !trusted {
		l.accounts.add(s.account, now, true)
	}
}

// unknownAccount records that the address tried to bind with an unknown system_id.
func (l *lockout) unknownAccount(n netip.Prefix) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.addresses.add(n, l.now(), false)
}

// prune forgets locks, counts and trusted addresses that have expired.
func (l *lockout) prune() {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	l.pairs.prune(now)
	l.addresses.prune(now)
	l.accounts.prune(now)
	for account, known := range l.trusted {
		for n, at := range known {
			if now.Sub(at) >= trustedFor {
				delete(known, n)
			}
		}
		if len(known) == 0 {
			delete(l.trusted, account)
		}
	}
}

// counts returns a gauge function for each kind of lock. Each function counts the active locks.
func (l *lockout) counts() map[string]func() float64 {
	count := func(of func(time.Time) int) func() float64 {
		return func() float64 {
			l.mu.Lock()
			defer l.mu.Unlock()
			return float64(of(l.now()))
		}
	}
	return map[string]func() float64{
		"pair": count(l.pairs.count), "address": count(l.addresses.count), "account": count(l.accounts.count),
	}
}

// tallies holds a wrong-password counter and a lock for each key. The key is an address, an
// account, or both.
type tallies[K comparable] struct {
	limit int // number of wrong passwords within failureWindow that causes a lock
	// The fields first and last are the initial and the maximum lock duration. After a lock has
	// ended, a new wrong password causes a lock of twice the duration.
	first, last time.Duration
	byKey       map[K]*tally
}

type tally struct {
	since time.Time     // when the first wrong password was counted
	wrong int           // number of wrong passwords (unused after the first lock)
	wait  time.Duration // duration of the last lock, or 0
	until time.Time     // end of the last lock
	turn  time.Time     // earliest time of the next turn
}

func newTallies[K comparable](limit int, first, last time.Duration) tallies[K] {
	return tallies[K]{limit: limit, first: first, last: last, byKey: make(map[K]*tally)}
}

func (t *tallies[K]) locked(k K, now time.Time) bool {
	e := t.byKey[k]
	return e != nil && now.Before(e.until)
}

// add counts a wrong password, and locks k if there were too many. The parameter "fresh" is
// true if the password was not tried before.
func (t *tallies[K]) add(k K, now time.Time, fresh bool) {
	e := t.byKey[k]
	if e == nil || t.expired(e, now) {
		t.makeRoom(now)
		e = &tally{since: now}
		t.byKey[k] = e
	}
	e.wrong++
	switch {
	case now.Before(e.until): // a guess during a lock does not lengthen it
	case e.wait > 0 && fresh:
		e.wait = min(2*e.wait, t.last)
		e.until = now.Add(e.wait)
	case e.wait > 0:
		e.until = now.Add(t.first)
	case e.wrong >= t.limit:
		e.wait = t.first
		e.until = now.Add(e.wait)
	}
}

// expired reports whether a counter can be removed. A counter that never caused a lock expires
// after failureWindow. After a lock ends, its counter is kept for the maximum lock duration
// (t.last).
func (t *tallies[K]) expired(e *tally, now time.Time) bool {
	if e.wait == 0 {
		return now.Sub(e.since) > failureWindow
	}
	return now.Sub(e.until) > t.last
}

// makeRoom evicts one counter if the map is full. It examines up to 16 counters and prefers an
// unlocked one. An attacker with many addresses can cause evictions, but the per-account
// counter still stops the attack.
func (t *tallies[K]) makeRoom(now time.Time) {
	if len(t.byKey) < maxTallies {
		return
	}
	var victim K
	looked := 0
	for k, e := range t.byKey {
		victim = k
		if looked++; looked == 16 || !now.Before(e.until) {
			break
		}
	}
	delete(t.byKey, victim)
}

func (t *tallies[K]) prune(now time.Time) {
	for k, e := range t.byKey {
		if t.expired(e, now) {
			delete(t.byKey, k)
		}
	}
}

func (t *tallies[K]) count(now time.Time) (n int) {
	for _, e := range t.byKey {
		if now.Before(e.until) {
			n++
		}
	}
	return n
}
