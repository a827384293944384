package journal

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"
)

// noLevel means that the SQL table "minutes" lacks a column that the query needs.
const noLevel = -1

// minutesLevel chooses the rows of the "minutes" table that q reads. The table holds sums per
// minute at three levels of detail: in total, by template and by account. The result is the
// least detailed level that can answer q, or noLevel.
func minutesLevel(q CountQuery, scope Scope) int {
	if q.Filter != (Filter{Account: q.Account, Template: q.Template, State: q.State, Err: q.Err, Since: q.Since, Before: q.Before}) {
		return noLevel
	}
	account, template := q.Account != "" || scope != nil, q.Template != ""
	for _, name := range q.By {
		switch column, _ := groupColumn(name, 0); {
		case column == "system_id":
			account = true
		case column == "template_code":
			template = true
		case column != "err" && !slices.Contains([]string{"state", "minute", "hour", "day", "month"}, name):
			return noLevel
		}
	}
	switch {
	case account:
		return levelAccount
	case template:
		return levelTemplate
	}
	return levelTotal
}

// millisOf returns the start and end of the searched period, limited to day d, in Unix ms.
func (s *search) millisOf(d Day) (since, before int64) {
	since, before = d.Start().UnixMilli(), d.End().UnixMilli()
	if s.since.After(d.Start()) {
		since = s.since.Add(time.Millisecond - 1).UnixMilli()
	}
	if !s.before.IsZero() && s.before.Before(d.End()) {
		before = s.before.Add(time.Millisecond - 1).UnixMilli()
	}
	return since, before
}

// narrow makes a WHERE condition on the "messages" table faster. It restricts the condition to
// the range of message numbers that were assigned in the searched period. The same rows match,
// but SQLite has fewer rows to read.
func (s *search) narrow(conn *sqlite3.Conn, d Day, where condition) (condition, error) {
	if s.personal || len(s.period(d).terms) == 0 {
		return where, nil
	}
	if has, err := hasMinutes(conn); !has {
		return where, err
	}
	since, before := s.millisOf(d)
	return where.and(numbersWithin(since/minuteMillis, (before-1)/minuteMillis)), nil
}

// addPeriod counts the messages of day d. It serves queries that need more detail than the
// "counts" table has. It reads the "minutes" table if possible, and otherwise the individual
// messages.
func (c *groupCounter) addPeriod(conn *sqlite3.Conn, d Day) error {
	switch has, err := hasMinutes(conn); {
	case err != nil:
		return err
	case has && c.level != noLevel:
		return c.addMinutes(conn, d)
	}
	where, err := c.narrow(conn, d, c.messages(d))
	if err != nil {
		return err
	}
	return c.addMessages(conn, d, where)
}

// addMinutes counts the messages in the searched period. It reads whole minutes from the
// "minutes" table. It reads a partial first or last minute from the "messages" table.
func (c *groupCounter) addMinutes(conn *sqlite3.Conn, d Day) error {
	since, before := c.millisOf(d)
	whole := []int64{}
	for m := since / minuteMillis; m*minuteMillis < before; m++ {
		if since <= m*minuteMillis && (m+1)*minuteMillis <= before {
			whole = append(whole, m)
			continue
		}
		partial := c.messages(d).and(numbersWithin(m, m)).and(fmt.Sprintf("accepted / %d = %d", minuteMillis, m))
		if err := c.addMessages(conn, d, partial); err != nil {
			return err
		}
	}
	list, err := json.Marshal(whole)
	if err != nil {
		return err
	}
	// List the minutes individually. With a range, SQLite could not use the index for the key
	// columns after "minute".
	where := c.messages(d).and(fmt.Sprint("level = ", c.level)).and("minute IN (SELECT value FROM json_each(?))", string(list))
	if c.level != levelAccount {
		where = where.and("system_id = ''")
	}
	what := "messages, messages * (state <> 'waiting' AND state <> 'sent'), messages * (state = 'delivered'), " +
		"messages * (state = 'failed'), messages * (state = 'unknown'), segments, cost, handset_ms" +
		correctionsSQL("messages * "+cancelledSQL, c.free, "0")
	for _, name := range c.by {
		sql, _ := groupColumn(name, d)
		what += ", " + sql
	}
	// The SQL expressions above use some columns that only the "messages" table has. The
	// subquery supplies these columns.
	return where.each(conn, what+" FROM (SELECT *, minute * 60000 AS accepted, 0 AS whole, 4 AS ending, '' AS code FROM minutes)", "", c.addRow)
}
