package store

import (
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// Uncertain describes a message that may or may not have been sent.
type Uncertain struct {
	DueItem        // DueAt is the time of the next query to the provider.
	OutID   string // the bridge's id for the message's API call
	// Route is the route of the API call. It is empty if the call's record was lost in a
	// cluster recovery.
	Route   string
	Since   int64 // start of the call, in Unix ms
	Members int   // number of messages in the call
}

// Unresolved returns the uncertain messages with Number > after, in ascending order. It returns
// at most limit messages. Figures.Messages has the total number of uncertain messages.
// Unresolved always scans all of them, but its memory use depends only on limit.
func (s *Store) Unresolved(after Number, limit int) ([]Uncertain, error) {
	var list []Uncertain
	err := s.read(func(tx *bolt.Tx) error {
		cluster := string(bktMeta.find(tx).Get([]byte(metaCluster)))
		messages, attempts := readMessages(tx), bktAttempts.find(tx)
		for _, n := range unresolved(tx, after, limit) {
			m, st, err := messages.read(n)
			if err != nil {
				return err
			}
			a, err := decodeAttempt(attempts.Get(key8(uint64(st.Attempt))))
			if err != nil {
				return fmt.Errorf("attempt %d: %w", st.Attempt, err)
			}
			list = append(list, Uncertain{
				DueItem: DueItem{Number: n, DueAt: st.DueAt, Message: m, Status: st},
				OutID:   outID(cluster, a.epoch, st.Attempt), Route: a.route, Since: a.begun, Members: len(a.members),
			})
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("uncertain messages: %w", err)
	}
	return list, nil
}

// unresolved returns the message numbers for Store.Unresolved. The bktDue index is sorted by
// time, so all uncertain messages must be scanned. To save memory, the list is trimmed whenever
// it exceeds twice the limit.
func unresolved(tx *bolt.Tx, after Number, limit int) (numbers []Number) {
	limit = min(max(limit, 0), maxUnresolved)
	cut := func() {
		slices.Sort(numbers)
		numbers = numbers[:min(limit, len(numbers))]
	}
	prefix := duePrefix(ActionResolve, "")
	c := bktDue.find(tx).Cursor()
	for k, _ := c.Seek(prefix); dueUnder(k, prefix); k, _ = c.Next() {
		if _, n := parsePlace(k); n > after {
			if numbers = append(numbers, n); len(numbers) >= 2*limit+1 {
				cut()
			}
		}
	}
	cut()
	return numbers
}

// maxUnresolved is the maximum number of messages that Unresolved returns. It keeps the read
// transaction short.
const maxUnresolved = 10_000
