package template

import (
	"errors"
	"fmt"
	"slices"
)

// A Subset holds the templates and SMS signatures (sender names) that an account may use.
// Create it with [Set.Subset]. It is safe for concurrent use. A nil *Subset allows everything
// in the Set.
type Subset struct {
	set   *Set
	ranks sortedSet // allowed indexes in Set.byRank, or nil for all templates
	signs sortedSet // allowed indexes in Set.signNames, or nil for all signatures
	// keep optionally restricts the templates further. See Set.Narrow.
	keep func(code string) bool
}

// Subset compiles the templates and signatures that an account may use. A nil slice allows all,
// and an empty slice allows none. The error lists all names that are not in the set.
func (s *Set) Subset(codes, signs []string) (*Subset, error) {
	sub := &Subset{set: s}
	var faults []error
	if codes != nil {
		sub.ranks = make(sortedSet, 0, len(codes))
		for _, code := range codes {
			i, ok := s.byCode[code]
			if !ok {
				faults = append(faults, fmt.Errorf("unknown template %q", code))
				continue
			}
			sub.ranks = append(sub.ranks, s.templates[i].rank)
		}
	}
	if signs != nil {
		sub.signs = make(sortedSet, 0, len(signs))
		for _, name := range signs {
			n, ok := s.signs[name]
			if !ok {
				faults = append(faults, fmt.Errorf("unknown signature %q", name))
				continue
			}
			sub.signs = append(sub.signs, n)
		}
	}
	if len(faults) > 0 {
		return nil, errors.Join(faults...)
	}
	slices.Sort(sub.ranks)
	slices.Sort(sub.signs)
	return sub, nil
}

// Narrow returns the part of sub whose templates pass the test keep. sub may be nil. The test runs
// during a search, so Narrow is cheap enough for a single text.
func (s *Set) Narrow(sub *Subset, keep func(code string) bool) *Subset {
	narrow := Subset{set: s}
	if sub != nil {
		narrow = *sub
	}
	narrow.keep = keep
	return &narrow
}

// keeps reports whether the template with the given rank passes the test of Set.Narrow.
func (sub *Subset) keeps(rank int32) bool {
	return sub.keep == nil || sub.keep(sub.set.templates[sub.set.byRank[rank]].Code)
}

// HasTemplate reports whether the account may use the given template code. This check is for
// clients that select a template by its code.
func (sub *Subset) HasTemplate(code string) bool {
	i, ok := sub.set.byCode[code]
	if !ok {
		return false
	}
	rank := sub.set.templates[i].rank
	return (sub.ranks == nil || sub.ranks.has(rank)) && sub.keeps(rank)
}

// HasSignature reports whether the account may use the signature of that name.
func (sub *Subset) HasSignature(name string) bool {
	n, ok := sub.set.signs[name]
	return ok && sub.hasSign(n)
}

// belongsTo reports whether the subset was compiled from s. It returns true for a nil subset.
func (sub *Subset) belongsTo(s *Set) bool { return sub == nil || sub.set.root == s.root }

func (sub *Subset) hasSign(n int32) bool {
	return sub == nil || sub.signs == nil || sub.signs.has(n)
}

// first returns the lowest of the given ranks that the subset allows. A rank is a template's
// index in Set.byRank. The ranks must be in ascending order. The result is -1 if no allowed
// rank is below limit.
func (sub *Subset) first(ranks []int32, limit int32) int32 {
	if sub == nil || sub.ranks == nil && sub.keep == nil {
		if ranks[0] < limit {
			return ranks[0]
		}
		return -1
	}
	short, long := sortedSet(ranks), sub.ranks
	if long == nil {
		long = short
	} else if len(short) > len(long) {
		short, long = long, short
	}
	for _, rank := range short {
		if rank >= limit {
			break
		}
		if long.has(rank) && sub.keeps(rank) {
			return rank
		}
	}
	return -1
}

// A sortedSet holds numbers in ascending order. A bit set would use more memory, because each
// account would need one bit for every template.
type sortedSet []int32

func (s sortedSet) has(n int32) bool {
	_, found := slices.BinarySearch(s, n)
	return found
}

// bits is a set of small numbers.
type bits []uint64

func newBits(n int) bits { return make(bits, (n+63)/64) }

func (b bits) set(i int32)      { b[i/64] |= 1 << (i % 64) }
func (b bits) has(i int32) bool { return b[i/64]&(1<<(i%64)) != 0 }
