package refused

import (
	"context"
	"errors"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/cluster/gather"
	"smppbridge/internal/refusals"
)

// A nodeCount is one node's answer to Count.
type nodeCount struct {
	Refused int64 `json:"refused"`
}

// Key implements gather.Item. Each node returns only one item.
func (nodeCount) Key() string { return "count" }

// Count returns how many of an account's submits the whole cluster refused in a period. It also
// returns the nodes that did not respond.
func (l *Log) Count(ctx context.Context, account string, since, before time.Time) (sum int64, _ []gather.Unanswered) {
	counts, unanswered := l.counts.Collect(ctx, Query{Account: account, Since: since, Before: before})
	for _, c := range counts {
		sum += c.Refused
	}
	return sum, unanswered
}

func (l *Log) countLocal(_ context.Context, q Query) (counts []nodeCount, err error) {
	if l.opts.Path == "" {
		return nil, errors.New("the journal is disabled")
	}
	err = l.withFile(func() error {
		if err := l.write(); err != nil || l.file.conn == nil {
			return err
		}
		const sql = "SELECT count(*) FROM refused WHERE system_id = ? AND at >= ? AND at < ? AND reason <> ?"
		return l.file.query(sql, []any{q.Account, q.Since, q.Before, ReasonReply}, func(row *sqlite3.Stmt) bool {
			counts = []nodeCount{{row.ColumnInt64(0)}}
			return false
		})
	})
	return counts, err
}

// loadTally passes the stored records to the tally, once. The caller holds fileMu.
func (l *Log) loadTally() error {
	if l.opts.Path == "" {
		return nil
	}
	tally := refusals.Of(l)
	return tally.Load(func(add func(account, reason string, at time.Time)) error {
		if err := l.file.open(false); err != nil || l.file.conn == nil {
			return err
		}
		err := l.file.query("SELECT system_id, until FROM lost", nil, func(row *sqlite3.Stmt) bool {
			tally.Dropped(row.ColumnText(0), time.UnixMilli(row.ColumnInt64(1)))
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
