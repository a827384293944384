package journal

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// maxCachedRows limits a rowWriter's memory to about 50 MB, plus any stored SMS texts.
const maxCachedRows = 50_000

const selectStoredRow = "SELECT " + storedColumns + " FROM messages WHERE number = ?"

// A rowWriter caches changed rows of the table "messages" during a transaction, so that each
// row is written only once. It also maintains the totals in the tables "counts" and "minutes".
// Reading a row subtracts its old values from the totals. Writing the row adds its new values.
type rowWriter struct {
	conn                    *sqlite3.Conn
	cfg                     *Config
	load                    *sqlite3.Stmt
	insert, replace, update rowStatement
	refs                    refWriter

	highest int64 // highest message number in the database
	rows    map[store.Number]*messageRow
	counts  countsChange
	minutes minutesChange
}

func newRowWriter(conn *sqlite3.Conn, cfg *Config) (*rowWriter, error) {
	w := &rowWriter{conn: conn, cfg: cfg, rows: map[store.Number]*messageRow{}, counts: countsChange{}, minutes: minutesChange{}}
	marks := func(n int) string { return "(?" + strings.Repeat(",?", n-1) + ")" }
	var errs [5]error
	w.load, _, errs[0] = conn.Prepare(selectStoredRow)
	// OR FAIL is faster than the default, OR ABORT, because SQLite keeps no undo data for each
	// statement. That data is not needed, because any error rolls back the whole transaction.
	w.insert.Stmt, _, errs[1] = conn.Prepare("INSERT OR FAIL INTO messages (" + storedColumns + ") VALUES " + marks(storedCount))
	w.replace.Stmt, _, errs[2] = conn.Prepare("REPLACE INTO messages (" + storedColumns + ") VALUES " + marks(storedCount))
	w.update.Stmt, _, errs[3] = conn.Prepare("UPDATE OR FAIL messages SET (" + updatedColumns + ") = " + marks(storedCount-2) + " WHERE number = ?")
	w.highest, errs[4] = selectInt(conn, "SELECT max(number) FROM messages")
	return w, errors.Join(errs[:]...)
}

// row returns the row of message n. A missing row is created. The caller can modify the row
// until the next call of this method.
func (w *rowWriter) row(n store.Number) (*messageRow, error) {
	if r := w.rows[n]; r != nil {
		return r, nil
	}
	if len(w.rows) >= maxCachedRows {
		if err := w.flush(); err != nil {
			return nil, err
		}
	}
	r := &messageRow{number: int64(n)}
	w.rows[n] = r
	if r.number > w.highest {
		return r, nil
	}
	var err error
	if r.indexed, err = r.load(w.load); r.indexed {
		r.storedKeys = r.refKeys()
		w.counts.add(r, -1)
		w.minutes.add(r, -1)
	}
	return r, err
}

func (w *rowWriter) flush() error {
	for _, n := range slices.Sorted(maps.Keys(w.rows)) {
		if err := w.write(w.rows[n]); err != nil {
			return err
		}
	}
	clear(w.rows)
	if err := w.minutes.write(w.conn); err != nil {
		return err
	}
	return w.counts.write(w.conn)
}

func (w *rowWriter) write(r *messageRow) (err error) {
	if r.state == "" {
		// The journal saw only a late event of this message, such as its receipt. That is not
		// enough for a row.
		return nil
	}
	if r.unpriced && w.cfg.Cost != nil {
		if r.cost, err = w.cfg.Cost(uint64(r.policy), r.template, r.route, int(r.segments)); err != nil {
			return err
		}
	}
	if keys := r.refKeys(); !slices.Equal(keys, r.storedKeys) {
		if err := w.refs.replace(w.conn, r.number, r.storedKeys, keys); err != nil {
			return err
		}
	}
	w.counts.add(r, 1)
	w.minutes.add(r, 1)
	if r.indexed {
		return w.update.exec(r, storedCount-1)
	}
	if r.number <= w.highest {
		return w.replace.exec(r, storedCount)
	}
	w.highest = r.number
	return w.insert.exec(r, storedCount)
}

// A rowStatement writes one row after another. Binding a text is expensive, and neighbouring rows
// share most texts. So it binds only the texts that differ from the last row's.
type rowStatement struct {
	*sqlite3.Stmt
	last *messageRow
}

