package accept

import (
	"math"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// Submits queue up while a commit stalls, for example during an election. The store then charges them
// at one instant, which would throttle a client that has kept to its rate. So for a moment after a
// stall, rates are charged to a second bucket that also holds the tokens of the stall.
//
// Widening the usual bucket would not work. The groups from before the stall are applied first, with
// the usual size, and a bucket forgets the tokens that did not fit.
const (
	// minStall is the duration above which a commit counts as stalled.
	minStall = 500 * time.Millisecond
	// minElectionStall replaces minStall if the leader has changed during the commit, because a dead
	// leader is replaced sooner than that. A handover takes even less, and needs no credit.
	minElectionStall = 100 * time.Millisecond
	// stallGrace is how long the second bucket is used. It covers the submits that were still in
	// the clients' windows and sockets.
	stallGrace = time.Second
)

// A stallCredit remembers the longest of the recent stalls.
type stallCredit struct {
	mu     sync.Mutex // guards the fields below
	length time.Duration
	until  time.Time
}

// record notes a commit that began at the given time, and has just ended.
func (s *stallCredit) record(began time.Time, hasNewLeader bool) {
	now := time.Now()
	length := min(now.Sub(began), state.AcceptTimeout) // Submits wait no longer than that.
	isStall := length > minStall || hasNewLeader && length > minElectionStall
	if !isStall {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Before(s.until) {
		length = max(length, s.length)
	}
	s.length = length
	s.until = now.Add(stallGrace)
}

// current returns the length of the stall whose credit applies now, or 0.
func (s *stallCredit) current() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.until) {
		return s.length
	}
	return 0
}

// apply moves the rates of cmd to their second buckets, if a commit has just stalled. Windows,
// quotas and caps stay as they are.
func (s *stallCredit) apply(cmd *store.Accept) {
	stall := s.current()
	if stall == 0 {
		return
	}
	for i, shared := range cmd.Charges {
		set := slices.Clone(shared) // The policy owns the original.
		for j, charge := range set {
			if charge.Rules[0].Kind == store.RuleBucket {
				set[j] = afterStall(charge, stall)
			}
		}
		cmd.Charges[i] = set
	}
}

// afterStall returns the charge for the second bucket of a rate.
func afterStall(rate store.Charge, stall time.Duration) store.Charge {
	rule := rate.Rules[0]
	missed := math.Ceil(float64(rule.Limit) * float64(stall.Milliseconds()) / float64(rule.Period))
	rule.Burst = uint32(min(float64(rule.Burst)+missed, math.MaxUint32))
	return store.Charge{Key: "after-stall/" + rate.Key, Amount: rate.Amount, Rules: []store.Rule{rule}}
}
