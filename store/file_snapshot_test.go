package store

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
)

// applyRandom applies the given number of random commands.
func (h *harness) applyRandom(seed uint64, steps int) {
	h.t.Helper()
	d := &driver{h: h, rnd: rand.New(rand.NewPCG(seed, 9)), inc: seed, seq: h.index}
	for range steps {
		h.apply(d.next())
	}
}

func (h *harness) snapshot() []byte {
	h.t.Helper()
	n, err := h.Snapshot()
	if err != nil {
		h.t.Fatal(err)
	}
	defer n.Close()
	return h.written(n)
}

func (h *harness) written(n *Snapshot) []byte {
	h.t.Helper()
	var b bytes.Buffer
	if size, err := n.WriteTo(&b); err != nil || size != n.Size || int64(b.Len()) != n.Size {
		h.t.Fatalf("snapshot bytes = %d, WriteTo = %d, Size = %d, error = %v; want equal sizes", b.Len(), size, n.Size, err)
	}
	return b.Bytes()
}

func TestSnapshotIsTheStateAtItsIndex(t *testing.T) {
	h := newHarness(t)
	h.applyRandom(1, 100)
	h.index++
	if _, err := h.Apply([]Entry{{Index: h.index, Term: 3, Configuration: []byte("conf")}}); err != nil {
		t.Fatal(err)
	}
	n, err := h.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	want, index := h.sum(), h.index
	h.applyRandom(2, 200) // the state changes while the snapshot is open
	if n.Index != index || n.Term != 3 || n.ConfigurationIndex != index || string(n.Configuration) != "conf" {
		t.Errorf("snapshot %+v, want index %d", n, index)
	}
	raw := h.written(n)
	if err := errors.Join(n.Close(), n.Close()); err != nil {
		t.Fatal(err)
	}
	other := newHarness(t)
	other.Store.Close()
	if err := os.WriteFile(other.path, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	other.open()
	if other.sum() != want {
		t.Error("the snapshot does not hold the state from the time of the Snapshot call")
	}
	if i, term := other.Applied(); i != index || term != 3 {
		t.Errorf("applied index = %d, term = %d; want %d and 3", i, term, index)
	}
	if i, conf := other.Configuration(); i != index || string(conf) != "conf" {
		t.Errorf("configuration = %q at index %d, want \"conf\" at the snapshot's index", conf, i)
	}
}

func TestRestore(t *testing.T) {
	h := newHarness(t)
	h.applyRandom(1, 300)
	raw, want, figures := h.snapshot(), h.sum(), h.Figures()

	follower := newHarness(t)
	follower.applyRandom(3, 20)
	// An open snapshot keeps the old state file in use. Restore below cannot return until this
	// snapshot is closed.
	old, err := follower.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	wake, cancel := follower.Watch(WatchSend)
	defer cancel()
	outcome, cancel2 := follower.Watch(WatchOutcome)
	defer cancel2()
	done := make(chan error)
	go func() { done <- follower.Restore(bytes.NewReader(raw)) }()
	<-wake // wait until Restore has installed the new file
	if i, _ := follower.Applied(); i != h.index {
		t.Errorf("applied index = %d, want %d", i, h.index)
	}
	if i := old.Index; i != 20 || len(follower.written(old)) == 0 {
		t.Errorf("index of the old snapshot = %d, want 20", i)
	}
	old.Close()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	select {
	case <-outcome:
	default:
		t.Error("Restore did not trigger WatchOutcome")
	}
	if follower.sum() != want || !sameFigures(follower.Figures(), figures) {
		t.Errorf("the restored state differs from the source: Figures = %+v, want %+v", follower.Figures(), figures)
	}
	// Restore has rebuilt the in-memory state, so further commands have the same effect on both
	// nodes.
	follower.index, follower.now = h.index, h.now
	h.applyRandom(4, 200)
	follower.applyRandom(4, 200)
	if h.sum() != follower.sum() {
		t.Error("the nodes diverged after the restore")
	}
	follower.restart()
	if h.sum() != follower.sum() {
		t.Error("the restored file differs after a restart")
	}
}

func TestRestoreOfOwnPastChangesNothing(t *testing.T) {
	h := newNamed(t)
	h.applyRandom(1, 50)
	raw := h.snapshot()
	h.applyRandom(2, 50)
	want := h.sum()
	if err := h.Restore(bytes.NewReader(raw)); err != nil {
		t.Fatal(err)
	}
	if i, _ := h.Applied(); i != h.index || h.sum() != want {
		t.Errorf("an old snapshot changed the state: the applied index was %d and is %d", h.index, i)
	}
	h.applyRandom(3, 10)
}

// If Restore refuses a bad snapshot, the old state is unchanged and still usable.
func TestRestoreThatFails(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 300)
	raw := source.snapshot()
	foreign := newHarness(t)
	foreign.Store.Close()
	os.Remove(foreign.path)
	s, err := Open(foreign.path, Options{ClusterID: "other", NoSync: true, MmapSize: testMmap})
	if err != nil {
		t.Fatal(err)
	}
	foreign.Store = s
	for range 50 { // not applyRandom, which could change the cluster id
		foreign.accept(message("shop"))
	}
	damaged := bytes.Clone(raw)
	for i := 2 * 4096; i < len(damaged); i++ {
		damaged[i] = 0xff
	}
	tests := map[string]io.Reader{
		"read error":        io.MultiReader(bytes.NewReader(raw[:len(raw)/2]), iotest.ErrReader(io.ErrUnexpectedEOF)),
		"cut short":         bytes.NewReader(raw[:len(raw)/2]),
		"cut within a page": bytes.NewReader(raw[:len(raw)-100]),
		"nothing":           strings.NewReader(""),
		"not a store":       strings.NewReader(strings.Repeat("x", 1<<15)),
		"damaged":           bytes.NewReader(damaged),
		"another cluster":   bytes.NewReader(foreign.snapshot()),
	}
	for name, r := range tests {
		h := newHarness(t)
		h.applyRandom(5, 20)
		want := h.sum()
		if err := h.Restore(r); err == nil {
			t.Errorf("%s: Restore succeeded, want an error", name)
		}
		if h.sum() != want {
			t.Errorf("%s: the state has changed", name)
		}
		if _, err := os.Stat(h.path + restoreSuffix); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s: the received file was not removed: %v", name, err)
		}
		h.applyRandom(6, 5)
	}
	for name, octets := range map[string][]byte{
		"cut short": raw[:len(raw)/2], "nothing": {}, "damaged": damaged, "not a store": []byte(strings.Repeat("x", 1<<15)),
	} {
		h := newHarness(t)
		h.applyRandom(5, 20)
		want, path := h.sum(), h.writeReceived(octets)
		if err := h.RestoreFile(path); err == nil || h.sum() != want {
			t.Errorf("%s: RestoreFile = %v, want an error and no change", name, err)
		}
		if _, err := os.Stat(path); err != nil {
			t.Errorf("%s: the refused file no longer exists: %v", name, err)
		}
		h.applyRandom(6, 5)
	}
}

