package store

import (
	"encoding/binary"
	"errors"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// schemaVersion identifies the file layout. A file with another layout is refused.
const schemaVersion = 6

// The keys of the meta bucket.
const (
	metaSchema        = "schema"        // schemaVersion, in 2 bytes
	metaCluster       = "cluster"       // the cluster id
	metaState         = "state"         // the encoded meta struct
	metaConfiguration = "configuration" // the latest Raft configuration
	metaEpoch         = "epoch"         // key prefix for past epochs (see epochKey)
	metaGap           = "gap"           // key prefix for ranges of skipped attempt numbers (see Skip)
)

// actionCount and stateCount are the sizes of arrays indexed by Action.counter and State.
const (
	actionCount = int(ActionPrefer) + 1
	stateCount  = int(StateJoined) + 1
)

// meta holds the state's counters and cursors. Every Apply rewrites it.
type meta struct {
	clusterVersion uint64
	// Each cluster recovery increments the epoch. The epoch is part of the ID (OutId) of every
	// API call.
	epoch uint64

	index, term uint64 // position of the last applied Raft log entry
	confIndex   uint64 // index of the latest Raft configuration
	clock       int64  // highest timestamp of all applied entries

	// Despite their names, the five "next" fields hold the last value that was assigned.
	nextNumber  uint64
	nextAttempt uint64
	nextReceipt uint64
	nextOrphan  uint64
	nextSend    uint64
	policy      uint64 // current policy version

	purgeMessage uint64 // message number at which the next Purge continues
	purgeAttempt uint64

	// The field "named" is 1 after the Genesis command has set the cluster id. Until then, the
	// id comes from Options.ClusterID.
	named uint64
	hash  uint64 // rolling hash of the applied entries
	// markIndex is the log index of the last Mark command. Nodes compare their hashes at that
	// index.
	markIndex uint64
	markHash  uint64 // hash at the last Mark command

	lineage Lineage // random id, set when the cluster is created or recovered

	states [stateCount]uint64  // number of messages in each State
	due    [actionCount]uint64 // number of messages that wait for each Action
}

// fields lists the numeric fields in their stored order. A new field goes at the end and needs
// a new schema version.
func (m *meta) fields() []*uint64 {
	f := []*uint64{
		&m.clusterVersion, &m.epoch, &m.index, &m.term, &m.confIndex,
		&m.nextNumber, &m.nextAttempt, &m.nextReceipt, &m.nextOrphan, &m.nextSend, &m.policy,
		&m.purgeMessage, &m.purgeAttempt, &m.named, &m.hash, &m.markIndex, &m.markHash,
	}
	for i := range m.states {
		f = append(f, &m.states[i])
	}
	for i := range m.due {
		f = append(f, &m.due[i])
	}
	return f
}

func (m *meta) walk(c *codec) {
	c.time(&m.clock)
	for _, f := range m.fields() {
		c.uint64(f)
	}
	c.fixed(m.lineage[:])
}

func (m *meta) encode(b []byte) []byte {
	c := codec{writes: true, out: b}
	m.walk(&c)
	return c.out
}

func decodeMeta(b []byte) (m meta, err error) {
	c := codec{in: decoder{b: b}}
	m.walk(&c)
	return m, c.in.end()
}

// A SchemaError is returned by Open and Restore if this program does not support the file's
// layout.
type SchemaError struct{ Schema uint16 }

func (e *SchemaError) Error() string {
	return fmt.Sprintf("the file has schema %d, this program reads schema %d", e.Schema, schemaVersion)
}

var errNotAStore = errors.New("not a state file: a bucket or record is missing")

// A header is the metadata that Open, Restore and Snapshot read from a file first.
type header struct {
	meta          meta
	cluster       string
	configuration []byte
}

// readHeader reads and checks the metadata of a file.
func readHeader(tx *bolt.Tx) (header, error) {
	b := bktMeta.find(tx)
	if b == nil {
		return header{}, errNotAStore
	}
	schema := b.Get([]byte(metaSchema))
	if len(schema) != 2 {
		return header{}, errNotAStore
	}
	if v := binary.BigEndian.Uint16(schema); v != schemaVersion {
		return header{}, &SchemaError{Schema: v}
	}
	for id := range bucketCount {
		if id.find(tx) == nil {
			return header{}, errNotAStore
		}
	}
	m, err := decodeMeta(b.Get([]byte(metaState)))
	if err != nil {
		return header{}, fmt.Errorf("meta: %w", err)
	}
	if err := checkVersion(m.clusterVersion); err != nil {
		return header{}, err
	}
	return header{
		meta:          m,
		cluster:       string(b.Get([]byte(metaCluster))),
		configuration: cloneOctets(b.Get([]byte(metaConfiguration))),
	}, nil
}

// initialise makes the buckets of an empty file.
func initialise(tx *bolt.Tx, cluster string) error {
	for id := range bucketCount {
		if _, err := tx.CreateBucket(id.name()); err != nil {
			return fmt.Errorf("bucket %s: %w", id.name(), err)
		}
	}
	m := meta{clusterVersion: firstVersion, epoch: 1}
	b := bktMeta.find(tx)
	return errors.Join(
		b.Put([]byte(metaSchema), binary.BigEndian.AppendUint16(nil, schemaVersion)),
		b.Put([]byte(metaCluster), []byte(cluster)),
		b.Put([]byte(metaState), m.encode(nil)),
	)
}

// cloneOctets returns a copy of b that stays valid after the bbolt transaction ends. If b is
// nil, it returns nil.
func cloneOctets(b []byte) []byte {
	if b == nil {
		return nil
	}
	return append([]byte{}, b...)
}
