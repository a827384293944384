package journal

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// ErrNoDay means that a day has no file. Expired files are removed in the background, so even a
// day from the Days method can be missing.
var ErrNoDay = errors.New("the journal has no such day")

const (
	maxReaders   = 24 // maximum number of concurrent calls of Read
	maxIdleConns = 64 // maximum number of idle connections; each uses about 1 MiB
	idleConnFor  = time.Minute
)

// dayFiles manages the journal's SQLite files, one per day, and the connections to them.
type dayFiles struct {
	dir     string
	readers chan struct{} // semaphore that enforces maxReaders
	damaged sync.Map      // maps each damaged Day to its error
	saved   *progress     // has the marks of the files; nil for a backup
	// seen maps a Day to the stamp that its file had when it was last compared with its mark.
	seen   sync.Map
	losses atomic.Int64 // how often a file was found to have lost rows

	ranges    numberRanges
	summaries sync.Map // maps a Day to its stampedSummary

	mu sync.Mutex
	// locks holds one lock per file, and is guarded by mu. Readers of a file take the read
	// lock, and swapDay takes the write lock.
	locks map[Day]*sync.RWMutex
	exist []Day            // sorted; guarded by mu
	idle  map[Day]idleConn // guarded by mu; nil after Close
}

type idleConn struct {
	conn  *sqlite3.Conn
	since time.Time
}

func openDayFiles(dir string) (*dayFiles, error) {
	f := &dayFiles{
		dir: dir, readers: make(chan struct{}, maxReaders),
		locks: map[Day]*sync.RWMutex{}, idle: map[Day]idleConn{},
		ranges: numberRanges{known: map[Day]numberRange{}},
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		name, isDB := strings.CutSuffix(e.Name(), ".db")
		if d, err := ParseDay(name); isDB && err == nil {
			f.exist = append(f.exist, d) // ReadDir sorts by name
		}
	}
	return f, err
}

// Days returns the days that have a file, oldest first.
func (f *dayFiles) Days() []Day {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.exist)
}

// Path returns the name of a day's file.
func (f *dayFiles) Path(d Day) string { return filepath.Join(f.dir, d.String()+".db") }

func (f *dayFiles) hasDay(d Day) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Contains(f.exist, d)
}

func (f *dayFiles) lockOf(d Day) *sync.RWMutex {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.locks[d] == nil {
		f.locks[d] = new(sync.RWMutex)
	}
	return f.locks[d]
}

// Read calls the callback with a connection to a day's file. Running statements are interrupted
// when ctx ends. The callback must close its statements. It must not change the file or call
// Read.
func (f *dayFiles) Read(ctx context.Context, d Day, read func(*sqlite3.Conn) error) error {
	return f.withConn(ctx, d, true, read)
}

// readOnce is like Read, but closes the connection. It is for work that passes over all days. A
// connection keeps all the memory that it has ever needed, even after PRAGMA shrink_memory.
func (f *dayFiles) readOnce(ctx context.Context, d Day, read func(*sqlite3.Conn) error) error {
	return f.withConn(ctx, d, false, read)
}

func (f *dayFiles) withConn(ctx context.Context, d Day, keep bool, read func(*sqlite3.Conn) error) (err error) {
	defer wrapDayError(d, &err)
	select {
	case f.readers <- struct{}{}:
		defer func() { <-f.readers }()
	case <-ctx.Done():
		return ctx.Err()
	}
	lock := f.lockOf(d)
	lock.RLock()
	defer lock.RUnlock()
	defer f.noteDamage(d, &err)
	if !f.hasDay(d) {
		return ErrNoDay
	}
	stamp, changed := f.closeIfChanged(d)
	conn := f.takeIdle(d)
	if conn == nil {
		if conn, err = openDayFile(f.Path(d), "PRAGMA cache_size = -512"); err != nil {
			return err
		}
	}
	conn.SetInterrupt(ctx)
	if changed {
		if err = f.compareWithMark(conn, d); err == nil {
			f.seen.Store(d, stamp)
		}
	}
	if err == nil {
		err = read(conn)
	}
	conn.SetInterrupt(context.Background())
	if err == nil && keep && f.keepIdle(d, conn) {
		return nil
	}
	return errors.Join(err, closeConn(conn))
}

// wrapDayError adds the day to *err. It must be deferred, because it also turns a panic into an
// error. The SQLite driver panics when a damaged file makes it run out of memory.
func wrapDayError(d Day, err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("panic: %v", p)
	}
	if *err != nil {
		*err = fmt.Errorf("journal of %s: %w", d, *err)
	}
}

func (f *dayFiles) takeIdle(d Day) *sqlite3.Conn {
	f.mu.Lock()
	defer f.mu.Unlock()
	conn := f.idle[d].conn
	delete(f.idle, d)
	return conn
}

func (f *dayFiles) dropIdle(d Day) {
	if conn := f.takeIdle(d); conn != nil {
		_ = closeConn(conn) // the next connection reports any fault
	}
}

func (f *dayFiles) keepIdle(d Day, conn *sqlite3.Conn) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.idle == nil || f.idle[d].conn != nil || len(f.idle) >= maxIdleConns {
		return false
	}
	f.idle[d] = idleConn{conn, time.Now()}
	return true
}

// closeIdle closes the connections that were not used recently. If "final" is true, it closes
// all idle connections and disables their reuse.
func (f *dayFiles) closeIdle(final bool) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for d, c := range f.idle {
		if final || time.Since(c.since) >= idleConnFor {
			err = errors.Join(err, closeConn(c.conn))
			delete(f.idle, d)
		}
	}
	if final {
		f.idle = nil
	}
	return err
}

