package main

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// A receiptMatcher links each accepted message to its receipt by message_id.
//
// Servers usually assign ascending ids, so the matcher stores them in pages of 1024 consecutive
// ids. Each message then needs about 4 bytes, or 20 bytes if the field "tracking" is set.
// Random numeric ids need much more memory, because each of them allocates a new page.
type receiptMatcher struct {
	tracking bool // whether to record the origin of each id
	pages    map[uint64]*page
	last     *page // most recently used page, equal to pages[lastKey]
	lastKey  uint64
	other    map[string]*entry // entries for non-numeric message_ids

	accepted   uint64 // number of distinct ids seen in a submit_sm_resp
	receipted  uint64 // number of distinct ids seen in a receipt
	both       uint64 // number of distinct ids seen in both PDUs
	repeated   uint64 // number of submit_sm_resp PDUs with a duplicate id
	duplicates uint64 // number of duplicate receipts
}

const pageSize = 1024 // ids per page

type page struct {
	marks   [pageSize]mark
	origins []origin // parallel to marks (nil without tracking)
}

type entry struct {
	mark   mark
	origin origin
}

// A mark is the state of one message_id. The top bit is set when a receipt arrives. The other
// 31 bits are 0 until the submit_sm_resp arrives. After that, they hold t/tick + 1, where t is
// the message's intended send time.
type mark uint32

const (
	receiptMark = mark(1) << 31
	tick        = 10 * time.Microsecond // With this unit, 31 bits hold about six hours.
)

// An origin records which submit_sm a message_id belongs to. It also records the connection
// that carried the latest receipt for that id.
type origin struct {
	key  submitKey
	conn uint32
}

func newMatches(tracking bool) receiptMatcher {
	return receiptMatcher{tracking: tracking, pages: make(map[uint64]*page), other: make(map[string]*entry)}
}

// find returns the mark and origin of id, and creates them if needed. The origin is nil unless
// tracking is on.
func (m *receiptMatcher) find(id messageID) (*mark, *origin) {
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
	if n := id.number / pageSize; m.last == nil || n != m.lastKey {
		p, ok := m.pages[n]
		if !ok {
			p = new(page)
			if m.tracking {
				p.origins = make([]origin, pageSize)
			}
			m.pages[n] = p
		}
		m.last, m.lastKey = p, n
	}
	i := id.number % pageSize
	if !m.tracking {
		return &m.last.marks[i], nil
	}
	return &m.last.marks[i], &m.last.origins[i]
}

// accept records that the server accepted the submit_sm p and assigned the given id. It reports
// whether the receipt has already arrived.
func (m *receiptMatcher) accept(id messageID, at time.Duration, p submitKey) bool {
	k, from := m.find(id)
	if *k&^receiptMark != 0 {
		m.repeated++
		return false
	}
	*k |= mark(min(at/tick+1, time.Duration(receiptMark-1)))
	m.accepted++
	if from != nil {
		from.key = p
	}
	if *k&receiptMark == 0 {
		return false
	}
	m.both++
	return true
}

// hasAccepted reports whether a submit_sm_resp had this id.
func (m *receiptMatcher) hasAccepted(id messageID) bool {
	k, _ := m.find(id)
	return *k&^receiptMark != 0
}

// A match is the result of looking up a receipt's message_id.
type match uint8

const (
	matchFirst  match = iota // first receipt of an accepted message
	matchEarly               // first receipt of an id that has no submit_sm_resp yet
	matchRepeat              // duplicate receipt
)

// receive records that a receipt for id arrived on connection conn. For matchFirst, the second
// result is the message's intended send time. If tracking is on, the third result is the id's
// origin as it was before this receipt.
func (m *receiptMatcher) receive(id messageID, conn uint32) (match, time.Duration, origin) {
	k, from := m.find(id)
	var before origin
	if from != nil {
		before, from.conn = *from, conn
	}
	if *k&receiptMark != 0 {
		m.duplicates++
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
func (m *receiptMatcher) missing() uint64 { return m.accepted - m.both }

// unknown returns the number of ids with a receipt but no submit_sm_resp.
func (m *receiptMatcher) unknown() uint64 { return m.receipted - m.both }

// missingIDs returns the ids of accepted messages that have no receipt, lowest first. The
// argument limits their number.
func (m *receiptMatcher) missingIDs(most int) []string {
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
