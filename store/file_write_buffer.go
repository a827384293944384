package store

import (
	"bytes"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// maxBuffered is the maximum number of keys in a writeBuffer. It limits the buffer's memory and
// the duration of a flush.
const maxBuffered = 1024

// maxKept is the maximum number of keys that stay in a writeBuffer when Stage returns. Commit
// must flush these keys, and new entries wait during that time.
const maxKept = 32

// A writeBuffer collects the changes of one bucket before they are passed to bbolt. This saves
// work in three ways:
//
//   - A key that changes several times is written once.
//   - The B-tree does not change between flushes, so reads can reuse one cursor (see walker).
//   - The changes are sorted, so bbolt moves fewer entries within a page.
//
// All transactions reuse the buffer's memory. The buffer has its own hash table, because a Go
// map would allocate each key.
type writeBuffer struct {
	bucket *bolt.Bucket // nil until the current transaction uses the bucket
	stored walker       // reads the keys that are not in the buffer

	writes []bufferedWrite
	keys   []byte // memory for all bufferedWrite.key slices
	// slots is a hash table with linear probing. A free slot is 0. The value i+1 refers to
	// writes[i].
	slots [2 * maxBuffered]uint16

	deletions [][]byte // scratch list for flush
}

// A bufferedWrite is the latest change of a key.
type bufferedWrite struct {
	key, value []byte
	deleted    bool
}

// attach prepares the buffer for a bucket of a new transaction.
func (b *writeBuffer) attach(bucket *bolt.Bucket) {
	b.bucket, b.stored = bucket, walker{cursor: bucket.Cursor(), last: b.stored.last}
}

// detach discards the buffered changes and all references to the transaction.
func (b *writeBuffer) detach() {
	b.reset()
	b.bucket, b.stored = nil, walker{last: b.stored.last}
}

// find returns the current value of a key and reports whether the key exists.
func (b *writeBuffer) find(key []byte) (value []byte, ok bool) {
	if i := *b.slot(key); i > 0 {
		return b.writes[i-1].value, !b.writes[i-1].deleted
	}
	return b.stored.find(key)
}

// slot returns the key's slot in the hash table. For a new key it returns a free slot.
func (b *writeBuffer) slot(key []byte) *uint16 {
	for h := fold(0, key); ; h++ {
		slot := &b.slots[h%uint64(len(b.slots))]
		if *slot == 0 || bytes.Equal(b.writes[*slot-1].key, key) {
			return slot
		}
	}
}

// write records a new value or a deletion. It copies the key, but not the value.
func (b *writeBuffer) write(key, value []byte, deleted bool) error {
	slot := b.slot(key)
	if *slot == 0 {
		b.keys = append(b.keys, key...)
		b.writes = append(b.writes, bufferedWrite{key: b.keys[len(b.keys)-len(key):]})
		*slot = uint16(len(b.writes))
	}
	w := &b.writes[*slot-1]
	w.value, w.deleted = value, deleted
	if len(b.writes) == maxBuffered {
		return b.flush()
	}
	return nil
}

// flush passes the changes to bbolt. For each insertion or deletion, bbolt moves all later
// entries of the page. To minimise these moves, flush deletes in descending key order, and then
// inserts in ascending key order.
func (b *writeBuffer) flush() error {
	if len(b.writes) == 0 {
		return nil
	}
	defer b.reset()
	puts := b.writes[:0]
	// Separate deletions from puts. Each list is usually in order already, so sorting two lists
	// is fast.
	for _, w := range b.writes {
		if w.deleted {
			b.deletions = append(b.deletions, w.key)
		} else {
			puts = append(puts, w)
		}
	}
	slices.SortFunc(b.deletions, bytes.Compare)
	slices.Reverse(b.deletions)
	for _, key := range b.deletions {
		// Delete through the existing cursor. Bucket.Delete would allocate a new cursor for
		// each key.
		if k, _ := b.stored.cursor.Seek(key); bytes.Equal(k, key) {
			if err := b.stored.cursor.Delete(); err != nil {
				return err
			}
		}
	}
	slices.SortFunc(puts, func(x, y bufferedWrite) int { return bytes.Compare(x.key, y.key) })
	for _, w := range puts {
		if err := b.bucket.Put(w.key, w.value); err != nil {
			return err
		}
	}
	return nil
}

func (b *writeBuffer) reset() {
	if len(b.writes) > 0 {
		clear(b.writes)
		clear(b.slots[:])
		b.writes, b.keys, b.deletions = b.writes[:0], b.keys[:0], b.deletions[:0]
		b.stored.placed = false
	}
}

// writeBuffers holds one writeBuffer for each bucket.
type writeBuffers [bucketCount]writeBuffer

func (all *writeBuffers) detach() {
	for id := range all {
		all[id].detach()
	}
}

// flushLarge flushes the buffers that hold more than maxKept keys.
func (all *writeBuffers) flushLarge() error {
	for id := range bucketCount {
		if len(all[id].writes) <= maxKept {
			continue
		}
		if err := all[id].flush(); err != nil {
			return id.writeError(err)
		}
	}
	return nil
}
