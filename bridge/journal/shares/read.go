package shares

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
)

// maxRows is the maximum number of recent messages that are read from one day.
const maxRows = 300_000

// The SQL condition "called" selects the messages that were passed to a provider. It excludes
// opt-outs and dry runs, which would distort the delivery rates. So would a message that was
// cancelled while it waited for a retry. It is stored as failed with err 000.
const called = `route NOT IN ('', '` + configs.RouteDryRun + `')`

const weekQuery = `SELECT template_code, sum(ended - cancelled), sum(ended - cancelled - delivered)
	FROM (SELECT *, failed * (err = '000') AS cancelled FROM counts) WHERE ` + called + ` GROUP BY 1`

// recentQuery lists messages, newest first. The caller stops reading at the first row that is
// too old. The condition "OR accepted < %d" deliberately lets such rows through. If old rows
// were filtered out, SQLite would scan the whole table for further matches.
const recentQuery = `SELECT template_code, accepted, ended > 0 AND state != '` + journal.StateDelivered + `', ended > 0, phone
	FROM messages WHERE ` + journal.CountedSQL + ` AND ` + called + ` AND NOT (state = 'failed' AND err = '000' AND ending = 4)
	OR accepted < %d ORDER BY number DESC LIMIT %d`

// read counts the messages and the delivery failures of each template. It includes only
// templates that were used in the seven days before today. If one day cannot be read, the
// result has the other days' counts and an error.
func read(ctx context.Context, j *journal.Journal, now time.Time) (map[string]*samples, error) {
	var err error
	templates, today := map[string]*samples{}, journal.DayOf(now)
	for day := today - 7; day < today; day++ {
		err = errors.Join(err, eachRow(ctx, j, day, weekQuery, func(row *sqlite3.Stmt) bool {
			code := row.ColumnText(0)
			if templates[code] == nil {
				templates[code] = &samples{}
			}
			templates[code].week.add(row.ColumnInt64(1), row.ColumnInt64(2))
			return true
		}))
	}
	since := now.Add(-6 * time.Hour)
	query := fmt.Sprintf(recentQuery, since.UnixMilli(), maxRows)
	for day := today; day >= journal.DayOf(since) && len(templates) > 0; day-- {
		err = errors.Join(err, eachRow(ctx, j, day, query, func(row *sqlite3.Stmt) bool {
			accepted := row.ColumnInt64(1)
			if accepted < since.UnixMilli() {
				return false
			}
			if s := templates[string(row.ColumnRawText(0))]; s != nil && !s.isRepeat(row.ColumnBool(2), row.ColumnRawText(4)) {
				s.addRecent(now.Sub(time.UnixMilli(accepted)), row.ColumnInt64(2))
				if row.ColumnBool(3) && s.latest.messages < minRecent {
					s.latest.add(1, row.ColumnInt64(2))
				}
			}
			return true
		}))
	}
	return templates, err
}

// isRepeat reports whether a message was lost, and a later one to the same phone too. One phone that
// is off counts once, however many messages it gets.
func (s *samples) isRepeat(lost bool, phone []byte) bool {
	if !lost || len(phone) == 0 { // The number may be forgotten.
		return false
	}
	if s.lostPhones == nil {
		s.lostPhones = map[uint32]bool{}
	}
	hash := crc32.ChecksumIEEE(phone)
	seen := s.lostPhones[hash]
	s.lostPhones[hash] = true
	return seen
}

// addRecent counts one message. The argument "lost" is 1 if the message is final but was not
// delivered, and 0 otherwise.
func (s *samples) addRecent(age time.Duration, lost int64) {
	s.sixHours.add(1, lost)
	if age <= time.Hour {
		s.hour.add(1, lost)
	}
	if age <= 10*time.Minute {
		s.tenMinutes.add(1, lost)
	}
}

func (s *sample) add(messages, lost int64) {
	s.messages += messages
	s.lost += lost
}

// eachRow runs a query on one day of the journal. It calls visit for each row until visit
// returns false. A day without a database file has no rows.
func eachRow(ctx context.Context, j *journal.Journal, day journal.Day, query string, visit func(*sqlite3.Stmt) bool) error {
	err := j.Read(ctx, day, func(conn *sqlite3.Conn) error {
		row, _, err := conn.Prepare(query)
		if err != nil {
			return err
		}
		for row.Step() && visit(row) {
		}
		return errors.Join(row.Err(), row.Close())
	})
	if errors.Is(err, journal.ErrNoDay) {
		return nil
	}
	return err
}
