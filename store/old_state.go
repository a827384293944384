package store

import (
	"bytes"
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// Skip leaves out the attempt numbers that a later copy of this state may have used. A process proposes it when it
// first leads, because its data may be a restored copy. So no OutId is used twice, and a skipped OutId in the API's
// lists proves that the state is old. If no message was accepted lately, Skip leaves out message numbers too.
type Skip struct{}

// Hold records that the API knows a skipped attempt: the state was old at that Skip. The messages from before it that
// still wait become uncertain and Held, as by a Recover. A second Hold for the same Skip changes nothing.
type Hold struct{ Attempt AttemptID }

func (*Skip) kind() Kind { return KindSkip }
func (*Hold) kind() Kind { return KindHold }

func (*Skip) walk(*codec)     {}
func (m *Hold) walk(c *codec) { c.uint64((*uint64)(&m.Attempt)) }

const (
	// After a Skip, attempt numbers go on from its time multiplied by attemptsPerMilli. No cluster makes so many calls,
	// so they are above those of every other copy, however often the state was restored.
	attemptsPerMilli = 256
	fixedAttemptSkip = 1 << 24 // if the numbers are ahead of the clock

	// Message numbers must stay small, because some message_ids have 8 digits. A Skip leaves out one for each
	// millisecond since the last message, within these bounds. A Hold leaves out many more.
	leastNumberSkip = 60_000
	mostNumberSkip  = 1 << 20
	holdNumberSkip  = 1 << 24

	gapKept = 30 * 24 * 3600 * 1000 // ms; the API lists no older calls
)

// A gap is the record of a Skip. Its key in the bucket meta is metaGap and last.
type gap struct {
	after, last uint64 // the attempts above after, up to last, were skipped
	number      uint64 // of the last message before it
	at          int64
	heldAt      int64 // time of its Hold; 0 = none
}

func (g *gap) walk(c *codec) {
	c.uint64(&g.after)
	c.uint64(&g.last)
	c.uint64(&g.number)
	c.time(&g.at)
	c.time(&g.heldAt)
}

func gapKey(last uint64) []byte { return binary.BigEndian.AppendUint64([]byte(metaGap), last) }

// readGaps returns the gaps in the bucket meta, the oldest first.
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

// findGap returns the gap that an attempt is in, or nil.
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

// skip applies a Skip.
func (t *txn) skip() None {
	m := &t.meta
	newest, _ := t.status(Number(m.nextNumber))
	active := newest.AcceptedAt
	gaps, err := readGaps(t.bucket(bktMeta))
	t.fail(err)
	for _, g := range gaps {
		active = max(active, g.at)
		if max(g.at, g.heldAt) < t.at-gapKept {
			t.del(bktMeta, gapKey(g.last))
		}
	}
	last := uint64(t.at) * attemptsPerMilli
	if last <= m.nextAttempt {
		last = m.nextAttempt + fixedAttemptSkip
	}
	t.putGap(&gap{after: m.nextAttempt, last: last, number: m.nextNumber, at: t.at})
	m.nextAttempt = last
	if idle := t.at - active; idle >= leastNumberSkip {
		m.nextNumber += uint64(min(idle, mostNumberSkip))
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

// SkippedAttempt returns the attempt of an OutId that proves the state to be old: it was skipped, and no Hold or
// Recover has followed. For all other OutIds it returns 0.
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
