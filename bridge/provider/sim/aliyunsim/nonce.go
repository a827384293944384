package aliyunsim

import (
	"hash/maphash"
	"sync"
	"time"
)

const (
	nonceGenerations = 4
	nonceSpan        = 5 * time.Minute // period that one generation covers
)

// nonces detects repeated request nonces. It groups them into generations of five minutes and
// drops the oldest generation as a whole. A nonce is therefore kept for 15 to 20 minutes.
//
// Only 64-bit hashes are stored, to save memory. With ten million nonces, the chance of a
// collision is about three in a million.
type nonces struct {
	seed  maphash.Seed
	limit int // maximum number of nonces per generation

	mu    sync.Mutex
	sets  [nonceGenerations]map[uint64]struct{} // newest first, guarded by mu
	since time.Time                             // start of the newest generation, guarded by mu
}

func newNonces(limit int) *nonces {
	return &nonces{seed: maphash.MakeSeed(), limit: limit}
}

// use reports whether nonce is new, and remembers it.
func (n *nonces) use(nonce string, now time.Time) bool {
	h := maphash.String(n.seed, nonce)
	n.mu.Lock()
	defer n.mu.Unlock()
	if spans := now.Sub(n.since) / nonceSpan; spans >= nonceGenerations || n.sets[0] == nil {
		n.sets, n.since = [nonceGenerations]map[uint64]struct{}{{}}, now
	} else if spans > 0 {
		n.since = n.since.Add(spans * nonceSpan)
		n.rotate(int(spans))
	} else if len(n.sets[0]) >= n.limit {
		n.since = now
		n.rotate(1)
	}
	for _, set := range n.sets {
		if _, ok := set[h]; ok {
			return false
		}
	}
	n.sets[0][h] = struct{}{}
	return true
}

// rotate drops the oldest generations and starts the same number of empty ones. The caller must
// hold n.mu.
func (n *nonces) rotate(generations int) {
	for range generations {
		copy(n.sets[1:], n.sets[:])
		n.sets[0] = map[uint64]struct{}{}
	}
}
