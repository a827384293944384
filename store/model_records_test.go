package store

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
)

// A modelIncoming is a queued incoming message in the model. The model is a simple reference
// implementation of the store.
type modelIncoming struct {
	IncomingItem
	queued    int64
	byPhone   bool
	refusedBy string
}

// putAll applies a Put command to the model.
func (m *model) putAll(c *Put) Result {
	r := &PutResult{Changed: []bool{}}
	for _, it := range c.Items {
		name := [2]string{it.Space, it.Key}
		old, there := m.records[name]
		changed := len(it.Space) >= 1 && len(it.Space) <= 64 && len(it.Key) >= 1 && len(it.Key) <= 255 && len(it.Value) <= 262144 &&
			!(there && it.Absent) && string(old.Value) != string(it.Value)
		if changed {
			delete(m.records, name)
		}
		if changed && len(it.Value) > 0 {
			m.records[name] = Record{it.Space, it.Key, it.Value, m.now}
		}
		r.Changed = append(r.Changed, changed)
	}
	return r
}

func (m *model) addIncoming(c *Incoming) Result {
	r := &IncomingResult{Taken: []bool{}}
	for _, it := range c.Items {
		until, known := m.heard[it.Digest]
		taken := !known || m.now >= until
		if taken {
			m.queueIncoming(modelIncoming{IncomingItem: it, queued: m.now})
			if it.Digest != [16]byte{} {
				m.heard[it.Digest] = m.now + it.KeepFor
			}
		}
		r.Taken = append(r.Taken, taken)
	}
	return r
}

func (m *model) queueIncoming(in modelIncoming) {
	in.byPhone = m.version >= RepliesVersion
	m.seqs++
	m.incoming[m.seqs] = in
}

func (m *model) passOn(c *PassOn) Result {
	if in, ok := m.incoming[c.Seq]; !ok || in.Account != c.Account {
		return &DeliveredResult{}
	}
	delete(m.incoming, c.Seq)
	m.queueIncoming(modelIncoming{IncomingItem: c.To, queued: m.now})
	return &DeliveredResult{Applied: 1}
}

// compareRegistry checks the results of Store.Records and Store.Record against the model.
func (m *model) compareRegistry(h *harness) error {
	for _, space := range []string{"brake", "optout"} {
		var got, want []Record
		for after := ""; ; {
			page, err := h.Records(space, after, 2)
			if err != nil || len(page) > 2 {
				return fmt.Errorf("Records returned %d records, want at most 2: %w", len(page), err)
			}
			if got = append(got, page...); len(page) == 0 {
				break
			}
			after = page[len(page)-1].Key
		}
		for _, name := range slices.SortedFunc(maps.Keys(m.records), func(a, b [2]string) int { return strings.Compare(a[1], b[1]) }) {
			if name[0] == space {
				want = append(want, m.records[name])
			}
		}
		if !reflect.DeepEqual(got, want) || h.RecordCount(space) != len(want) {
			return fmt.Errorf("space %s: count = %d, records = %+v; want %+v", space, h.RecordCount(space), got, want)
		}
	}
	for _, space := range []string{"brake", "optout", "else"} {
		for i := range 6 {
			key := fmt.Sprint("key", i)
			got, ok := h.Record(space, key)
			if want, there := m.records[[2]string{space, key}]; ok != there || !reflect.DeepEqual(got, want) {
				return fmt.Errorf("record %s in space %s = %+v, found = %t; want %+v", key, space, got, ok, want)
			}
		}
	}
	return nil
}

// The store keeps digests of incoming messages to detect duplicates. compareHeard checks the
// unexpired digests against the model.
func (m *model) compareHeard(h *harness) error {
	for dig, until := range m.heard {
		if until > m.now && h.machine.heard[dig].until != until {
			return fmt.Errorf("record of an incoming message = %+v, want digest %x to expire at %d", h.machine.heard[dig], dig, until)
		}
	}
	for dig, got := range h.machine.heard {
		if got.until > m.now && m.heard[dig] != got.until {
			return fmt.Errorf("digest %x of an incoming message expires at %d, want %d", dig, got.until, m.heard[dig])
		}
	}
	return nil
}

// compareDays checks the store's daily counts of sent messages against the model.
func (m *model) compareDays(h *harness) error {
	got, err := h.Days("00000000", "99999999")
	if err != nil {
		return err
	}
	var want []DayCount
	for _, c := range m.days {
		want = append(want, *c)
	}
	slices.SortFunc(want, func(a, b DayCount) int {
		return cmp.Or(strings.Compare(a.Day, b.Day), strings.Compare(a.Route, b.Route), strings.Compare(a.Template, b.Template))
	})
	if !slices.Equal(got, want) {
		return fmt.Errorf("day counts:\n got %+v\nwant %+v", got, want)
	}
	for _, c := range got {
		if c.Day < m.purgedBefore {
			continue // A result that comes after the purge of its day begins a new count, until the next purge.
		}
		if c.Delivered+c.Failed+c.Unknown > c.Sent || c.Segments > 9*c.Sent {
			return fmt.Errorf("more messages have a final state than were sent: %+v", c)
		}
	}
	return nil
}

// day returns the message counts for the day, route and template of an attempt (one API call).
// Days are in UTC+8.
func (m *model) day(id AttemptID) *DayCount {
	a := m.attempts[id]
	day := time.UnixMilli(a.begun).In(time.FixedZone("", 8*3600)).Format("20060102")
	key := [3]string{day, a.route, a.template}
	if m.days[key] == nil {
		m.days[key] = &DayCount{Day: day, Route: a.route, Template: a.template}
	}
	return m.days[key]
}

// The method "sent" counts message n as sent on the day of the given attempt. It does nothing
// if the message is already counted.
func (m *model) sent(n Number, id AttemptID) {
	x := m.messages[n]
	if id == x.Attempt && x.Booked {
		return
	}
	if id == x.Attempt {
		x.Booked = true
	}
	m.day(id).Sent++
	m.day(id).Segments += uint64(m.attempts[id].segments[n])
}

// unsent undoes the method "sent" for the last attempt of message n.
func (m *model) unsent(n Number) {
	x := m.messages[n]
	if !x.Booked {
		return
	}
	x.Booked = false
	// If the counts of that day were purged, m.day returns zeros and there is nothing to
	// subtract.
	if c := m.day(x.Attempt); c.Sent > 0 {
		c.Sent--
		c.Segments -= min(c.Segments, uint64(m.attempts[x.Attempt].segments[n]))
	}
}

func (m *model) countFinal(c *DayCount, e Ending) {
	switch e {
	case EndDelivered:
		c.Delivered++
	case EndUnknown:
		c.Unknown++
	default:
		c.Failed++
	}
}

// purgeKept deletes daily message counts that are older than 40 days.
func (m *model) purgeKept() {
	oldest := time.UnixMilli(m.now).Add(-40 * 24 * time.Hour).In(time.FixedZone("", 8*3600)).Format("20060102")
	m.purgedBefore = max(m.purgedBefore, oldest)
	maps.DeleteFunc(m.days, func(k [3]string, _ *DayCount) bool { return k[0] < oldest })
}
