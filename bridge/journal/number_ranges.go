package journal

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// A numberRange covers the message numbers of a day file, and the numbers in their message_ids.
// The ranges of days can overlap, for example after a restore or a correction of the clock.
type numberRange struct {
	low, high store.Number
	stamp     string // the fileStamp before the range was read
}

func (r numberRange) has(n store.Number) bool { return r.low <= n && n <= r.high }

// numberRanges lets a search for an id skip the days that cannot have it. The ranges exist only in
// memory. A day without a range is always searched.
type numberRanges struct {
	mu      sync.Mutex
	known   map[Day]numberRange // guarded by mu
	changes uint64              // counts the calls of forget; guarded by mu
	writing Day                 // the day that writeDay has open, or 0; guarded by mu
}

// filter removes the days whose ranges are known and do not match.
func (n *numberRanges) filter(days []Day, matches func(numberRange) bool) []Day {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.DeleteFunc(days, func(d Day) bool {
		r, known := n.known[d]
		return known && d != n.writing && !matches(r)
	})
}

// daysWith returns the days that may have one of the numbers, oldest first.
func (f *dayFiles) daysWith(numbers []store.Number) []Day {
	return f.ranges.filter(f.Days(), func(r numberRange) bool { return slices.ContainsFunc(numbers, r.has) })
}

// setWriting suspends the range of day d, because readers see new rows before the writer ends.
func (n *numberRanges) setWriting(d Day) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.writing = d
}

// forget must follow each change of a day's file.
func (n *numberRanges) forget(d Day) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.known, d)
	n.changes++
}

// learn calls "read" if the range of day d is unknown.
func (n *numberRanges) learn(d Day, read func() (numberRange, error)) error {
	n.mu.Lock()
	_, known := n.known[d]
	changes := n.changes
	n.mu.Unlock()
	if known {
		return nil
	}
	r, err := read()
	n.mu.Lock()
	defer n.mu.Unlock()
	if err == nil && changes == n.changes { // otherwise r may lack the newest rows
		n.known[d] = r
	}
	return err
}

// learnRange reads the range of day d, unless it is known. conn must have no open transaction.
func (f *dayFiles) learnRange(conn *sqlite3.Conn, d Day) error {
	return f.ranges.learn(d, func() (numberRange, error) {
		// The destinations of a submit_multi have the id of the first, which the file may lack.
		// A wide range just gets a margin for that, because reading the heads would cost more.
		query := fmt.Sprintf(`SELECT iif(high - low > %[1]d, max(low - %[1]d, 0),
				(SELECT min(iif(head > 0, min(head, number), number)) FROM messages)), high
			FROM (SELECT min(number) AS low FROM messages), (SELECT max(number) AS high FROM messages)`, groupSpan)
		r := numberRange{stamp: fileStamp(f.Path(d))}
		err := scanResult(conn, query, func(row *sqlite3.Stmt) bool {
			r.low, r.high = store.Number(row.ColumnInt64(0)), store.Number(row.ColumnInt64(1))
			return false
		})
		return r, err
	})
}

// learnRanges reads all unknown ranges, so that the first search is quick too.
func (f *dayFiles) learnRanges(ctx context.Context) {
	for _, d := range f.daysWith(nil) {
		if ctx.Err() == nil {
			_ = f.readOnce(ctx, d, func(conn *sqlite3.Conn) error { return f.learnRange(conn, d) }) // a search reports the error
		}
	}
}

// forgetStaleRanges finds the files that another program may have changed, replaced or deleted.
// It reports whether there were any.
func (f *dayFiles) forgetStaleRanges() (found bool) {
	f.ranges.mu.Lock()
	known := maps.Clone(f.ranges.known)
	f.ranges.mu.Unlock()
	for d, r := range known {
		if fileStamp(f.Path(d)) != r.stamp {
			f.ranges.forget(d)
			found = true
		}
	}
	return found
}
