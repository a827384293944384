package store

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"
)

// A DayCount holds the message totals for one day (UTC+8), route and template. A message
// belongs to the day on which it was sent to the API. This holds even if the delivery result
// arrives on a later day.
type DayCount struct {
	Day string // yyyymmdd
	// Route is empty if a cluster recovery lost the record of the API call.
	Route    string
	Template string // TemplateCode of the API call

	Sent      uint64 // messages that the provider accepted
	Segments  uint64 // billed SMS segments of the sent messages
	Delivered uint64 // Delivered, Failed and Unknown count the sent messages by final state
	Failed    uint64
	Unknown   uint64

	// Uncertain counts messages that became final while the outcome of their API call was
	// unknown. They may have been sent, but the field Sent does not include them.
	Uncertain uint64
}

// DaysKept is the number of days for which a DayCount is kept.
const DaysKept = 40

// dayCountRetention is DaysKept in ms.
const dayCountRetention = DaysKept * 24 * 3600 * 1000

// zone is the offset of the time zone UTC+8, in ms.
const zone = 8 * 3600 * 1000

// dayName returns the date in UTC+8 as yyyymmdd.
func dayName(ms int64) string { return time.UnixMilli(ms + zone).UTC().Format("20060102") }

// A dayKey identifies a DayCount. Its day is the number of days since 1970.
type dayKey struct {
	day             int64
	route, template string
}

// A dayCount is a DayCount in memory.
type dayCount struct {
	dayKey
	DayCount
	dirty bool // changed since the last write to the state file
}

func (c *dayCount) fileKey() []byte {
	k := append(make([]byte, 0, len(c.Day)+6+len(c.Route)+len(c.Template)), c.Day...)
	return appendString(appendString(k, c.Route, maxString), c.Template, maxString)
}

// numbers lists the counters in their stored order.
func (c *DayCount) numbers() [6]*uint64 {
	return [...]*uint64{&c.Sent, &c.Segments, &c.Delivered, &c.Failed, &c.Unknown, &c.Uncertain}
}

func (c *DayCount) encode(b []byte) []byte {
	for _, n := range c.numbers() {
		b = binary.AppendUvarint(b, *n)
	}
	return b
}

func decodeDay(k, v []byte) (DayCount, error) {
	key, d := decoder{b: k}, decoder{b: v}
	c := DayCount{Day: string(key.take(8)), Route: key.string(maxString), Template: key.string(maxString)}
	for _, n := range c.numbers() {
		*n = d.uvarint()
	}
	return c, cmp.Or(key.end(), d.end())
}

// day returns the dayCount for the day, route and template of an API call. It also marks that
// dayCount as changed.
func (t *txn) day(a *attemptRecord) *dayCount {
	k := dayKey{day: (a.begun + zone) / (24 * 3600 * 1000), route: a.route, template: a.template}
	c := t.lastDay
	// Consecutive API calls usually have the same key, so t.lastDay avoids most map lookups.
	if c == nil || c.dayKey != k {
		c = t.days[k]
	}
	if c == nil {
		k.route, k.template = strings.Clone(k.route), strings.Clone(k.template)
		c = &dayCount{dayKey: k, DayCount: DayCount{Day: dayName(a.begun), Route: k.route, Template: k.template}}
		t.days[k] = c
	}
	if t.lastDay = c; !c.dirty {
		c.dirty = true
		t.dirtyDays = append(t.dirtyDays, c)
	}
	return c
}

// book counts a message as sent, at most once per attempt (API call).
func (t *txn) book(a *attemptRecord, m *memberRecord, s *Status) {
	if s.Booked {
		return
	}
	s.Booked = true
	c := t.day(a)
	c.Sent++
	c.Segments += uint64(m.segments)
}

// unbook reverses txn.book when a message turns out not to have been sent. The totals never
// drop below 0, even if purgeDays has deleted the day in the meantime.
func (t *txn) unbook(a *attemptRecord, m *memberRecord, s *Status) {
	if !s.Booked {
		return
	}
	s.Booked = false
	c := t.day(a)
	c.Sent -= min(c.Sent, 1)
	c.Segments -= min(c.Segments, uint64(m.segments))
}

// bookEnd adds a message's final state to the dayCount of the given API call. It ignores
// messages that were certainly not sent.
func (t *txn) bookEnd(a *attemptRecord, was *Status, e *end) {
	switch {
	case e.attempt == nil && !was.Booked:
		if was.State == StateUncertain && !e.answers {
			t.day(a).Uncertain++
		}
	case e.ending == EndDelivered:
		t.day(a).Delivered++
	case e.ending == EndUnknown:
		t.day(a).Unknown++
	default:
		t.day(a).Failed++
	}
}

// flushDays writes each changed dayCount to the state file.
func (t *txn) flushDays() {
	for _, c := range t.dirtyDays {
		c.dirty = false
		t.set(bktDays, c.fileKey(), c.encode(nil))
	}
	t.dirtyDays = t.dirtyDays[:0]
}

// purgeDays deletes the totals that are older than dayCountRetention. It scans only the state
// file, so it calls flushDays first. Otherwise the result would depend on when each node last
// flushed, and the nodes could diverge.
func (t *txn) purgeDays(maxRecords int) (more bool) {
	t.flushDays()
	oldest := dayName(t.meta.clock - dayCountRetention)
	return t.purgeFront(bktDays, maxRecords, func(k, raw []byte) bool {
		c, err := decodeDay(k, raw)
		t.fail(err)
		if err != nil || c.Day >= oldest {
			return false
		}
		key, err := c.key()
		t.fail(err)
		delete(t.days, key)
		t.lastDay = nil
		return true
	})
}

// key returns the key of c in the map machine.days.
func (c *DayCount) key() (dayKey, error) {
	at, err := time.Parse("20060102", c.Day)
	if err != nil {
		return dayKey{}, fmt.Errorf("day: %w", errCodec)
	}
	return dayKey{day: at.Unix() / (24 * 3600), route: c.Route, template: c.Template}, nil
}

func (l *loadedState) loadDay(_ *bolt.Tx, k, v []byte) error {
	c, err := decodeDay(k, v)
	if err != nil {
		return err
	}
	key, err := c.key()
	l.machine.days[key] = &dayCount{dayKey: key, DayCount: c}
	return err
}

// Days returns the message totals for an inclusive range of dates (yyyymmdd). The result is
// sorted by day, route and template. Totals are kept for 40 days.
func (s *Store) Days(from, to string) ([]DayCount, error) {
	var days []DayCount
	err := s.read(func(tx *bolt.Tx) error {
		cur := bktDays.find(tx).Cursor()
		for k, v := cur.Seek([]byte(from)); k != nil; k, v = cur.Next() {
			c, err := decodeDay(k, v)
			if err != nil {
				return err
			}
			if c.Day > to {
				break
			}
			days = append(days, c)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("days: %w", err)
	}
	slices.SortFunc(days, func(a, b DayCount) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Route, b.Route), cmp.Compare(a.Template, b.Template))
	})
	return days, nil
}
