package refusallog

import (
	"time"

	"github.com/ncruces/go-sqlite3"
)

// A Counter keeps sums of a Log's refusals, so that a count need not read the file.
type Counter interface {
	// Add counts a new refusal, also one that the Log will drop. It must not block.
	Add(account, reason string, at time.Time)
	// Dropped notes that records of an account were dropped, up to a time. The account "" means all.
	Dropped(account string, until time.Time)
	// Load is called before each write. Until it has succeeded once, it should call read, which
	// passes the stored refusals to add.
	Load(read func(add func(account, reason string, at time.Time)) error) error
}

type noCounter struct{}

func (noCounter) Add(string, string, time.Time)                          {}
func (noCounter) Dropped(string, time.Time)                              {}
func (noCounter) Load(func(func(string, string, time.Time)) error) error { return nil }

// loadCounter offers the stored records to the Counter. The caller holds fileMu.
func (l *Log) loadCounter() error {
	if l.opts.Path == "" {
		return nil
	}
	return l.opts.Counter.Load(func(add func(account, reason string, at time.Time)) error {
		if err := l.file.open(false); err != nil || l.file.conn == nil {
			return err
		}
		err := l.file.query("SELECT system_id, until FROM lost", nil, func(row *sqlite3.Stmt) bool {
			l.opts.Counter.Dropped(row.ColumnText(0), time.UnixMilli(row.ColumnInt64(1)))
			return true
		})
		if err != nil {
			return err
		}
		return l.file.query("SELECT system_id, reason, at FROM refused WHERE reason <> ?", []any{ReasonReply}, func(row *sqlite3.Stmt) bool {
			add(row.ColumnText(0), row.ColumnText(1), time.UnixMilli(row.ColumnInt64(2)))
			return true
		})
	})
}