// Before Restore installs a snapshot, it checks every bbolt page that is in use. The test
// damages each page in turn.
func TestRestoreLooksAtEveryPage(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 60)
	for range 30 {
		source.accept(message("shop"), message("bank"), message("shop")) // fill several pages with messages
	}
	raw, want := source.snapshot(), source.sum()
	page, refused := os.Getpagesize(), 0
	for at := 2 * page; at < len(raw); at += page {
		damaged := bytes.Clone(raw)
		for i := range page {
			damaged[at+i] = 0xff
		}
		h := newHarness(t)
		if err := h.Restore(bytes.NewReader(damaged)); err != nil {
			refused++
		} else if err := guard(func() error {
			if h.sum() != want {
				return errCodec
			}
			return nil
		}); err != nil {
			t.Errorf("page %d: Restore succeeded, but reading failed: %v", at/page, err)
		}
		h.Store.Close()
	}
	if refused < int(bucketCount)/2 {
		t.Errorf("damage was detected in only %d of %d pages", refused, len(raw)/page)
	}
}

// If RestoreFile cannot rename the snapshot file, the state stays unchanged.
func TestRestoreFileThatCannotBeMoved(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 50)
	h := newHarness(t)
	h.applyRandom(3, 20)
	want, path := h.sum(), h.writeReceived(source.snapshot())
	own := h.Store.path
	h.Store.path = filepath.Join(filepath.Dir(own), "not there", "state")
	if err := h.RestoreFile(path); !errors.Is(err, os.ErrNotExist) || h.sum() != want {
		t.Errorf("RestoreFile into a missing directory = %v, want ErrNotExist and no change", err)
	}
	h.Store.path = own
	h.applyRandom(4, 5)
	if err := h.RestoreFile(path); err != nil {
		t.Errorf("second RestoreFile = %v, want nil", err)
	}
	if h.sum() != source.sum() {
		t.Error("the state differs from the source")
	}
}

// writeReceived writes a snapshot file into the store's directory.
func (h *harness) writeReceived(octets []byte) (path string) {
	h.t.Helper()
	path = filepath.Join(filepath.Dir(h.path), "received")
	if err := os.WriteFile(path, octets, 0o644); err != nil {
		h.t.Fatal(err)
	}
	return path
}

// RestoreFile moves the snapshot file instead of copying it. The moved file gets mode 0600.
func TestRestoreFileMoves(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 300)
	h := newHarness(t)
	h.applyRandom(3, 20)
	path := h.writeReceived(source.snapshot())
	moved, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := h.RestoreFile(path); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("Stat of the old path after RestoreFile: error = %v, want ErrNotExist", err)
	}
	if is, err := os.Stat(h.path); err != nil || !os.SameFile(is, moved) || is.Mode().Perm() != 0o600 {
		t.Errorf("state file = %v, %v; want the moved file with mode 0600", is, err)
	}
	if h.sum() != source.sum() {
		t.Error("the state differs from the source")
	}
	h.index, h.now = source.index, source.now
	for range 2 {
		source.applyRandom(4, 50)
		h.applyRandom(4, 50)
		if h.sum() != source.sum() {
			t.Error("the nodes diverged after the restore")
		}
		h.restart()
	}
	want := h.sum()
	path = h.writeReceived(source.snapshot()) // no newer than the state of h
	if err := h.RestoreFile(path); err != nil || h.sum() != want {
		t.Errorf("RestoreFile of an outdated snapshot = %v, want nil and no change", err)
	}
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the outdated snapshot was not removed: %v", err)
	}
	if err := h.RestoreFile(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("RestoreFile of a missing file = %v, want ErrNotExist", err)
	}
	h.applyRandom(5, 5)
}

// An empty node takes the cluster id from its first snapshot.
func TestJoiningNodeTakesClusterID(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 10)
	s, err := Open(filepath.Join(t.TempDir(), "state"), Options{ClusterID: "new", NoSync: true, MmapSize: testMmap})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.Restore(bytes.NewReader(source.snapshot())); err != nil {
		t.Fatal(err)
	}
	if got := s.OutID(10); got != "test-1-a" {
		t.Errorf("OutID = %s, want test-1-a", got)
	}
}
