package main

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// A matches value links each accepted message to its receipt. Servers usually assign ascending
// message_ids, so the ids are stored in pages of consecutive ids. A message needs about 4
// bytes, and 16 more if receipts are checked. If a server assigns random numeric ids, each id
// needs a whole page.
type matches struct {
	tracking bool // whether page.origins is recorded
	pages    map[uint64]*page
	last     *page // most recently used page; matches.at is its number
	at       uint64
	other    map[string]*entry // entries for non-numeric message_ids

	accepted  uint64 // distinct ids in submit_sm_resp
	receipted uint64 // distinct ids in receipts
	both      uint64 // distinct ids in both a submit_sm_resp and a receipt
	repeated  uint64 // submit_sm_resp with a duplicate id
	doubled   uint64 // duplicate receipts
}

const pageSize = 1024 // ids per page

type page struct {
	marks   [pageSize]mark
	origins []origin // same indexes as marks; nil if matches.tracking is false
}

type entry struct {
	mark   mark
	origin origin
}

// A mark is the state of one message_id. The low 31 bits are 0 until the message is accepted.
// After that, they hold the intended send time in ticks, plus 1. The top bit is set when a
// receipt arrives.
type mark uint32

const (
	receiptMark = mark(1) << 31
	tick        = 10 * time.Microsecond // with this unit, 31 bits hold about six hours
)

// An origin records the submit_sm that got an id, and the connection of its latest receipt.
type origin struct {
	piece piece
	conn  uint32
}

func newMatches(tracking bool) matches {
	return matches{tracking: tracking, pages: make(map[uint64]*page), other: make(map[string]*entry)}
}

// find returns the mark and origin of id, and creates them if needed. The origin is nil unless
// tracking is on.
func (m *matches) find(id messageID) (*mark, *origin) {
	if !id.numeric {
		e, ok := m.other[id.text]
		if !ok {
			e = new(entry)
			m.other[id.text] = e
		}
		if !m.tracking {
			return &e.mark, nil
		}
		return &e.mark, &e.origin
	}
	if n := id.number / pageSize; m.last == nil || n != m.at {
		p, ok := m.pages[n]
		if !ok {
			p = new(page)
			if m.tracking {
				p.origins = make([]origin, pageSize)
			}
			m.pages[n] = p
		}
		m.last, m.at = p, n
	}
	i := id.number % pageSize
	if !m.tracking {
		return &m.last.marks[i], nil
	}
	return &m.last.marks[i], &m.last.origins[i]
}

// accept records that the submit_sm_resp for p contained id. It reports whether the receipt has
// already arrived.
func (m *matches) accept(id messageID, at time.Duration, p piece) bool {
	k, from := m.find(id)
	if *k&^receiptMark != 0 {
		m.repeated++
		return false
	}
	*k |= mark(min(at/tick+1, time.Duration(receiptMark-1)))
	m.accepted++
	if from != nil {
		from.piece = p
	}
	if *k&receiptMark == 0 {
		return false
	}
	m.both++
	return true
}

// A match classifies a receipt.
type match uint8

const (
	matchFirst  match = iota // first receipt of an accepted message
	matchEarly               // first receipt of an id that has no submit_sm_resp yet
	matchRepeat              // duplicate receipt
)

// receive records a receipt for id on connection conn. For matchFirst, it returns the intended
// send time. If tracking is on, it also returns the previous origin.
func (m *matches) receive(id messageID, conn uint32) (match, time.Duration, origin) {
	k, from := m.find(id)
	var before origin
	if from != nil {
		before, from.conn = *from, conn
	}
	if *k&receiptMark != 0 {
		m.doubled++
		return matchRepeat, 0, before
	}
	*k |= receiptMark
	m.receipted++
	sent := *k &^ receiptMark
	if sent == 0 {
		return matchEarly, 0, before
	}
	m.both++
	return matchFirst, time.Duration(sent-1) * tick, before
}

// missing returns the number of accepted messages without a receipt.
func (m *matches) missing() uint64 { return m.accepted - m.both }

// unknown returns the number of ids with a receipt but no submit_sm_resp.
func (m *matches) unknown() uint64 { return m.receipted - m.both }

// missingIDs returns the lowest accepted ids without a receipt, up to the given number. The
// user can look them up on the server.
func (m *matches) missingIDs(most int) []string {
	var ids []string
	open := func(k mark) bool { return k != 0 && k&receiptMark == 0 && len(ids) < most }
	for _, n := range slices.Sorted(maps.Keys(m.pages)) {
		for i, k := range m.pages[n].marks {
			if open(k) {
				ids = append(ids, fmt.Sprintf("%0*x", messageIDDigits, n*pageSize+uint64(i)))
			}
		}
	}
	for _, text := range slices.Sorted(maps.Keys(m.other)) {
		if open(m.other[text].mark) {
			ids = append(ids, text)
		}
	}
	return ids
}
