package quality

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"smppbridge/store"
)

// A Decision divides messages among routes. Decisions are stored as JSON in two namespaces of
// the replicated key-value store. spaceCurrent holds the current decisions, and spaceReplaced
// is the archive of earlier decisions.
const (
	spaceCurrent  = "quality"
	spaceReplaced = "quality-replaced" // Record.At is the time when the decision was replaced.
)

// These constants limit the age and the number of replaced decisions.
const (
	keepReplaced = 30 * 24 * time.Hour
	maxReplaced  = 20_000
)

func (s Scope) key() string { return s.Account + "\x00" + s.Template + "\x00" + s.Carrier + "\x00" }

// replacedKey returns the archive key of a decision that took effect at the given time. Within
// one Scope, the keys sort from the newest decision to the oldest.
func (s Scope) replacedKey(since time.Time) string {
	return fmt.Sprintf("%s%016x", s.key(), math.MaxInt64-since.UnixMilli())
}

// decode parses a stored decision. It returns an empty Decision if the record is missing or
// invalid.
func decode(r store.Record) (d Decision) {
	if json.Unmarshal(r.Value, &d) != nil {
		return Decision{}
	}
	d.Since = cmp.Or(d.Since, store.FromMillis(r.At).UTC())
	return d
}

func current(st *store.Store, s Scope) Decision {
	r, _ := st.Record(spaceCurrent, s.key())
	return decode(r)
}

// Decisions returns the current decisions, sorted by account, template and carrier.
func Decisions(st *store.Store) (list []Decision, err error) {
	records, err := st.Records(spaceCurrent, "", math.MaxInt)
	for _, r := range records {
		list = append(list, decode(r))
	}
	return list, err
}

// decisionAt returns the decision that applied at the given time. It returns an empty Decision
// if no such decision is stored.
func decisionAt(st *store.Store, s Scope, at time.Time) (Decision, error) {
	if d := current(st, s); len(d.Shares) > 0 && !d.Since.After(at) {
		return d, nil
	}
	records, err := st.Records(spaceReplaced, s.replacedKey(at.Add(time.Millisecond)), 1)
	if len(records) == 1 && at.UnixMilli() < records[0].At {
		if d := decode(records[0]); d.Scope == s {
			return d, nil
		}
	}
	return Decision{}, err
}

// replace returns two store writes. The first archives the old decision, and the second stores
// the new decision.
func replace(old, next Decision) []store.PutItem {
	return []store.PutItem{
		{Space: spaceReplaced, Key: old.replacedKey(old.Since), Value: encode(old)},
		{Space: spaceCurrent, Key: old.key(), Value: encode(next)},
	}
}

// encode returns d as JSON, or nil if d.Shares is empty. Storing a nil value deletes the
// record.
func encode(d Decision) []byte {
	if len(d.Shares) == 0 {
		return nil
	}
	value, _ := json.Marshal(d) // cannot fail: d contains no NaN or infinity
	return value
}

// expired returns the store writes that trim the archive to the limits keepReplaced and
// maxReplaced.
func expired(st *store.Store, now time.Time) (items []store.PutItem, err error) {
	records, err := st.Records(spaceReplaced, "", math.MaxInt)
	slices.SortFunc(records, func(a, b store.Record) int { return cmp.Compare(b.At, a.At) })
	for i, r := range records {
		if i >= maxReplaced || now.Sub(store.FromMillis(r.At)) > keepReplaced {
			items = append(items, store.PutItem{Space: spaceReplaced, Key: r.Key})
		}
	}
	return items, err
}
