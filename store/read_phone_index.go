package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// These constants set the size of a phoneBlock's Bloom filter. With 16 bits per phone number,
// the false positive rate is about 1 in 1,700.
const (
	blockPhones = 4096
	blockBits   = 16 * blockPhones
	blockProbes = 8
)

// A phoneIndex finds the attempts (API calls) for a phone number. It has one Bloom filter per
// range of attempts, oldest first. The index is kept in memory, where it takes two bytes per
// message. An index on disk would need one random write per message.
type phoneIndex []*phoneBlock

// A phoneBlock is a Bloom filter of the phone numbers in a range of attempts. Only the last
// block of an index changes.
type phoneBlock struct {
	attemptRange
	phones int
	bits   *[blockBits / 8]byte
}

// An attemptRange is a range of attempt ids that includes both ends.
type attemptRange struct{ first, last AttemptID }

// A phoneEntry pairs an attempt with the hash of one of its phone numbers.
type phoneEntry struct {
	attempt AttemptID
	hash    uint64
}

func phoneHash[T string | []byte](phone T) uint64 { return fold(0, []byte(phone)) }

// phoneBit returns the position of the i-th filter bit for a hash.
func phoneBit(hash, i uint64) (octet uint64, mask byte) {
	bit := (hash + i*(hash>>32|1)) % blockBits
	return bit / 8, 1 << (bit % 8)
}

// The method "begun" collects the phone numbers of a new attempt. After the commit,
// phoneIndex.change adds them to the index.
func (c *changes) begun(id AttemptID, a *attemptRecord) {
	for i := range a.members {
		c.phones = append(c.phones, phoneEntry{id, phoneHash(a.members[i].phone)})
	}
}

// add adds an entry. Entries must come in ascending order of attempts. All entries of an
// attempt go into the same block.
func (x *phoneIndex) add(e phoneEntry) {
	if n := len(*x); n == 0 || (*x)[n-1].phones >= blockPhones && (*x)[n-1].last != e.attempt {
		*x = append(*x, &phoneBlock{attemptRange: attemptRange{first: e.attempt}, bits: new([blockBits / 8]byte)})
	}
	b := (*x)[len(*x)-1]
	b.last = e.attempt
	b.phones++
	for i := range uint64(blockProbes) {
		octet, mask := phoneBit(e.hash, i)
		b.bits[octet] |= mask
	}
}

// change updates the index after a commit. It adds the new attempts and drops the blocks that
// contain only purged attempts.
func (x *phoneIndex) change(c *changes) {
	for _, e := range c.phones {
		x.add(e)
	}
	gone := 0
	for gone < len(*x) && (*x)[gone].last < c.oldestAttempt {
		gone++
	}
	if gone > 0 {
		*x = slices.Clone((*x)[gone:]) // readers may still use the old slice
	}
}

// ranges returns the ranges that may contain the hashed phone number, newest first.
func (x phoneIndex) ranges(hash uint64) (found []attemptRange) {
	for i := len(x) - 1; i >= 0; i-- {
		if b := x[i]; b.mayHave(hash) {
			found = append(found, b.attemptRange)
		}
	}
	return found
}

func (b *phoneBlock) mayHave(hash uint64) bool {
	for i := range uint64(blockProbes) {
		if octet, mask := phoneBit(hash, i); b.bits[octet]&mask == 0 {
			return false
		}
	}
	return true
}

// A SentMessage is a message that was delivered or may have been delivered.
type SentMessage struct {
	Message Message
	Route   string
	// Template is the TemplateCode of the API call. It is a separate field because a multipart
	// Message does not store a TemplateCode.
	Template string
	At       int64 // start of the API call, in Unix ms
}

// SentTo returns up to limit messages that were sent to a phone number, newest first. It omits
// failed and purged messages.
func (s *Store) SentTo(phone string, limit int) (sent []SentMessage, err error) {
	hash := phoneHash(phone)
	s.mu.RLock()
	full := s.view.phones[:max(len(s.view.phones)-1, 0)] // full blocks never change, so they can be read without the lock
	ranges := s.view.phones[len(full):].ranges(hash)
	s.mu.RUnlock()
	for _, r := range append(ranges, full.ranges(hash)...) {
		err := s.read(func(tx *bolt.Tx) error {
			more, err := r.sentTo(tx, phone, limit-len(sent))
			sent = append(sent, more...)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("read the messages to a phone number: %w", err)
		}
		if len(sent) >= limit {
			break
		}
	}
	return sent, nil
}

// sentTo is like Store.SentTo, but searches only the attempts in r.
func (r attemptRange) sentTo(tx *bolt.Tx, phone string, limit int) (sent []SentMessage, err error) {
	err = r.eachCallTo(tx, phone, func(c callToPhone) (bool, error) {
		switch m, st, err := readMessages(tx).read(c.member.number); {
		case errors.Is(err, ErrNotFound): // the message was purged, but its attempt is still stored
		case err != nil:
			return false, err
		case st.Attempt == c.id && st.mayHaveArrived():
			// Only the attempt knows a replacement signature, and the class and signature of a multipart message.
			m.Class = cmp.Or(c.member.class, m.Class)
			m.SignName = cmp.Or(c.member.signName, m.SignName)
			sent = append(sent, SentMessage{Message: m, Route: c.attempt.route, Template: c.attempt.template, At: c.attempt.begun})
		}
		return len(sent) < limit, nil
	})
	return sent, err
}

// A callToPhone describes one message to a phone number, and the API call that carried the
// message.
type callToPhone struct {
	id      AttemptID
	attempt attemptRecord
	member  memberRecord
}

// eachCallTo calls visit for each attempt in r that contains the phone number, newest first. It
// stops when visit returns false.
func (r attemptRange) eachCallTo(tx *bolt.Tx, phone string, visit func(callToPhone) (more bool, err error)) error {
	c, digits := bktAttempts.find(tx).Cursor(), []byte(phone)
	k, raw := c.Seek(key8(uint64(r.last)))
	if k == nil {
		k, raw = c.Last()
	}
	for ; k != nil; k, raw = c.Prev() {
		id := AttemptID(binary.BigEndian.Uint64(k))
		if id < r.first {
			break
		}
		if id > r.last || !bytes.Contains(raw, digits) {
			continue
		}
		a, err := decodeAttempt(raw)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(a.members, func(m memberRecord) bool { return m.phone == phone }); i >= 0 {
			if more, err := visit(callToPhone{id, a, a.members[i]}); !more || err != nil {
				return err
			}
		}
	}
	return nil
}

// mayHaveArrived reports whether the message may have reached the phone.
func (s *Status) mayHaveArrived() bool {
	if s.State == StateFinal {
		return s.Ending == EndDelivered || s.Ending == EndUnknown
	}
	return s.State == StateSending || s.State == StateSent || s.State == StateUncertain
}
