package store

import (
	"bytes"
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// Skip is the command that prevents the reuse of IDs after an operator has restored an old copy
// of the state. Each API call (attempt) has a number, which the provider receives in the
// parameter OutId. Skip jumps over all attempt numbers that may have been used after the copy
// was made. If no message was accepted recently, it also jumps over message numbers.
//
// A process cannot know whether its data is an old copy. So it always proposes Skip when it
// first becomes leader. If the provider later reports a skipped OutId, the state must be an old
// copy.
type Skip struct{}

// Hold is the command that stops the sending of old messages after a restore. It is proposed
// when the provider reports a skipped attempt number, which proves that the state was an old
// copy. Messages that were waiting at the time of the Skip may already have been sent. So Hold
// moves them to StateUncertain and sets Status.Held. A second Hold for the same Skip has no
// effect.
type Hold struct{ Attempt AttemptID }

func (*Skip) kind() Kind { return KindSkip }
func (*Hold) kind() Kind { return KindHold }

func (*Skip) walk(*codec)     {}
func (m *Hold) walk(c *codec) { c.uint64((*uint64)(&m.Attempt)) }

const (
	// After a Skip, attempt numbers continue from the current time in Unix ms, multiplied by
	// attemptsPerMilli. No cluster makes that many calls per millisecond. So the new numbers
	// are higher than the numbers in any other copy of the state, even after repeated restores.
	attemptsPerMilli = 256
	// fixedAttemptSkip is the fallback for a clock that is behind the attempt numbers. Skip
	// then jumps over this many numbers.
	fixedAttemptSkip = 1 << 24

	// Message numbers must stay small, because some message_ids have only 8 digits. So Skip
	// measures the idle time since the last message or the last Skip. It skips one number per
	// idle millisecond, up to maxNumberSkip. If the idle time is below minNumberSkip
	// milliseconds, no numbers are skipped. A Hold command skips holdNumberSkip numbers.
	minNumberSkip  = 60_000
	maxNumberSkip  = 1 << 20
	holdNumberSkip = 1 << 24

	// gapRetention is how long the store remembers a Skip, in ms. It matches the 30 days for
	// which the provider keeps records of API calls.
	gapRetention = 30 * 24 * 3600 * 1000
)

// A gap records the attempt numbers that one Skip command skipped. It is stored in the meta
// bucket under gapKey(last).
type gap struct {
	after, last uint64 // the skipped numbers n satisfy after < n <= last
	number      uint64 // last message number before the Skip
	at          int64
	heldAt      int64 // time of the Hold command for this gap, or 0
}

func (g *gap) walk(c *codec) {
	c.uint64(&g.after)
	c.uint64(&g.last)
	c.uint64(&g.number)
	c.time(&g.at)
	c.time(&g.heldAt)
}

func gapKey(last uint64) []byte { return binary.BigEndian.AppendUint64([]byte(metaGap), last) }

// readGaps returns the gaps in the meta bucket, oldest first.
func readGaps(meta *bolt.Bucket) (gaps []gap, err error) {
	cur := meta.Cursor()
	for k, raw := cur.Seek([]byte(metaGap)); bytes.HasPrefix(k, []byte(metaGap)); k, raw = cur.Next() {
		var g gap
		c := codec{in: decoder{b: raw}}
		g.walk(&c)
		if err := c.in.end(); err != nil {
			return nil, fmt.Errorf("skipped attempts: %w", err)
		}
		gaps = append(gaps, g)
	}
	return gaps, nil
}

// findGap returns the gap that contains the attempt number, or nil.
func findGap(meta *bolt.Bucket, id AttemptID) (*gap, error) {
	gaps, err := readGaps(meta)
	for i, g := range gaps {
		if g.after < uint64(id) && uint64(id) <= g.last {
			return &gaps[i], nil
		}
	}
	return nil, err
}

func (t *txn) putGap(g *gap) {
	c := codec{writes: true}
	g.walk(&c)
	t.put(bktMeta, gapKey(g.last), c.out)
}

func (t *txn) skip() None {
	m := &t.meta
	newest, _ := t.status(Number(m.nextNumber))
	active := newest.AcceptedAt
	gaps, err := readGaps(t.bucket(bktMeta))
	t.fail(err)
	for _, g := range gaps {
		active = max(active, g.at)
		if max(g.at, g.heldAt) < t.at-gapRetention {
			t.del(bktMeta, gapKey(g.last))
		}
	}
	last := uint64(t.at) * attemptsPerMilli
	if last <= m.nextAttempt {
		last = m.nextAttempt + fixedAttemptSkip
	}
	t.putGap(&gap{after: m.nextAttempt, last: last, number: m.nextNumber, at: t.at})
	m.nextAttempt = last
	if idle := t.at - active; idle >= minNumberSkip {
		m.nextNumber += uint64(min(idle, maxNumberSkip))
	}
	return None{}
}

// holdOld applies a Hold.
func (t *txn) holdOld(c *Hold) None {
	g, err := findGap(t.bucket(bktMeta), c.Attempt)
	t.fail(err)
	if g == nil || g.heldAt != 0 {
		return None{}
	}
	g.heldAt = t.at
	t.putGap(g)
	t.meta.nextNumber += holdNumberSkip
	for _, n := range t.sendable() {
		if s, _ := t.status(n); uint64(n) <= g.number && s.State != StateSent && s.State != StateSending {
			t.hold(n, t.at)
		}
	}
	return None{}
}

// SkippedAttempt checks whether outID proves that the state is an old copy. If a Skip command
// skipped the attempt number in outID, SkippedAttempt returns that number. Otherwise the result
// is 0. The result is also 0 once a Hold or Recover command has dealt with the restore.
func SkippedAttempt(s *Store, outID string) (skipped AttemptID, err error) {
	cluster, epoch, id, err := ParseOutID(outID)
	if err != nil || epoch < s.Epoch() {
		return 0, nil
	}
	err = s.read(func(tx *bolt.Tx) error {
		b := bktMeta.find(tx)
		g, err := findGap(b, id)
		if g != nil && g.heldAt == 0 && string(b.Get([]byte(metaCluster))) == cluster {
			skipped = id
		}
		return err
	})
	return skipped, err
}
