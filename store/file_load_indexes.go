package store

import (
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"

	"smppbridge/store/internal/multimap"
)

// The functions in this file rebuild the large in-memory indexes, which can have an entry for
// every message. To keep startup fast, they read each bucket in key order and allocate no
// memory per record.

// scan calls visit for each record of a bucket, in key order.
func scan(b *bolt.Bucket, id bucketID, visit func(k, v []byte) error) error {
	if err := b.ForEach(visit); err != nil {
		return fmt.Errorf("bucket %s: %w", id.name(), err)
	}
	return nil
}

// loadCharges builds the index of recently sent messages from the bucket "sends". The store
// uses this index to enforce the limits per phone number.
func loadCharges(sends *bolt.Bucket) (*multimap.Map[spent], error) {
	return multimap.Build(sends.Stats().KeyN, func(add func([]byte, spent)) error {
		return scan(sends, bktSends, func(k, v []byte) error {
			key, amount, err := decodeSend(v)
			if err != nil || len(k) != 16 {
				return fmt.Errorf("entry: %w", errCodec)
			}
			add(key, spent{at: int64(binary.BigEndian.Uint64(k)), seq: binary.BigEndian.Uint64(k[8:]), amount: amount})
			return nil
		})
	})
}

// loadDigests builds the index for duplicate detection from the bucket named "recent". If two
// records have the same digest, lookups return the record that expires later.
func loadDigests(recent *bolt.Bucket) (*multimap.Map[recentMessage], error) {
	return multimap.Build(recent.Stats().KeyN, func(add func([]byte, recentMessage)) error {
		var key []byte
		return scan(recent, bktRecent, func(k, v []byte) error {
			d := decoder{b: v}
			dig, account := d.recent()
			if err := d.end(); err != nil || len(k) != 16 && len(k) != 16+len(dig) {
				return fmt.Errorf("entry: %w", errCodec)
			}
			until, n := parsePlace(k[:16])
			key = append(append(key[:0], dig[:]...), account...) // the same key layout as in digestKey
			add(key, recentMessage{number: n, until: until})
			return nil
		})
	})
}

// loadAttempts builds two indexes of attempts (API calls). One is by phone number. The other is
// by BizID, the provider's id for an API call.
func (l *loadedState) loadAttempts(tx *bolt.Tx) error {
	open, err := countOpen(tx)
	if err != nil {
		return err
	}
	l.view.biz, err = multimap.Build(open.attempts, func(add func([]byte, bizEntry)) error {
		return scan(bktAttempts.find(tx), bktAttempts, func(k, v []byte) error {
			id := AttemptID(binary.BigEndian.Uint64(k))
			bizID, err := scanAttempt(v, func(phone []byte) { l.view.phones.add(phoneEntry{id, phoneHash(phone)}) })
			if n := open.of(id); n > 0 && len(bizID) > 0 {
				add(bizID, bizEntry{attempt: id, open: n})
			}
			return err
		})
	})
	return err
}

// scanAttempt passes each phone number of an encoded attempt to visit, and returns the BizID. It
// reads the fields in the order of attemptRecord.walk.
func scanAttempt(raw []byte, visit func(phone []byte)) (bizID []byte, err error) {
	d := decoder{b: raw}
	d.uvarint()       // epoch
	d.uvarint()       // start time
	d.skip(maxString) // route
	d.skip(maxString) // template
	bizID = d.octets(maxString)
	for range d.count(4) {
		d.number()
		visit(d.octets(maxString))
		d.octet() // segments
		if sends := d.uvarint(); sends > 0 {
			d.uvarint() // firstSend
		}
	}
	return bizID, d.err
}

// openCounts holds the number of unfinished messages of each attempt (API call). Attempt ids
// are mostly consecutive, so the counts are stored in arrays. Each array covers openBlock ids.
type openCounts struct {
	blocks   map[AttemptID]*[openBlock]uint32 // the key is the attempt id divided by openBlock
	attempts int                              // number of attempts with unfinished messages
}

const openBlock = 256

func (c *openCounts) of(id AttemptID) int {
	if block := c.blocks[id/openBlock]; block != nil {
		return int(block[id%openBlock])
	}
	return 0
}

// countOpen counts the messages that are not final, grouped by their latest attempt.
func countOpen(tx *bolt.Tx) (*openCounts, error) {
	c := &openCounts{blocks: map[AttemptID]*[openBlock]uint32{}}
	return c, scan(bktStates.find(tx), bktStates, func(_, v []byte) error {
		if len(v) < statusSize {
			return fmt.Errorf("status size: %w", errCodec)
		}
		id := AttemptID(binary.BigEndian.Uint64(v[statusAttemptOffset:]))
		if id == 0 || encodedState(v) == StateFinal {
			return nil
		}
		block := c.blocks[id/openBlock]
		if block == nil {
			block = new([openBlock]uint32)
			c.blocks[id/openBlock] = block
		}
		if block[id%openBlock]++; block[id%openBlock] == 1 {
			c.attempts++
		}
		return nil
	})
}
