package store

import "encoding/binary"

// A digest is the hash by which duplicate messages are recognised.
type digest [16]byte

// A recentMessage is used to detect duplicate submits. It holds the number of the original
// message and the time at which duplicate detection ends. Expired records are ignored, so it
// does not matter when they are deleted.
type recentMessage struct {
	number Number
	until  int64
}

// duplicate returns the number of the original message if v is a duplicate, and 0 otherwise.
// For a submit_multi, the first accepted message counts as the original.
func (t *txn) duplicate(v *messageView) Number {
	if n := t.recentNumber(v); n != 0 {
		return t.head(n)
	}
	return 0
}

// recentNumber returns the recent message with one of the digests of v, or 0.
func (t *txn) recentNumber(v *messageView) Number {
	for _, dig := range [...][]byte{v.digest, v.exactDigest} {
		if dig == nil {
			continue
		}
		first := t.recent.Newest(digestKey(v.account, digest(dig)))
		if first != nil && first.until > t.at {
			return first.number
		}
	}
	return 0
}

// note records the digest of an accepted message, in memory and in the database.
func (t *txn) note(n Number, v *messageView) {
	until := min(t.at+v.dedupeFor, maxTime)
	t.recent.Set(digestKey(v.account, digest(v.digest)), recentMessage{number: n, until: until})
	record := append(t.arena.empty(len(digest{})+3+len(v.account)), v.digest...)
	t.put(bktRecent, recentKey(until, n), appendBytes(record, v.account, maxString))
	t.noted++
}

// The method "recent" decodes a record of the bucket bktRecent.
func (d *decoder) recent() (dig digest, account []byte) {
	copy(dig[:], d.take(len(dig)))
	return dig, d.octets(maxString)
}

// digestKey returns a key of machine.recent.
func digestKey(account []byte, dig digest) string { return string(dig[:]) + string(account) }

// dropDigestFromMemory removes the digest of message n from memory. The digest is kept if it
// now belongs to a later message.
func (m *machine) dropDigestFromMemory(account []byte, dig digest, n Number) {
	key := digestKey(account, dig)
	if r := m.recent.Newest(key); r != nil && r.number == n {
		m.recent.Delete(key)
	}
}

// forget removes a message's digest, so that the same message can be accepted again. The
// database record is deleted even if the digest is not in memory. Memory contents can differ
// between nodes after a restart, but all nodes must make the same database changes.
func (t *txn) forget(n Number, v *messageView, accepted int64) {
	t.dropDigestFromMemory(v.account, digest(v.digest), n)
	t.del(bktRecent, recentKey(min(accepted+v.dedupeFor, maxTime), n))
}

// dropRecent deletes up to maxRecords expired digests. An Accept command uses it to delete up
// to two digests for each new one. So expired digests do not accumulate between Purge commands.
func (t *txn) dropRecent(maxRecords int) (more bool) {
	return t.purgeFront(bktRecent, maxRecords, func(k, raw []byte) bool {
		if int64(binary.BigEndian.Uint64(k)) > t.at {
			return false
		}
		d := decoder{b: raw}
		dig, account := d.recent()
		t.fail(d.end())
		// A later try of a Request can have a record for the same message.
		key, n := digestKey(account, dig), Number(binary.BigEndian.Uint64(k[8:]))
		if r := t.recent.Newest(key); r != nil && r.number == n && r.until <= t.at {
			t.recent.Delete(key)
		}
		return true
	})
}
