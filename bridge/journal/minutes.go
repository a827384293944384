package journal

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/ncruces/go-sqlite3"
)

const minuteMillis = 60_000

// The SQL table "minutes" holds message counts and other sums per minute, at three levels of
// detail. A query reads the least detailed level that has the columns it needs. So a query for
// totals stays fast even with many accounts.
const (
	levelTotal    = 0 // sums over all accounts and templates
	levelTemplate = 1 // sums for each template, over all accounts
	levelAccount  = 2
)

// A minuteKey is the primary key of the minutes table.
type minuteKey struct {
	level, minute                 int64
	account, template, err, state string
}

type minuteSums struct {
	messages, segments, cost, handsetMS int64
	lowest, highest                     int64 // range of message numbers; set only at levelTotal
}

// minutesChange holds the amounts to add to the minutes table.
type minutesChange map[minuteKey]*minuteSums

// add adds the row's values to the sums if sign is 1, and subtracts them if sign is -1.
func (c minutesChange) add(r *messageRow, sign int64) {
	if !r.counted() {
		return
	}
	minute := r.accepted / minuteMillis
	for _, k := range [...]minuteKey{
		{levelTotal, minute, "", "", r.err, r.state},
		{levelTemplate, minute, "", r.template, r.err, r.state},
		{levelAccount, minute, r.account, r.template, r.err, r.state},
	} {
		s := c[k]
		if s == nil {
			s = new(minuteSums)
			c[k] = s
		}
		s.messages += sign
		s.segments += sign * r.segments
		s.cost += sign * r.cost
		s.handsetMS += sign * r.handsetMS
		if k.level == levelTotal {
			s.lowest, s.highest = min(cmp.Or(s.lowest, r.number), r.number), max(s.highest, r.number)
		}
	}
}

// write adds c to the minutes table, and empties c.
func (c minutesChange) write(conn *sqlite3.Conn) error {
	add, _, err := conn.Prepare(`INSERT INTO minutes VALUES (?,?,?,?,?,?, ?,?,?,?,?,?) ON CONFLICT DO UPDATE SET
		messages = messages + ?7, segments = segments + ?8, cost = cost + ?9, handset_ms = handset_ms + ?10,
		lowest = min(lowest, ?11), highest = max(highest, ?12)`)
	if err != nil {
		return err
	}
	defer add.Close()
	deleteEmpty, _, err := conn.Prepare(`DELETE FROM minutes
		WHERE (level, minute, system_id, template_code, err, state) = (?,?,?,?,?,?) AND messages = 0`)
	if err != nil {
		return err
	}
	defer deleteEmpty.Close()
	for _, k := range slices.SortedFunc(maps.Keys(c), func(a, b minuteKey) int { return cmp.Compare(a.minute, b.minute) }) {
		s := c[k]
		if *s == (minuteSums{}) {
			continue
		}
		fields := []any{
			&k.level, &k.minute, &k.account, &k.template, &k.err, &k.state,
			&s.messages, &s.segments, &s.cost, &s.handsetMS, &s.lowest, &s.highest,
		}
		if err = execFields(add, fields...); err == nil && s.messages < 0 {
			err = execFields(deleteEmpty, fields[:6]...)
		}
		if err != nil {
			return err
		}
	}
	clear(c)
	return nil
}

// hasMinutes reports whether a day's database file has the minutes table. The table exists from
// schema version 2 on.
func hasMinutes(conn *sqlite3.Conn) (bool, error) {
	version, err := selectInt(conn, "PRAGMA user_version")
	return version > 1, err
}

// ensureMinutes creates and fills the minutes table if the file lacks it. It must run within a
// transaction.
func ensureMinutes(conn *sqlite3.Conn) error {
	if has, err := hasMinutes(conn); has || err != nil {
		return err
	}
	if err := conn.Exec(minutesSchema); err != nil {
		return err
	}
	var writeErr error
	change := minutesChange{}
	err := condition{}.each(conn, storedColumns+" FROM messages", "", func(s *sqlite3.Stmt) bool {
		var r messageRow
		r.scan(s)
		if change.add(&r, 1); len(change) >= maxCachedRows {
			writeErr = change.write(conn)
		}
		return writeErr == nil
	})
	if err := cmp.Or(err, writeErr); err != nil {
		return err
	}
	return change.write(conn)
}

// numbersWithin returns an SQL condition that speeds up a search by time in the "messages"
// table. That table is indexed by message number, but not by time. So the condition converts a
// range of minutes to a range of message numbers.
func numbersWithin(first, last int64) string {
	rows := fmt.Sprintf("FROM minutes WHERE level = %d AND minute BETWEEN %d AND %d", levelTotal, first, last)
	return "number BETWEEN (SELECT min(lowest) " + rows + ") AND (SELECT max(highest) " + rows + ")"
}
