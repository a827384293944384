package main

import (
	"math/bits"
	"time"
)

// A histogram counts durations in buckets. Larger values use wider buckets, but a bucket is
// never wider than 1/128 of its lowest value. So the error of a quantile is below 0.8%. The
// zero value is an empty histogram.
type histogram struct {
	buckets [histogramBuckets]uint64
	count   uint64
	max     time.Duration
}

const (
	subBits          = 7 // Each range between two powers of two has 2^7 buckets.
	subBuckets       = 1 << subBits
	histogramBuckets = (64 - subBits + 1) * subBuckets
)

// add records the duration d. A negative duration is recorded as 0.
func (h *histogram) add(d time.Duration) {
	d = max(d, 0)
	h.buckets[bucketOf(uint64(d))]++
	h.count++
	h.max = max(h.max, d)
}

// quantile returns an upper bound of the q-quantile, for q from 0 to 1. It returns 0 if h is
// empty.
func (h *histogram) quantile(q float64) time.Duration {
	rank := uint64(q * float64(h.count))
	if float64(rank) < q*float64(h.count) || rank == 0 {
		rank++
	}
	var seen uint64
	for i, n := range h.buckets {
		if seen += n; seen >= rank {
			return min(bucketEnd(i), h.max)
		}
	}
	return h.max
}

// bucketOf returns the index of the bucket for v. Each value below 2*subBuckets has its own
// bucket. For larger values, the bucket width doubles at each power of two.
func bucketOf(v uint64) int {
	shift := max(bits.Len64(v)-subBits-1, 0)
	return shift*subBuckets + int(v>>shift)
}

// bucketEnd returns the largest value in bucket i.
func bucketEnd(i int) time.Duration {
	shift := max(i/subBuckets-1, 0)
	top := uint64(i-shift*subBuckets) + 1
	return time.Duration(top<<shift - 1)
}
