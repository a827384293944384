package store

import (
	"encoding/binary"
	"math/bits"
)

// Each node keeps a running hash of the commands that it has applied. Nodes compare their
// hashes to detect disk errors, memory errors and bugs. The hash does not protect against
// tampering. It covers each command's log index, time, writes, deletions and result.
//
// Writes to counters are not hashed. This includes meters (the usage of limits) and daily
// message counts. Counters are written once per database transaction, and each node groups
// commands into transactions differently. Hashing these writes would give each node a different
// hash. Instead, the store command Mark hashes the current values of all counters.

// These arbitrary odd constants come from the fractional parts of the square roots of 2, 3 and
// 5.
const (
	hashA = 0x6a09e667f3bcc909
	hashB = 0xbb67ae8584caa73b
	hashC = 0x3c6ef372fe94f82b
)

// mix combines two numbers. Each input bit affects about half of the result's bits.
func mix(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo
}

// fold adds bytes to a hash, 16 at a time.
func fold(h uint64, b []byte) uint64 {
	h = mix(h^hashA, uint64(len(b))^hashB)
	for len(b) >= 16 {
		h = mix(binary.LittleEndian.Uint64(b)^hashC, binary.LittleEndian.Uint64(b[8:])^h)
		b = b[16:]
	}
	if len(b) >= 8 {
		h = mix(binary.LittleEndian.Uint64(b)^hashC, h^hashB)
		b = b[8:]
	}
	var rest uint64
	for _, o := range b {
		rest = rest<<8 | uint64(o)
	}
	return mix(rest^hashC, h^hashA)
}

// These constants distinguish a write from a deletion in the hash.
const (
	hashPut = 0
	hashDel = 1 << 8
)

// hashChange adds a changed key, and its new value, to the hash.
func (t *txn) hashChange(how int, id bucketID, key, value []byte) {
	h := mix(t.meta.hash^uint64(how|int(id)), hashA)
	h = fold(h, key)
	if how == hashPut {
		h = fold(h, value)
	}
	t.meta.hash = h
}

// hashEntry adds a Raft log entry's index, time and command kind to the hash. It runs before
// the command is applied, and hashResult runs afterwards.
func (t *txn) hashEntry(index uint64, k Kind) {
	t.meta.hash = mix(t.meta.hash^index, uint64(t.at)<<8^uint64(k)^hashB)
}

func (t *txn) hashResult(r Result) {
	t.encoded = appendResult(t.encoded[:0], r)
	t.meta.hash = fold(t.meta.hash, t.encoded)
}

// hashRest hashes the meters, daily counts and other counters, which hashChange does not cover.
func (t *txn) hashRest() {
	t.flushMeters()
	t.flushDays()
	h := t.meta.hash
	for _, id := range [...]bucketID{bktMeters, bktDays} {
		c := t.bucket(id).Cursor()
		for k, v := c.First(); k != nil; k, v = c.Next() {
			h = fold(fold(h, k), v)
		}
	}
	m := t.meta
	// Exclude these fields. They can differ between nodes after a restore from a snapshot.
	m.index, m.term, m.confIndex = 0, 0, 0
	t.meta.hash = fold(h, m.encode(nil))
}
