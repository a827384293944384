package store

import (
	"encoding/binary"

	bolt "go.etcd.io/bbolt"
)

// LookupResult is like Store.Lookup, but returns the message state that the client sees. If a
// delivery report is late, the bridge may send a second SMS for the message (see SecondWay).
// LookupResult combines the states of both SMS. The message is final when one SMS is delivered,
// or when both SMS are final.
func LookupResult(s *Store, n Number) (m Message, st Status, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		messages := readMessages(tx)
		if m, st, err = messages.read(n); err != nil || st.Partner < n || st.Decisive {
			return err
		}
		second, status, err := messages.read(st.Partner)
		switch {
		case status.Decisive:
			st, m.Code = st.withResultOf(&status), second.Code
		case st.State == StateFinal:
			st.State, st.Ending, st.Err, st.DoneAt, m.Code = StateSent, 0, "", 0, ""
		}
		return err
	})
	return m, st, err
}

// An AttemptScan reads the attempts (API calls) in the order in which they began.
type AttemptScan struct {
	Since     int64           // attempts that began earlier are skipped
	Templates map[string]bool // attempts with other templates are skipped
	next      uint64          // id of the next attempt to read, initially 0
}

// Read returns the next attempts that began at or before the time "until". It examines at most
// limit attempts, and reports whether it stopped at that limit. It leaves the field
// Attempt.OutID empty.
func (scan *AttemptScan) Read(s *Store, until int64, limit int) (list []Attempt, more bool, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		c := bktAttempts.find(tx).Cursor()
		if scan.next == 0 {
			scan.next = firstAttemptSince(c, scan.Since)
		}
		for k, raw := c.Seek(key8(scan.next)); k != nil && limit > 0; k, raw = c.Next() {
			r, err := decodeAttempt(raw)
			if err != nil || r.begun > until {
				return err
			}
			id := binary.BigEndian.Uint64(k)
			if scan.next, limit = id+1, limit-1; !scan.Templates[r.template] {
				continue
			}
			a := Attempt{ID: AttemptID(id), Route: r.route, Begun: r.begun, BizID: r.bizID}
			for _, m := range r.members {
				a.Members = append(a.Members, Member{Number: m.number, Phone: m.phone})
			}
			list = append(list, a)
		}
		return nil
	})
	return list, limit == 0, err
}

// firstAttemptSince returns the id of the first attempt that began at or after the given time.
// Its binary search assumes that start times grow with the ids. A cluster recovery adds
// placeholder attempts that break this order. The search can therefore miss attempts from
// before a recovery.
func firstAttemptSince(c *bolt.Cursor, since int64) uint64 {
	low, high := uint64(1), uint64(1<<63)
	for low < high {
		middle := low + (high-low)/2
		_, raw := c.Seek(key8(middle))
		if a, err := decodeAttempt(raw); err == nil && a.begun < since {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}
