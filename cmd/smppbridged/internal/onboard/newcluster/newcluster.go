// Package newcluster tells whether a cluster has accepted so few messages that its setup is
// probably unfinished.
//
// The last message number is no count, because a restarted leader skips numbers (store.Skip). The
// journal is none either, because it expires and can be off. While the cluster is new, the leader
// therefore records how many numbers it has skipped. A skip without a record, such as one by an
// older release, counts as messages, so an established cluster never becomes new again.
package newcluster

import (
	"context"
	"log/slog"
	"strconv"
	"sync/atomic"

	"smppbridge/cluster"
	"smppbridge/store"
)

// Limit is the number of accepted messages from which a cluster is no longer new.
const Limit = 100

// The registry record holds the sum of the skipped numbers, in decimal.
const (
	space = "skipped-numbers"
	key   = "sum"
)

// Is reports whether the cluster is new.
func Is(s *store.Store) bool {
	skipped := skippedNumbers(s) // Read first, so that it cannot exceed the last number.
	return uint64(s.LastNumber())-skipped < Limit
}

func skippedNumbers(s *store.Store) uint64 {
	record, _ := s.Record(space, key)
	sum, _ := strconv.ParseUint(string(record.Value), 10, 64) // 0 without a record
	return sum
}

// A Recorder records the message numbers that this node skips when it becomes the leader.
type Recorder struct {
	Store   *store.Store
	Cluster *cluster.Node
	Log     *slog.Logger

	before atomic.Uint64 // the last message number before the skip
}

// BeforeLeading must run before a new leader skips numbers.
func (r *Recorder) BeforeLeading() { r.before.Store(uint64(r.Store.LastNumber())) }

// Lead must run right after the skip. It always returns nil, because a missing record must not
// stop the leader.
func (r *Recorder) Lead(ctx context.Context) error {
	before, skipped := r.before.Load(), skippedNumbers(r.Store)
	jump := uint64(r.Store.LastNumber()) - before
	wasNew := before-skipped < Limit
	isSkip := jump >= Limit // A smaller jump consists of messages that have just arrived.
	if !wasNew || !isSkip {
		return nil
	}
	sum := store.PutItem{Space: space, Key: key, Value: strconv.AppendUint(nil, skipped+jump, 10)}
	_, err := r.Cluster.Propose(ctx, &store.Put{Items: []store.PutItem{sum}})
	if err != nil && ctx.Err() == nil {
		r.Log.WarnContext(ctx, "cannot record the skipped message numbers: the console hides its first steps", "err", err)
	}
	return nil
}
