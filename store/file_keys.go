package store

import (
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// A bucketID identifies a bucket of the bbolt state file.
type bucketID int

// The buckets. doc.go describes their contents.
const (
	bktMeta bucketID = iota
	bktTokens
	bktNodes
	bktMessages
	bktStates
	bktAttempts
	bktSends
	bktDue
	bktParts
	bktOutbox
	bktOrphans
	bktMeters
	bktBinds
	bktPolicy
	bktGroups
	bktRecent
	bktRegistry
	bktHeard
	bktDays
	bucketCount
)

// name is the bucket's key in the file.
func (id bucketID) name() []byte {
	return []byte([bucketCount]string{
		"meta", "tokens", "nodes", "messages", "states", "attempts", "sends", "due", "parts", "outbox", "orphans",
		"meters", "binds", "policy", "groups", "recent", "registry", "heard", "days",
	}[id])
}

// ascending reports whether the bucket's keys are mostly inserted in ascending order. Such a
// bucket can use a higher FillPercent.
func (id bucketID) ascending() bool {
	switch id {
	case bktMessages, bktStates, bktAttempts, bktSends, bktDue, bktOutbox, bktOrphans, bktGroups, bktRecent, bktHeard:
		return true
	}
	return false
}

// find returns the bucket in tx.
func (id bucketID) find(tx *bolt.Tx) *bolt.Bucket {
	b := tx.Bucket(id.name())
	if b != nil && id.ascending() {
		b.FillPercent = 0.9
	}
	return b
}

// writeError adds the bucket's name to an error. It returns nil if err is nil.
func (id bucketID) writeError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("write to %s: %w", id.name(), err)
}

// key8 returns the key of a numbered record: a message, a status, a send attempt, an unmatched
// delivery report or a policy.
func key8(n uint64) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 0, 8), n)
}

// sendKey returns a key of bktSends. These keys sort by time.
func sendKey(at int64, seq uint64) []byte {
	k := binary.BigEndian.AppendUint64(make([]byte, 0, 16), uint64(at))
	return binary.BigEndian.AppendUint64(k, seq)
}

// duePlace is the size in bytes of a time plus a message number. These two values end each key
// of bktDue, the index of scheduled actions.
const duePlace = 16

// duePrefix returns the prefix of an action's keys in bktDue. If the action sends a message,
// the prefix includes the ESME account. So each account's backlog can be read separately. Other
// actions use an empty account name.
func duePrefix(a Action, account string) []byte {
	return appendDuePrefix(make([]byte, 0, len(account)+3+duePlace), a, account)
}

func appendDuePrefix(k []byte, a Action, account string) []byte {
	if !a.Sends() {
		account = ""
	}
	return appendString(append(k, byte(a)), account, maxString)
}

// dueKey returns a key of bktDue. These keys sort by action, account and time.
func dueKey(a Action, account string, at int64, n Number) []byte {
	return appendDueKey(make([]byte, 0, 64), a, account, at, n) // this function is inlined, so the key needs no heap allocation
}

func appendDueKey(k []byte, a Action, account string, at int64, n Number) []byte {
	return appendPlace(appendDuePrefix(k, a, account), at, n)
}

func appendPlace(k []byte, at int64, n Number) []byte {
	k = binary.BigEndian.AppendUint64(k, uint64(at))
	return binary.BigEndian.AppendUint64(k, uint64(n))
}

// parsePlace reads the time and the message number at the end of a key of bktDue.
func parsePlace(k []byte) (at int64, n Number) {
	k = k[len(k)-duePlace:]
	return int64(binary.BigEndian.Uint64(k)), Number(binary.BigEndian.Uint64(k[8:]))
}

// The first message of a submit_multi is called the head. The record at memberKey maps any
// message to its head. The record at headKey maps the head to all messages of the submit_multi.
func memberKey(n Number) []byte { return groupKey(0, n) }
func headKey(n Number) []byte   { return groupKey(1, n) }

func groupKey(part byte, n Number) []byte {
	return binary.BigEndian.AppendUint64(append(make([]byte, 0, 9), part), uint64(n))
}

// recentKey returns a key of bktRecent, the bucket for detecting duplicate messages. These keys
// sort by expiry time.
func recentKey(until int64, n Number) []byte {
	k := binary.BigEndian.AppendUint64(make([]byte, 0, 16), uint64(until))
	return binary.BigEndian.AppendUint64(k, uint64(n))
}

// requestKey is like recentKey, for the record of a Request. Several of them can have the same
// message and time.
func requestKey(until int64, n Number, d digest) []byte { return append(recentKey(until, n), d[:]...) }

// namePrefix returns a key prefix that contains the name. The name's length is written first,
// so that one encoded name is never a prefix of another.
func namePrefix(name string, room int) []byte {
	k := make([]byte, 0, len(name)+3+room)
	return appendString(k, name, maxString)
}

// outboxKey returns a key of the outbox bucket, which is sorted by account and seq.
func outboxKey(account string, seq uint64) []byte {
	return appendOutboxKey(make([]byte, 0, 64), account, seq) // this function is inlined, so the key needs no heap allocation
}

func appendOutboxKey(k []byte, account string, seq uint64) []byte {
	return binary.BigEndian.AppendUint64(appendString(k, account, maxString), seq)
}

// tokenKey returns the key for the result of an Accept command. The result is stored in case
// the node retries the command. The record with seq 0 is special: it holds the lowest seq that
// the node may still retry.
func tokenKey(node string, incarnation, seq uint64) []byte {
	k := binary.BigEndian.AppendUint64(namePrefix(node, 16), incarnation)
	return binary.BigEndian.AppendUint64(k, seq)
}

func bindKey(k sessionKey) []byte {
	b := binary.BigEndian.AppendUint64(namePrefix(k.node, 16), k.incarnation)
	return binary.BigEndian.AppendUint64(b, k.session)
}

// partsKey returns the key under which the parts of a long message are collected. The argument
// "set" is the message number of the part that arrived first.
func partsKey(m *Message, set Number) []byte {
	k := namePrefix(m.Account, 32+len(m.Source.Addr)+len(m.Dest.Addr))
	k = appendAddress(k, &m.Source)
	k = appendAddress(k, &m.Dest)
	k = binary.BigEndian.AppendUint16(k, m.Segment.Ref)
	k = append(k, m.Segment.Total)
	return binary.BigEndian.AppendUint64(k, uint64(set))
}
