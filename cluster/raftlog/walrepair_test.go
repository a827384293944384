package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"
)

// errNoRotation simulates a crash just before raft-wal records a rotation (the switch to a new
// segment file).
var errNoRotation = errors.New("the process died here")

// A dyingMeta is a meta store whose writes fail while the field "dead" is true.
type dyingMeta struct {
	metadb.BoltMetaDB
	dead bool
}

func (d *dyingMeta) CommitState(s types.PersistentState) error {
	if d.dead {
		return errNoRotation
	}
	return d.BoltMetaDB.CommitState(s)
}

const walSegment = 64 << 10

func openWAL(t *testing.T, dir string, m types.MetaStore) *wal.WAL {
	t.Helper()
	quiet := NewLogger(slog.New(slog.DiscardHandler))
	w, err := wal.Open(dir, wal.WithSegmentSize(walSegment), wal.WithLogger(quiet), wal.WithMetaStore(m))
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func walEntry(i uint64) *raft.Log {
	return &raft.Log{Index: i, Term: 3, Type: raft.LogCommand, Data: fmt.Appendf(nil, "entry %d %s", i, bytes.Repeat([]byte{'x'}, 900))}
}

// sealedTail creates a log, fills the last segment, and simulates a crash before the rotation
// is recorded. The results are the last log index and the full segment's path.
func sealedTail(t *testing.T, dir string, cut bool) (last uint64, file string) {
	t.Helper()
	meta := &dyingMeta{}
	w := openWAL(t, dir, meta)
	add := func() {
		last++
		if err := w.StoreLog(walEntry(last)); err != nil {
			t.Fatal(err)
		}
	}
	segments := func() int {
		s, err := listSegments(dir)
		if err != nil {
			t.Fatal(err)
		}
		return len(s)
	}
	for segments() < 3 {
		add()
	}
	// Rotation runs in the background. One more append waits until the rotation has finished.
	add()
	if cut {
		// Delete old entries, so that the log begins inside the last segment.
		if err := w.DeleteRange(1, last-1); err != nil {
			t.Fatal(err)
		}
	}
	meta.dead = true
	s, err := listSegments(dir)
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(dir, fmt.Sprintf("%020d-%016x.wal", s[len(s)-1].base, 2))
	for i := s[len(s)-1].base; ; i++ {
		if i > last {
			if err := w.StoreLog(walEntry(i)); err != nil {
				break // the segment is full
			}
			last = i
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return last, file
}

// If raft-wal crashes between filling a segment and recording the rotation, every later append
// fails with ErrSealed. After repairTail, appends must work again, and all synced entries must
// be present.
func TestCrashBetweenSegments(t *testing.T) {
	tests := []struct {
		name   string
		cut    bool
		damage func(b []byte) // damages the written part of the file
		lost   uint64         // number of entries lost in the crash
	}{
		{"crash after the segment was sealed", false, func([]byte) {}, 0},
		{"crash after the segment was sealed, in a truncated log", true, func([]byte) {}, 0},
		{"the end of the last append is missing", false, func(b []byte) { clear(b[len(b)-16:]) }, 1},
		{"a block inside the last append is missing", false, func(b []byte) { clear(b[len(b)-900 : len(b)-400]) }, 1},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			dir := t.TempDir()
			last, file := sealedTail(t, dir, test.cut)
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			test.damage(b[:len(bytes.TrimRight(b, "\x00"))])
			if err := os.WriteFile(file, b, 0o600); err != nil {
				t.Fatal(err)
			}
			last -= test.lost

			w := openWAL(t, dir, &metadb.BoltMetaDB{})
			if err := w.StoreLog(walEntry(last + 1)); !errors.Is(err, wal.ErrSealed) {
				t.Fatalf("test setup: StoreLog before the repair = %v, want ErrSealed", err)
			}
			first, err := w.FirstIndex()
			if err := errors.Join(err, w.Close()); err != nil {
				t.Fatal(err)
			}
			if repaired, err := repairTail(dir); err != nil || !repaired {
				t.Fatalf("repairTail = %v, %v; want true, nil", repaired, err)
			}
			checkWAL(t, dir, first, last)
			if repaired, err := repairTail(dir); err != nil || repaired {
				t.Errorf("second repairTail = %v, %v; want false, nil", repaired, err)
			}
			checkWAL(t, dir, first, last+10)
		})
	}
}

// checkWAL checks that the log has the given index range. It then appends ten entries.
func checkWAL(t *testing.T, dir string, first, last uint64) {
	t.Helper()
	w := openWAL(t, dir, &metadb.BoltMetaDB{})
	defer w.Close()
	gotFirst, err1 := w.FirstIndex()
	gotLast, err2 := w.LastIndex()
	if err := errors.Join(err1, err2); err != nil || gotFirst != first || gotLast != last {
		t.Fatalf("log range = %d to %d, error = %v; want %d to %d", gotFirst, gotLast, err, first, last)
	}
	for i := max(first, 1); i <= last+10; i++ {
		if i > last {
			if err := w.StoreLog(walEntry(i)); err != nil {
				t.Fatalf("append %d: %v", i, err)
			}
		}
		var got raft.Log
		if err := w.GetLog(i, &got); err != nil || !bytes.Equal(got.Data, walEntry(i).Data) || got.Index != i {
			t.Fatalf("GetLog(%d): error = %v, data = %.20q; want the original entry", i, err, got.Data)
		}
	}
}

// An earlier repair crashed and left a half-written segment file. The next repair must still
// succeed.
func TestInterruptedRepair(t *testing.T) {
	dir := t.TempDir()
	last, file := sealedTail(t, dir, false)
	leftover := filepath.Join(dir, fmt.Sprintf("%s-%016x.wal", filepath.Base(file)[:20], 3))
	if err := os.WriteFile(leftover, []byte("half of it"), 0o600); err != nil {
		t.Fatal(err)
	}
	if repaired, err := repairTail(dir); err != nil || !repaired {
		t.Fatalf("repairTail = %v, %v; want true, nil", repaired, err)
	}
	checkWAL(t, dir, 1, last)
	if _, err := os.Stat(file); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the old file is still there: %v", err)
	}
}

func TestRepairOfAMissingOrEmptyLog(t *testing.T) {
	dir := t.TempDir()
	if repaired, err := repairTail(dir); err != nil || repaired {
		t.Errorf("repairTail without a log = %v, %v; want false, nil", repaired, err)
	}
	w := openWAL(t, dir, &metadb.BoltMetaDB{})
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if repaired, err := repairTail(dir); err != nil || repaired {
		t.Errorf("repairTail on an empty log = %v, %v; want false, nil", repaired, err)
	}
	checkWAL(t, dir, 0, 0)
}
