package streak

import (
	"hash/maphash"
	"slices"
	"time"
)

const (
	maxDistinct = 100
	// distinctWithin is the period of the alerts' shares.
	distinctWithin = 5 * time.Minute
	// An alert that finds no count takes all failures as different. So the count outlasts the shares.
	showDistinctFor = 15 * time.Minute
)

// A Hash stands for a phone, a text or both. It means nothing outside its process, and never leaves it.
type Hash uint64

// Hash returns the hash of a phone or a text, or 0 for "".
func (c *Counts) Hash(s string) Hash {
	if s == "" {
		return 0
	}
	return Hash(maphash.String(c.seed, s))
}

// A distinct holds the latest different failures, in the order of their last repeats.
type distinct []repeats

// The type "repeats" has the times of one phone's or message's failures, in Unix ms.
type repeats struct {
	hash        Hash
	first, last int64
}

// add notes a failure, and returns the time at which it first happened.
func (d *distinct) add(hash Hash, at int64) (first int64) {
	first = at
	if before, ok := d.remove(hash); ok && !olderThan(showFailuresFor, before.last, at) {
		first = before.first
	}
	if len(*d) == maxDistinct {
		*d = slices.Delete(*d, 0, 1)
	}
	*d = append(*d, repeats{hash, first, at})
	return first
}

func (d *distinct) remove(hash Hash) (removed repeats, ok bool) {
	for i, r := range *d {
		if r.hash == hash {
			*d = slices.Delete(*d, i, i+1)
			return r, true
		}
	}
	return repeats{}, false
}

// count returns the number of different failures in the alerts' period, up to maxDistinct.
func (d distinct) count(now int64) (n float64, shown bool) {
	for _, r := range d {
		if !olderThan(distinctWithin, r.last, now) {
			n++
		}
		shown = shown || !olderThan(showDistinctFor, r.last, now)
	}
	return n, shown
}

func olderThan(age time.Duration, at, now int64) bool { return now-at >= age.Milliseconds() }
