package spill

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/store"
)

// A busyStore has 2 MiB of records, and keeps overwriting them.
type busyStore struct {
	*store.Store
	t     *testing.T
	dir   string
	index uint64
	log   bytes.Buffer
}

const records = 2000

func newBusyStore(t *testing.T) *busyStore {
	s := &busyStore{t: t, dir: t.TempDir()}
	var err error
	s.Store, err = store.Open(filepath.Join(s.dir, "state.db"), store.Options{ClusterID: "test", NoSync: true, MmapSize: 1 << 28})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	dir, err := os.Open(s.dir)
	must(t, err)
	defer dir.Close()
	if err := checkRoom(dir, 64<<20); err != nil {
		t.Skip(err)
	}
	s.apply(&store.Raise{Version: store.Version})
	s.work()
	return s
}

func (s *busyStore) apply(cmd store.Command) {
	s.index++
	_, err := s.Apply([]store.Entry{{Index: s.index, Term: 1, Command: store.Encode(1, cmd)}})
	must(s.t, err)
}

// work overwrites each record once, in 100 commits.
func (s *busyStore) work() {
	for first := 0; first < records; first += 20 {
		put := &store.Put{}
		for key := first; key < first+20; key++ {
			put.Items = append(put.Items, store.PutItem{Space: "test", Key: fmt.Sprintf("%04d", key), Value: fmt.Appendf(nil, "%500d", s.index)})
		}
		s.apply(put)
		time.Sleep(checkInterval)
	}
}

// watch opens a watched snapshot.
func (s *busyStore) watch() (snap *store.Snapshot, end func()) {
	snap, err := s.Snapshot()
	must(s.t, err)
	stop := Watch(snap, slog.New(slog.NewTextHandler(&s.log, nil)))
	return snap, func() {
		stop()
		must(s.t, snap.Close())
	}
}

// backUpSlowly checks that a reader that stalls under traffic gets the same backup as a fast one.
func (s *busyStore) backUpSlowly(snap *store.Snapshot) {
	var want bytes.Buffer
	must(s.t, snap.WriteBackup(&want))
	r, w := io.Pipe()
	go func() { w.CloseWithError(snap.WriteBackup(w)) }()
	synctest.Wait()
	s.work()
	s.work()
	got, err := io.ReadAll(r)
	if err != nil || !bytes.Equal(got, want.Bytes()) {
		s.t.Errorf("the slow backup differs from the fast one (error: %v)", err)
	}
}

func TestSlowReaderStopsEnlargingFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBusyStore(t)
		snap, end := s.watch()
		defer end()
		s.backUpSlowly(snap)
		if got := s.Figures().FileSize; got > snap.Size*3/2 {
			t.Errorf("the file has grown from %d to %d bytes", snap.Size, got)
		}
		if files, _ := os.ReadDir(s.dir); len(files) != 1 {
			t.Errorf("files = %v, want only the state file", files)
		}
	})
}

// Each snapshot may add a quarter to the file. Later ones must use that space, or daily backups would fill the disk.
func TestGrowthDoesNotAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBusyStore(t)
		before := s.Figures().FileSize
		for range 12 {
			snap, end := s.watch()
			s.backUpSlowly(snap)
			end()
		}
		if got := s.Figures().FileSize; got > 3*before {
			t.Errorf("the file has grown from %d to %d bytes", before, got)
		}
	})
}

func TestOnlyGrowthCausesACopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBusyStore(t)
		must(t, os.RemoveAll(s.dir)) // Any attempt to copy now fails, and is logged.
		_, end := s.watch()
		time.Sleep(time.Minute)
		end()
		if s.log.Len() > 0 {
			t.Errorf("log of an idle store = %q, want no attempt to copy", &s.log)
		}
	})
}

func TestFailedCopyLeavesSnapshotReadable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newBusyStore(t)
		must(t, os.RemoveAll(s.dir))
		snap, end := s.watch()
		s.backUpSlowly(snap)
		end()
		if got := strings.Count(s.log.String(), "the state file grows"); got != 1 {
			t.Errorf("log = %q, want one warning", &s.log)
		}
	})
}

func TestCopyMustFitOnTheDisk(t *testing.T) {
	dir, err := os.Open(t.TempDir())
	must(t, err)
	defer dir.Close()
	if checkRoom(dir, math.MaxInt64/2) == nil {
		t.Error("a copy that is larger than the disk was allowed")
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
