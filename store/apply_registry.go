package store

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"
	"strings"

	bolt "go.etcd.io/bbolt"
)

// The size limits of a registry record, in bytes.
const (
	MaxSpace       = 64
	MaxRecordKey   = 255
	MaxRecordValue = 256 << 10
)

// A Record is an entry of the registry. The registry is a replicated key-value store for small
// data, such as pauses and opt-outs. Space is the namespace for one kind of record. Package
// store does not interpret records.
type Record struct {
	Space string
	Key   string
	Value []byte // must not be changed
	At    int64  // time of the last change, in Unix ms
}

// valid reports whether the item is within the registry's limits.
func (it *PutItem) valid() bool {
	return it.Space != "" && len(it.Space) <= MaxSpace && it.Key != "" && len(it.Key) <= MaxRecordKey && len(it.Value) <= MaxRecordValue
}

func recordKey(space, key string) []byte { return append(namePrefix(space, len(key)), key...) }

// appendRecord appends the stored form of a record's time and value.
func appendRecord(b []byte, at int64, value []byte) []byte {
	return append(binary.BigEndian.AppendUint64(b, uint64(at)), value...)
}

func decodeRecord(k, v []byte) (Record, error) {
	d := decoder{b: k}
	r := Record{Space: string(d.octets(MaxSpace)), Key: string(d.take(d.left()))}
	if d.err != nil || r.Key == "" || len(v) < 9 {
		return Record{}, fmt.Errorf("record: %w", errCodec)
	}
	r.At, r.Value = int64(binary.BigEndian.Uint64(v)), cloneOctets(v[8:])
	return r, nil
}

// putRecords applies a Put.
func (t *txn) putRecords(c *Put) *PutResult {
	r := &PutResult{Changed: make([]bool, len(c.Items))}
	for i := range c.Items {
		r.Changed[i] = t.putRecord(&c.Items[i])
	}
	return r
}

func (t *txn) putRecord(it *PutItem) bool {
	if !it.valid() {
		return false
	}
	k := recordKey(it.Space, it.Key)
	old := t.get(bktRegistry, k)
	switch {
	case old != nil && (it.Absent || len(old) >= 8 && bytes.Equal(old[8:], it.Value)):
		return false
	case old == nil && len(it.Value) == 0:
		return false
	case len(it.Value) == 0:
		t.del(bktRegistry, k)
		t.view.record(Record{Space: it.Space, Key: it.Key})
	default:
		t.put(bktRegistry, k, appendRecord(t.arena.empty(8+len(it.Value)), t.at, it.Value))
		t.view.record(Record{Space: it.Space, Key: it.Key, Value: cloneOctets(it.Value), At: t.at})
	}
	return true
}

// The method "record" queues a change of the in-memory registry. Readers see the change after
// the commit. An empty r.Value removes the record.
func (c *changes) record(r Record) {
	r.Space, r.Key = strings.Clone(r.Space), strings.Clone(r.Key)
	c.records = append(c.records, r)
	c.touch(WatchRegistry)
}

// These constants limit registry.recent. They are the maximum number of values and the maximum
// size of one value in bytes.
const (
	maxSharedValues = 4096
	maxSharedBytes  = 64
)

// A registry holds the records in memory.
type registry struct {
	spaces map[string]map[string]*sharedValue // keyed by space, then by key
	recent map[int64]*sharedValue             // values that registry.keep can reuse, keyed by Record.At
}

// A sharedValue holds the value and time of one or more records. It is immutable.
type sharedValue struct {
	value []byte
	at    int64
}

// change puts or removes a record.
func (g *registry) change(r *Record) {
	if g.spaces == nil {
		g.spaces, g.recent = map[string]map[string]*sharedValue{}, map[int64]*sharedValue{}
	}
	space := g.spaces[r.Space]
	if len(r.Value) > 0 {
		if space == nil {
			space = map[string]*sharedValue{}
			g.spaces[r.Space] = space
		}
		space[r.Key] = g.keep(r)
		return
	}
	if delete(space, r.Key); len(space) == 0 {
		delete(g.spaces, r.Space)
	}
}

// keep returns the in-memory copy of a record's value and time. Records with the same value and
// time can share one copy. This saves memory when, for example, a large opt-out list is
// imported.
func (g *registry) keep(r *Record) *sharedValue {
	if k := g.recent[r.At]; k != nil && bytes.Equal(k.value, r.Value) {
		return k
	}
	k := &sharedValue{value: r.Value, at: r.At}
	if len(r.Value) <= maxSharedBytes {
		if len(g.recent) == maxSharedValues {
			clear(g.recent)
		}
		g.recent[r.At] = k
	}
	return k
}

// Record returns a record and reports whether it exists. It reads only memory and does not
// allocate.
func (s *Store) Record(space, key string) (Record, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	v, ok := s.view.registry.spaces[space][key]
	if !ok {
		return Record{}, false
	}
	return Record{Space: space, Key: key, Value: v.value, At: v.at}, true
}

// RecordCount returns the number of records in a namespace.
func (s *Store) RecordCount(space string) int {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.view.registry.spaces[space])
}

// RegistryVersion returns a number that increases with each committed change of the registry. A
// cache should read this version before it reads the records. When the version changes, the
// cache must reload the records. The number is local to this process.
func (s *Store) RegistryVersion() uint64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.registryVersion
}

// Records returns up to limit records of a namespace, in byte order of their keys. It returns
// only records with Key > after.
func (s *Store) Records(space, after string, limit int) ([]Record, error) {
	var records []Record
	err := s.read(func(tx *bolt.Tx) error {
		prefix, from := namePrefix(space, 0), recordKey(space, after)
		c := bktRegistry.find(tx).Cursor()
		k, v := c.Seek(from)
		if bytes.Equal(k, from) {
			k, v = c.Next()
		}
		for ; bytes.HasPrefix(k, prefix) && len(records) < limit; k, v = c.Next() {
			r, err := decodeRecord(k, v)
			if err != nil {
				return err
			}
			records = append(records, r)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("records: %w", err)
	}
	return records, nil
}

// RecordsWithPrefix yields the records of a namespace whose keys have a prefix, and come after prefix+after,
// in byte order. An error is the last item. No transaction is open while the caller runs.
func (s *Store) RecordsWithPrefix(space, prefix, after string) iter.Seq2[Record, error] {
	const maxPage = 4096 // records in one read transaction
	return func(yield func(Record, error) bool) {
		last := prefix + after
		for page := 1; ; page = min(4*page, maxPage) { // Most prefixes have no record.
			records, err := s.Records(space, last, page)
			if err != nil {
				yield(Record{}, err)
				return
			}
			for _, r := range records {
				if !strings.HasPrefix(r.Key, prefix) || !yield(r, nil) {
					return
				}
				last = r.Key
			}
			if len(records) < page {
				return
			}
		}
	}
}