// writeDay runs the callback in a durable transaction, and then closes the callback's
// statements. It creates the file if needed. The caller must have exclusive write access
// (Journal.Hold).
func (f *dayFiles) writeDay(d Day, change func(*sqlite3.Conn) error) (err error) {
	defer wrapDayError(d, &err)
	if !f.hasDay(d) {
		if err := f.createDay(d); err != nil {
			return err
		}
	}
	f.ranges.setWriting(d)
	defer f.ranges.setWriting(0)
	defer f.forgetContent(d)
	f.closeIfChanged(d)
	conn, err := openDayFile(f.Path(d), `PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
		PRAGMA cache_size = -32768; PRAGMA journal_size_limit = 0; PRAGMA temp_store = MEMORY; BEGIN IMMEDIATE`)
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, closeConn(conn)); err == nil {
			f.seen.Store(d, fileStamp(f.Path(d)))
		}
	}()
	// Once the file has newer steps, it no longer shows that it lacks older ones.
	if err := f.recordLoss(conn, d); err != nil {
		return err
	}
	if err := ensureMinutes(conn); err != nil {
		return err
	}
	if err := change(conn); err != nil {
		return err
	}
	mark, err := readMark(conn)
	if err != nil {
		return err
	}
	if err := conn.Exec("COMMIT"); err != nil {
		return err
	}
	f.saved.setMark(d, &mark)
	// While the write-ahead log is empty, readers do not write to its mapped index. On a frozen disk,
	// such a write would stop the whole node (see README.md). The checkpoint never waits for a reader.
	// If it fails, the rows are safe in the log, and the next write tries again.
	_ = conn.Exec("PRAGMA busy_timeout = 0; PRAGMA wal_checkpoint(TRUNCATE)")
	return nil
}

// forgetContent drops the cached range and summary of a day's file, after a change or damage.
func (f *dayFiles) forgetContent(d Day) {
	f.ranges.forget(d)
	f.summaries.Delete(d)
}

// createDay creates an empty day file under a temporary name and then renames it. So a day file
// always has its tables, even after a crash.
func (f *dayFiles) createDay(d Day) error {
	temp := filepath.Join(f.dir, "day.new")
	if err := os.WriteFile(temp, nil, 0o600); err != nil {
		return err
	}
	conn, err := sqlite3.OpenFlags(temp, sqlite3.OPEN_READWRITE)
	if err != nil {
		return err
	}
	err = conn.Exec("PRAGMA synchronous = OFF; PRAGMA journal_mode = OFF;" + schema + "PRAGMA journal_mode = WAL")
	if err := errors.Join(err, conn.Close()); err != nil {
		return err
	}
	return f.installDay(d, temp)
}

// installDay syncs the file at path and renames it to the file name of day d.
func (f *dayFiles) installDay(d Day, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	if err := errors.Join(file.Chmod(0o600), file.Sync(), file.Close()); err != nil {
		return err
	}
	return f.swapDay(d, true, func() error { return os.Rename(path, f.Path(d)) })
}

// swapDay runs a callback that replaces or removes a day's file. No connection uses the file
// during the callback. The write-ahead log is removed first, because SQLite would apply the old
// log to the new file.
func (f *dayFiles) swapDay(d Day, existsAfter bool, swap func() error) error {
	lock := f.lockOf(d)
	lock.Lock()
	defer lock.Unlock()
	defer f.forgetContent(d)
	f.dropIdle(d)
	if err := errors.Join(os.RemoveAll(f.Path(d)+"-wal"), os.RemoveAll(f.Path(d)+"-shm")); err != nil {
		return err
	}
	if err := swap(); err != nil {
		return err
	}
	f.mu.Lock()
	switch i, existed := slices.BinarySearch(f.exist, d); {
	case existsAfter && !existed:
		f.exist = slices.Insert(f.exist, i, d)
	case !existsAfter && existed:
		f.exist = slices.Delete(f.exist, i, i+1)
	}
	f.mu.Unlock()
	if !existsAfter {
		f.saved.setMark(d, nil)
	}
	return store.SyncDir(f.dir)
}

// openDayFile opens an existing day file, checks its version and executes the SQL in "setup".
func openDayFile(path, setup string) (*sqlite3.Conn, error) {
	escaped := strings.ReplaceAll(url.QueryEscape(path), "+", "%20")
	conn, err := sqlite3.OpenFlags("file:"+escaped+"?modeof="+escaped, sqlite3.OPEN_READWRITE|sqlite3.OPEN_URI)
	if err != nil {
		return nil, err
	}
	err = conn.BusyTimeout(5 * time.Second)
	version, readErr := selectInt(conn, "PRAGMA user_version")
	switch err = errors.Join(err, readErr); {
	case err != nil:
	case version == 0:
		err = fmt.Errorf("the file has no tables: %w", sqlite3.CORRUPT)
	case version < 0 || version > schemaVersion:
		err = fmt.Errorf("the file has format %d, but this program reads format %d", version, schemaVersion)
	default:
		err = conn.Exec(setup)
	}
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// closeConn closes conn and its statements. An open transaction is rolled back.
func closeConn(conn *sqlite3.Conn) error {
	for _, s := range slices.Collect(conn.Stmts()) {
		// The error is ignored. It only repeats the result of the statement's last execution.
		_ = s.Close()
	}
	return conn.Close()
}

// selectInt returns the first value of a query's result, or 0 if there is none.
func selectInt(conn *sqlite3.Conn, query string) (n int64, err error) {
	s, _, err := conn.Prepare(query)
	if err != nil {
		return 0, err
	}
	if s.Step() {
		n = s.ColumnInt64(0)
	}
	err = s.Err()
	_ = s.Close() // Close would only return err again
	return n, err
}
