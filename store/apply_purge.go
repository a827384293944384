package store

import (
	"encoding/binary"
	"fmt"
)

// These constants limit the work of one Purge command, so that it does not delay other Raft log
// entries. In each bucket, a Purge stops after about purgeScanFactor * max(Purge.Limit,
// minPurgeScan) records. The next Purge continues where this one stopped.
const (
	purgeScanFactor = 4
	minPurgeScan    = 256
	maxPurgeLimit   = 10_000 // upper bound for Purge.Limit
)

func (t *txn) purge(c *Purge) *PurgeResult {
	limit := int(min(c.Limit, maxPurgeLimit))
	if limit == 0 {
		limit = maxPurgeLimit
	}
	maxRecords := purgeScanFactor * max(limit, minPurgeScan)
	r := &PurgeResult{}
	r.Messages, r.More = t.purgeMessages(c.Before, limit, maxRecords)
	r.More = t.purgeAttempts(c.Before, maxRecords) || r.More
	r.More = t.purgeSends(maxRecords) || r.More
	r.More = t.purgeOrphans(maxRecords) || r.More
	r.More = t.dropRecent(maxRecords) || r.More
	r.More = t.dropIncomingDigests(maxRecords) || r.More
	r.More = dropHistories(t, maxRecords) || r.More
	r.More = t.purgeDays(maxRecords) || r.More
	return r
}

// purgeMessages deletes messages that reached a final state before the given time. A message is
// kept while its receipt is queued for the ESME.
//
// The scan goes from the oldest message to the newest. It is complete at the first message
// accepted at or after the given time. The next Purge then starts again with the oldest
// message.
func (t *txn) purgeMessages(before int64, limit, maxRecords int) (deleted int, more bool) {
	var gone []Number
	c := t.bucket(bktStates).Cursor()
	k, raw := c.Seek(key8(t.meta.purgeMessage))
	for ; k != nil; k, raw = c.Next() {
		n := Number(binary.BigEndian.Uint64(k))
		s, err := decodeStatus(raw)
		if err != nil {
			t.fail(fmt.Errorf("status of message %s: %w", n, err))
			break
		}
		if s.AcceptedAt >= before {
			k = nil
			break
		}
		if len(gone) == limit || maxRecords == 0 {
			t.meta.purgeMessage, more = uint64(n), true
			break
		}
		maxRecords--
		if s.State == StateFinal && s.ChangedAt < before && !t.receiptWaits(n, &s) && !neededByPartner(t, n, &s, before) {
			gone = append(gone, n)
		}
	}
	if k == nil {
		t.meta.purgeMessage = 0
	}
	for _, n := range gone {
		t.leave(n)
		t.del(bktStates, key8(uint64(n)))
		t.del(bktMessages, key8(uint64(n)))
		t.meta.states[StateFinal]--
	}
	return len(gone), more
}

// receiptWaits reports whether the receipt of a final message is still queued for the ESME.
func (t *txn) receiptWaits(n Number, s *Status) bool {
	if s.Receipt == 0 {
		return false
	}
	_, v := t.message(n)
	return t.get(bktOutbox, outboxKey(string(v.account), s.Receipt)) != nil
}

// purgeAttempts deletes the records of API calls that began before the given time. All messages
// of such a call must also have become final before that time.
func (t *txn) purgeAttempts(before int64, maxRecords int) (more bool) {
	var gone []AttemptID
	c := t.bucket(bktAttempts).Cursor()
	k, raw := c.Seek(key8(t.meta.purgeAttempt))
	for ; k != nil; k, raw = c.Next() {
		id := AttemptID(binary.BigEndian.Uint64(k))
		a, err := decodeAttempt(raw)
		if err != nil {
			t.fail(fmt.Errorf("attempt %d: %w", id, err))
			break
		}
		if a.begun >= before {
			k = nil
			break
		}
		if maxRecords <= 0 {
			t.meta.purgeAttempt, more = uint64(id), true
			break
		}
		maxRecords -= len(a.members)
		if t.allEnded(&a, before) {
			gone = append(gone, id)
			if a.bizID != "" {
				t.view.bizGone(a.bizID, id)
			}
		}
	}
	if k == nil {
		t.meta.purgeAttempt = 0
	}
	for _, id := range gone {
		t.del(bktAttempts, key8(uint64(id)))
	}
	t.view.oldestAttempt = AttemptID(t.meta.nextAttempt + 1)
	if k, _ := t.bucket(bktAttempts).Cursor().First(); k != nil {
		t.view.oldestAttempt = AttemptID(binary.BigEndian.Uint64(k))
	}
	return more
}

// allEnded reports whether every message of an API call became final before the given time.
// Messages that are already deleted are ignored.
func (t *txn) allEnded(a *attemptRecord, before int64) bool {
	for i := range a.members {
		s, ok := t.status(a.members[i].number)
		if ok && (s.State != StateFinal || s.ChangedAt >= before) {
			return false
		}
	}
	return true
}

// purgeSends deletes expired records from bktSends. Each record counts a sent message towards
// the limits of its phone number.
func (t *txn) purgeSends(maxRecords int) (more bool) {
	old := t.meta.clock - chargeRetention
	return t.purgeFront(bktSends, maxRecords, func(k, raw []byte) bool {
		if int64(binary.BigEndian.Uint64(k)) > old {
			return false
		}
		key, _, err := decodeSend(raw)
		t.fail(err)
		t.phones.DeleteFunc(string(key), func(s spent) bool { return s.at <= old })
		return true
	})
}

// purgeOrphans deletes delivery reports that match no API call and are older than keptOrphans.
func (t *txn) purgeOrphans(maxRecords int) (more bool) {
	return t.purgeFront(bktOrphans, maxRecords, func(k, raw []byte) bool {
		r, at, err := decodeOrphan(raw)
		t.fail(err)
		if at > t.meta.clock-keptOrphans {
			return false
		}
		t.view.orphanGone(r.BizID, binary.BigEndian.Uint64(k))
		return true
	})
}

// purgeFront deletes at most maxRecords entries from the start of a bucket. It stops at the
// first entry for which the callback returns false.
func (t *txn) purgeFront(id bucketID, maxRecords int, gone func(k, raw []byte) bool) (more bool) {
	if maxRecords <= 0 {
		return false
	}
	var keys [][]byte
	c := t.bucket(id).Cursor()
	for k, raw := c.First(); k != nil && gone(k, raw); k, raw = c.Next() {
		keys = append(keys, k)
		if len(keys) == maxRecords {
			more = true
			break
		}
	}
	for _, k := range keys {
		t.del(id, k)
	}
	return more
}
