package store

import (
	"bytes"
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// AuditVersion is the minimum cluster version for the Audit command.
const AuditVersion = 4

// MaxAuditEntry is the maximum size of Audit.Entry, in bytes.
const MaxAuditEntry = 16 << 10

// These are the bbolt keys of the audit log. They are in the meta bucket, so snapshots and
// backups contain the log. The first three constants are key prefixes. Their comments have the
// form "rest of the key → value".
const (
	metaAuditEntry  = "audit/entry/" // sequence number → time, id, entry
	metaAuditID     = "audit/id/"    // id → sequence number
	metaAuditSlot   = "audit/slot/"  // ring buffer slot → sequence number (see Audit.Cap)
	metaAuditSeq    = "audit/seq"    // last sequence number used
	metaAuditCapped = "audit/capped" // number of entries ever appended with Audit.Cap > 0

	auditHeader = 16 // size of the time and id that precede an entry

	// Each Audit command adds one entry and deletes up to auditPurge expired entries. If the
	// leader's clock is far ahead, all entries appear expired. The limit keeps one command from
	// deleting the whole log.
	auditPurge = 4
)

// Audit is the command that appends an entry to the audit log. It also deletes a few expired
// entries. Its result is None.
type Audit struct {
	ID    uint64 // a repeated command with the same ID has no effect
	Entry []byte // the store does not interpret these bytes
	// KeepFor is the age in ms at which entries expire. With 0, entries never expire.
	KeepFor int64
	// If Cap is positive, the entry goes into a ring buffer with Cap slots. When the ring is
	// full, each new entry replaces the oldest one.
	Cap uint64
}

// An AuditRecord is a stored entry of the audit log.
type AuditRecord struct {
	Seq   uint64
	Entry []byte
}

func (*Audit) kind() Kind { return KindAudit }

func (m *Audit) walk(c *codec) {
	c.uint64(&m.ID)
	c.octets(&m.Entry, MaxAuditEntry)
	c.time(&m.KeepFor)
	c.uint64(&m.Cap)
}

func auditKey(prefix string, n uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix), n)
}

func applyAudit(t *txn, c *Audit) None {
	id := auditKey(metaAuditID, c.ID)
	if t.get(bktMeta, id) != nil {
		return None{}
	}
	seq := incrementMeta(t, metaAuditSeq)
	t.put(bktMeta, id, key8(seq))
	t.put(bktMeta, auditKey(metaAuditEntry, seq), appendRecord(nil, t.at, append(key8(c.ID), c.Entry...)))
	if c.Cap > 0 {
		slot := auditKey(metaAuditSlot, incrementMeta(t, metaAuditCapped)%c.Cap)
		deleteAudit(t, auditKey(metaAuditEntry, metaNumber(t, slot)))
		t.put(bktMeta, slot, key8(seq))
	}
	for range auditPurge {
		// Seek finds the oldest entry. The log cannot be empty, because an entry was just
		// added.
		k, v := t.bucket(bktMeta).Cursor().Seek([]byte(metaAuditEntry))
		if c.KeepFor == 0 || len(v) < auditHeader || int64(binary.BigEndian.Uint64(v)) >= t.at-c.KeepFor {
			break
		}
		deleteAudit(t, k)
	}
	return None{}
}

// metaNumber returns the number under a key of the meta bucket, or 0.
func metaNumber(t *txn, key []byte) uint64 {
	if v := t.get(bktMeta, key); len(v) == 8 {
		return binary.BigEndian.Uint64(v)
	}
	return 0
}

func incrementMeta(t *txn, key string) uint64 {
	n := metaNumber(t, []byte(key)) + 1
	t.put(bktMeta, []byte(key), key8(n))
	return n
}

func deleteAudit(t *txn, key []byte) {
	if v := t.get(bktMeta, key); len(v) >= auditHeader {
		t.del(bktMeta, auditKey(metaAuditID, binary.BigEndian.Uint64(v[8:])))
		t.del(bktMeta, key)
	}
}

// ReadAudit returns up to limit entries of the audit log with Seq > after, in order of Seq.
func ReadAudit(s *Store, after uint64, limit int) ([]AuditRecord, error) {
	var records []AuditRecord
	err := s.read(func(tx *bolt.Tx) error {
		c := bktMeta.find(tx).Cursor()
		k, v := c.Seek(append(auditKey(metaAuditEntry, after), 0))
		for ; bytes.HasPrefix(k, []byte(metaAuditEntry)) && len(records) < limit; k, v = c.Next() {
			if len(k) != len(metaAuditEntry)+8 || len(v) < auditHeader {
				return errCodec
			}
			records = append(records, AuditRecord{binary.BigEndian.Uint64(k[len(metaAuditEntry):]), cloneOctets(v[auditHeader:])})
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the audit log: %w", err)
	}
	return records, nil
}
