package store

import (
	"bytes"
	"errors"

	bolt "go.etcd.io/bbolt"
)

// Figures holds the store's statistics for monitoring. They are cheap to read, because
// Store.Apply keeps running totals.
type Figures struct {
	Messages [stateCount]uint64  // number of messages in each State
	Due      [actionCount]uint64 // number of messages by next Action, including future ones; copies count as ActionSend

	OldestSend   int64 // earliest due time of an unsent message (Unix ms), or 0
	Outbox       int   // number of receipts in the outboxes (the accounts' deliver_sm queues)
	Incoming     int   // number of incoming messages in the outboxes
	OldestOutbox int64 // when the oldest outbox entry was queued, or 0
	Unowned      int   // number of incoming messages without an account (not counted above)
	Orphans      int   // number of delivery reports that match no message
	OpenAttempts int   // number of unfinished API calls that have a provider's ID (BizID)
	Binds        int

	Index, Term uint64 // position of the last applied Raft log entry
	Clock       int64
	NextNumber  Number // message number that the next accepted message will get
	Policy      uint64 // current policy version
	FileSize    int64  // bytes in use, including free pages between used pages
}

// Figures returns the current statistics. OldestSend, OldestOutbox and FileSize are 0 if the
// store is closed.
func (s *Store) Figures() Figures {
	s.mu.RLock()
	v := &s.view
	f := Figures{
		Messages: v.meta.states, Due: v.meta.due, Orphans: v.orphanCount, OpenAttempts: v.biz.Len(), Binds: v.bindCount,
		Index: v.meta.index, Term: v.meta.term, Clock: v.meta.clock, NextNumber: Number(v.meta.nextNumber + 1), Policy: v.meta.policy,
	}
	for account, n := range v.outbox {
		f.Outbox += n - v.incoming[account]
		f.Incoming += v.incoming[account]
	}
	f.Unowned = v.outbox[NoOwner]
	f.Incoming -= f.Unowned
	s.mu.RUnlock()
	err := s.read(func(tx *bolt.Tx) error {
		f.FileSize = tx.Size()
		for _, a := range sendingActions {
			if at, ok := firstDueOfAll(tx, a, s.DueAccounts(a), 0); ok && (f.OldestSend == 0 || at < f.OldestSend) {
				f.OldestSend = at
			}
		}
		var err error
		f.OldestOutbox, err = oldestEntry(tx, s.OutboxAccounts())
		return err
	})
	if err != nil && !errors.Is(err, ErrClosed) {
		s.log.Error("cannot read the store's statistics", "err", err)
	}
	return f
}

// oldestEntry reads the first outbox entry of each account, and returns the earliest
// QueuedAt.
func oldestEntry(tx *bolt.Tx, accounts []string) (int64, error) {
	var oldest int64
	c := bktOutbox.find(tx).Cursor()
	for _, account := range accounts {
		if account == NoOwner {
			continue
		}
		prefix := namePrefix(account, 0)
		k, raw := c.Seek(prefix)
		if !bytes.HasPrefix(k, prefix) {
			continue // the outbox was emptied after the caller listed the accounts
		}
		r, err := decodeReceipt(account, 0, raw)
		if err != nil {
			return 0, err
		}
		if oldest == 0 || r.QueuedAt < oldest {
			oldest = r.QueuedAt
		}
	}
	return oldest, nil
}
