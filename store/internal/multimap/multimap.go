// Package multimap provides a hash table for millions of small entries. A key can have several
// values.
//
// Unlike a Go map with string keys, the table needs no allocation per entry, and it shrinks when
// entries are deleted. If the value type has no pointers, the garbage collector does not scan the
// entries. No result depends on the hash function or its random seed.
package multimap

import (
	"hash/maphash"
	"math/bits"
	"slices"
)

// shardCount is high to keep each shard small. A small shard fits into the processor's cache
// and is resized quickly.
const shardCount = 256

// A Map maps keys to values. A key has at most 65,535 bytes. Concurrent reads are safe.
type Map[V any] struct {
	seed   maphash.Seed
	shards [shardCount]shard[V]
}

// A shard is a hash table with separate chaining. Each chain starts with its newest entry.
// Links are integers: the value n refers to entries[n-1], and 0 ends a chain.
type shard[V any] struct {
	// heads holds the first link of each chain. len(heads) is 0 or a power of two.
	heads   []uint32
	entries []entry[V] // oldest first
	keys    []byte     // the keys of all entries, concatenated
	deleted int        // number of entries that are marked as deleted
}

type entry[V any] struct {
	value     V
	hash      uint32
	next      uint32
	keyOffset uint32
	keyLength uint16
	deleted   bool
}

// New returns an empty Map.
func New[V any]() *Map[V] { return &Map[V]{seed: maphash.MakeSeed()} }

// Build creates a Map from many entries. It calls fill once, and fill calls add for each entry.
// This is much faster than repeated calls of Map.Add. The argument "expected" is an estimate of
// the number of entries.
func Build[V any](expected int, fill func(add func(key []byte, value V)) error) (*Map[V], error) {
	m := New[V]()
	capacity := (expected + expected/16) / shardCount // with a margin for uneven shards
	err := fill(func(key []byte, value V) {
		s, hash := m.locate(maphash.Bytes(m.seed, key))
		if s.entries == nil {
			s.entries, s.keys = make([]entry[V], 0, capacity), make([]byte, 0, capacity*len(key))
		}
		appendEntry(s, hash, key, value)
	})
	for i := range m.shards {
		m.shards[i].relink()
	}
	return m, err
}

// Len returns the number of values.
func (m *Map[V]) Len() (n int) {
	for i := range m.shards {
		n += len(m.shards[i].entries) - m.shards[i].deleted
	}
	return n
}

// Add adds a value to a key.
func (m *Map[V]) Add(key string, value V) {
	s, hash := m.locate(maphash.String(m.seed, key))
	appendEntry(s, hash, key, value)
	if len(s.entries) > len(s.heads) {
		s.relink()
		return
	}
	s.link(len(s.entries) - 1)
}

// Set replaces all values of a key with one value.
func (m *Map[V]) Set(key string, value V) {
	m.Delete(key)
	m.Add(key, value)
}

// Newest returns the last value that was added to a key, or nil. The pointer is valid until the
// next change of the Map.
func (m *Map[V]) Newest(key string) *V {
	s, hash := m.locate(maphash.String(m.seed, key))
	if link := s.find(s.head(hash), hash, key); link != nil {
		return &s.entries[*link-1].value
	}
	return nil
}

// AppendValues appends the values of a key to dst, oldest first.
func (m *Map[V]) AppendValues(dst []V, key string) []V {
	s, hash := m.locate(maphash.String(m.seed, key))
	start := len(dst)
	for link := s.find(s.head(hash), hash, key); link != nil; link = s.find(link, hash, key) {
		e := &s.entries[*link-1]
		dst, link = append(dst, e.value), &e.next
	}
	slices.Reverse(dst[start:])
	return dst
}

// Delete removes all values of a key.
func (m *Map[V]) Delete(key string) { m.DeleteFunc(key, func(V) bool { return true }) }

// DeleteFunc calls drop for each value of a key. It removes the value if drop returns true.
func (m *Map[V]) DeleteFunc(key string, drop func(V) bool) {
	s, hash := m.locate(maphash.String(m.seed, key))
	for link := s.find(s.head(hash), hash, key); link != nil; link = s.find(link, hash, key) {
		if e := &s.entries[*link-1]; drop(e.value) {
			*link, e.deleted = e.next, true
			s.deleted++
		} else {
			link = &e.next
		}
	}
	const minDeleted = 16 // without a minimum, a nearly empty shard would be compacted too often
	if s.deleted > max(minDeleted, len(s.entries)/2) {
		s.compact()
	}
}

// locate splits a key's hash in two. One half selects the shard, and the other half is used
// within that shard.
func (m *Map[V]) locate(hash uint64) (*shard[V], uint32) {
	return &m.shards[hash>>32%shardCount], uint32(hash)
}

// appendEntry stores an entry, but does not add it to a chain.
func appendEntry[V any, K string | []byte](s *shard[V], hash uint32, key K, value V) {
	s.entries = append(s.entries, entry[V]{value: value, hash: hash, keyOffset: uint32(len(s.keys)), keyLength: uint16(len(key))})
	s.keys = append(s.keys, key...)
}

func (s *shard[V]) key(e *entry[V]) []byte { return s.keys[e.keyOffset:][:e.keyLength] }

// head returns the first link of the chain for a hash, or nil if the shard has no chains yet.
func (s *shard[V]) head(hash uint32) *uint32 {
	if len(s.heads) == 0 {
		return nil
	}
	return &s.heads[hash&uint32(len(s.heads)-1)]
}

// find follows a chain and returns the first link that points to the key, or nil.
func (s *shard[V]) find(link *uint32, hash uint32, key string) *uint32 {
	for link != nil && *link != 0 {
		e := &s.entries[*link-1]
		if e.hash == hash && string(s.key(e)) == key {
			return link
		}
		link = &e.next
	}
	return nil
}

// link makes entry i the first of its chain.
func (s *shard[V]) link(i int) {
	head := s.head(s.entries[i].hash)
	s.entries[i].next, *head = *head, uint32(i+1)
}

// relink rebuilds the chains. To keep the chains short, it creates more chains than there are
// entries.
func (s *shard[V]) relink() {
	s.heads = make([]uint32, 1<<bits.Len(uint(len(s.entries))))
	for i := range s.entries {
		if !s.entries[i].deleted {
			s.link(i)
		}
	}
}

// compact frees the memory of deleted entries.
func (s *shard[V]) compact() {
	old := *s
	*s = shard[V]{entries: make([]entry[V], 0, len(old.entries)/2), keys: make([]byte, 0, len(old.keys)/2)}
	for i := range old.entries {
		if e := &old.entries[i]; !e.deleted {
			appendEntry(s, e.hash, old.key(e), e.value)
		}
	}
	s.relink()
}