// exec runs the statement with the first fields of r. The caller must not change r afterwards.
func (s *rowStatement) exec(r *messageRow, count int) error {
	fields := r.fields()
	if s.last != nil {
		for i, bound := range s.last.fields() {
			if text, ok := bound.(*string); ok && *text == *fields[i].(*string) {
				fields[i] = nil
			}
		}
	}
	s.last = r
	return execFields(s.Stmt, fields[:count]...)
}

// load reads r from the database. The statement s must be prepared from selectStoredRow.
func (r *messageRow) load(s *sqlite3.Stmt) (found bool, err error) {
	if err := s.BindInt64(1, r.number); err != nil {
		return false, err
	}
	if found = s.Step(); found {
		r.scan(s)
	}
	return found, s.Reset()
}

// copyFrom loads r from another day's database. The journal has one database per day.
func (r *messageRow) copyFrom(conn *sqlite3.Conn) error {
	s, _, err := conn.Prepare(selectStoredRow)
	if err != nil {
		return err
	}
	_, err = r.load(s)
	return errors.Join(err, s.Close())
}

func (r *messageRow) scan(s *sqlite3.Stmt) {
	for i, field := range r.fields() {
		switch field := field.(type) {
		case *int64:
			*field = s.ColumnInt64(i)
		case *string:
			*field = s.ColumnText(i)
		case *[]byte:
			*field = s.ColumnBlob(i, nil)
		}
	}
}

// bindFields binds the values that fields point to. A nil field keeps its binding.
func bindFields(s *sqlite3.Stmt, fields ...any) (err error) {
	for i := 0; i < len(fields) && err == nil; i++ {
		switch field := fields[i].(type) {
		case *int64:
			err = s.BindInt64(i+1, *field)
		case *string:
			err = s.BindText(i+1, *field)
		case *[]byte:
			err = s.BindRawText(i+1, *field)
		}
	}
	return err
}

func execFields(s *sqlite3.Stmt, fields ...any) error {
	if err := bindFields(s, fields...); err != nil {
		return err
	}
	return s.Exec()
}

// write adds c to the counts table, and empties c.
func (c countsChange) write(conn *sqlite3.Conn) error {
	s, _, err := conn.Prepare(`INSERT INTO counts VALUES (?,?,?,?,?,?, ?,?,?,?,?,?,?,?) ON CONFLICT DO UPDATE SET
		accepted = accepted + ?7, ended = ended + ?8, delivered = delivered + ?9, failed = failed + ?10,
		unknown = unknown + ?11, segments = segments + ?12, cost = cost + ?13, handset_ms = handset_ms + ?14`)
	if err != nil {
		return err
	}
	for k, sums := range c {
		fields := []any{&k.account, &k.template, &k.sign, &k.class, &k.route, &k.err}
		for i := range sums {
			fields = append(fields, &sums[i])
		}
		if err := execFields(s, fields...); err != nil {
			return err
		}
	}
	clear(c)
	return conn.Exec("DELETE FROM counts WHERE accepted = 0")
}

// deleteRows deletes the message rows that match a condition. It also updates the totals in
// "counts" and "minutes".
func deleteRows(conn *sqlite3.Conn, condition string, fields ...any) (deleted int, err error) {
	s, _, err := conn.Prepare("DELETE FROM messages WHERE " + condition + " RETURNING " + storedColumns)
	if err != nil {
		return 0, err
	}
	if err := bindFields(s, fields...); err != nil {
		return 0, err
	}
	counts, minutes := countsChange{}, minutesChange{}
	keys := map[int64][]string{}
	for ; s.Step(); deleted++ {
		var r messageRow
		r.scan(s)
		if own := r.refKeys(); own != nil {
			keys[r.number] = own
		}
		counts.add(&r, -1)
		minutes.add(&r, -1)
	}
	if err := s.Err(); err != nil {
		return 0, err
	}
	var refs refWriter
	for number, old := range keys {
		if err := refs.replace(conn, number, old, nil); err != nil {
			return 0, err
		}
	}
	if err := minutes.write(conn); err != nil {
		return 0, err
	}
	return deleted, counts.write(conn)
}
