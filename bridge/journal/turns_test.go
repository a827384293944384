package journal

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

func rigWithOneMessage(t *testing.T) *searchRig {
	r := newSearchRig(t, t.TempDir())
	r.add(store.Step{Number: 1})
	r.commitAndImport()
	return r
}

// readEndlessly runs a statement without an end, until visit returns false.
func (r *searchRig) readEndlessly(ctx context.Context, visit func(*sqlite3.Stmt) bool) error {
	return r.readInTurns(ctx, searchDay, true, func(conn *sqlite3.Conn) error {
		time.Sleep(2 * bulkGrace)
		return condition{}.each(conn, "i FROM (WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n) SELECT i FROM n)", "", visit)
	})
}

func TestOnlySearchesByPhoneOrIDPassWaitingReads(t *testing.T) {
	t.Parallel()
	r := rigWithOneMessage(t)
	id := r.find(Query{}).Messages[0].MessageID
	for range maxBulkReaders {
		r.turns.bulkReaders <- struct{}{}
	}
	for _, f := range []Filter{{Phone: "13900000000"}, {ID: id}, {SamePhone: id}} {
		if got := r.numbers(f, 10); got != "[1]" {
			t.Errorf("search %+v found %s, want [1]", f, got)
		}
	}
	for name, read := range map[string]func(context.Context) error{
		"search": func(ctx context.Context) error { _, err := r.Find(ctx, Query{}); return err },
		"count":  func(ctx context.Context) error { _, err := r.Count(ctx, CountQuery{}); return err },
		"export": func(ctx context.Context) error { _, err := (&Copies{j: r.Journal}).Export(ctx, searchDay); return err },
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		if err := read(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s: error = %v, want it to wait until its context ends", name, err)
		}
		cancel()
	}
}

func TestLongReadNeedsATurn(t *testing.T) {
	t.Parallel()
	r := rigWithOneMessage(t)
	for range max(runtime.GOMAXPROCS(0)-1, 1) {
		r.turns.processors <- struct{}{}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	rows := 0
	if err := r.readEndlessly(ctx, func(*sqlite3.Stmt) bool { rows++; return true }); err == nil || rows > clockEvery {
		t.Errorf("without a free processor: %d rows, error %v; want at most %d rows and an error", rows, err, clockEvery)
	}
}

func TestEndlessReadsShareOneProcessor(t *testing.T) {
	t.Parallel()
	r := rigWithOneMessage(t)
	r.turns.processors = make(chan struct{}, 1)
	ctx, cancel := context.WithCancel(t.Context())
	var advanced, ended sync.WaitGroup
	for range 4 {
		advanced.Add(1)
		ended.Go(func() {
			_ = r.readEndlessly(ctx, func(row *sqlite3.Stmt) bool {
				if row.ColumnInt(0) == 10*clockEvery {
					advanced.Done()
				}
				return true
			})
		})
	}
	advanced.Wait()
	cancel()
	ended.Wait()
	if turns, readers := len(r.turns.processors), len(r.turns.bulkReaders); turns+readers != 0 {
		t.Errorf("%d turns and %d readers are still taken, want none", turns, readers)
	}
}
