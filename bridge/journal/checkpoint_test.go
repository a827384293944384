package journal

import (
	"bytes"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ncruces/go-sqlite3"
)

// beginRead opens a read transaction on the day of importNoon, as another program would.
func (r *importRig) beginRead() *sqlite3.Conn {
	r.t.Helper()
	conn, err := openDayFile(r.Path(dayAt(importNoon)), "BEGIN; SELECT count(*) FROM messages")
	r.must(err)
	r.t.Cleanup(func() { r.must(conn.Close()) })
	return conn
}

// keepOpen connects to the day of importNoon without a transaction. SQLite then keeps the -wal and
// -shm files, whichever connections the journal closes.
func (r *importRig) keepOpen() {
	r.t.Helper()
	r.must(r.beginRead().Exec("COMMIT"))
}

// dayBytes returns the file of the day of importNoon that has the given suffix.
func (r *importRig) dayBytes(suffix string) []byte {
	r.t.Helper()
	raw, err := os.ReadFile(r.Path(dayAt(importNoon)) + suffix)
	r.must(err)
	return raw
}

func (r *importRig) expectEmptyLog() {
	r.t.Helper()
	if size := len(r.dayBytes("-wal")); size > 0 {
		r.t.Errorf("the write-ahead log has %d bytes, want none", size)
	}
}

// crashImage returns a copy of the journal's directory, as kill -9 would leave it.
func (r *importRig) crashImage() string {
	r.t.Helper()
	image := r.t.TempDir()
	r.must(os.CopyFS(image, os.DirFS(r.cfg.Dir)))
	return image
}

// On a frozen disk, a write to the mapped index would stop the whole node.
func TestReadersDoNotWriteToTheMappedIndex(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(n *copyNode){
		"import of a new message": func(n *copyNode) { n.deliver(0, 2) },
		"import of a late step":   func(n *copyNode) { n.deliver(0, 1) },
		"copy from a member": func(n *copyNode) {
			member := n.net.add(n.t, "member")
			member.deliver(0, 2)
			n.net.commit(deliveredSteps(3, importNoon+15_000), n)
			member.deliver(0, 4)
			n.must(n.Sync(n.t.Context()))
			n.copies.others = func() []string { return []string{"member"} }
			n.must(n.copies.round(n.t.Context()))
			if n.query(importNoon, "SELECT count(*) FROM messages WHERE number = 3") != "1" {
				n.t.Fatal("no row was copied, so the test shows nothing")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := loneNode(t, 0, 1)
			n.keepOpen()
			write(n)
			n.expectEmptyLog()
			before := n.dayBytes("-shm")
			n.query(importNoon, "SELECT count(*) FROM messages")
			n.dropIdle(dayAt(importNoon))
			if !bytes.Equal(n.dayBytes("-shm"), before) {
				t.Error("a reader has changed the index")
			}
		})
	}
}

func TestCheckpointDoesNotWaitForAReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := loneNode(t, 0, 1)
		reader := n.beginRead()
		began := time.Now()
		n.deliver(0, 2)
		if waited := time.Since(began); waited > 0 {
			t.Errorf("the import waited %v for a reader", waited)
		}
		if faults := n.Faults(); len(faults) > 0 {
			t.Errorf("faults = %v, want none after a prevented checkpoint", faults)
		}
		n.expect(importNoon, "SELECT number FROM messages ORDER BY 1", "1 2")

		n.must(reader.Exec("COMMIT"))
		n.deliver(0, 3)
		n.expectEmptyLog()
	})
}

// Releases up to 0.18.0 also leave commits in the log.
func TestCommitsInTheLogSurviveACrash(t *testing.T) {
	t.Parallel()
	n := loneNode(t, 0, 1)
	n.beginRead()
	n.deliver(0, 2)
	r := newImportRig(t, func(c *Config) { c.Dir = n.crashImage() })
	r.last = n.net.log.last
	r.keepOpen()
	r.feed(deliveredSteps(3, importNoon+15_000)...)
	r.expectEmptyLog()
	r.expect(importNoon, "SELECT number FROM messages ORDER BY 1", "1 2 3")
	r.expectGaps()
}

func TestLossOfAnEmptyLogIsNoGap(t *testing.T) {
	t.Parallel()
	n := loneNode(t, 0, 1)
	n.keepOpen()
	n.deliver(0, 2)
	image := n.crashImage()
	n.must(os.Remove(dayPath(image, dayAt(importNoon)) + "-wal"))
	r := newImportRig(t, func(c *Config) { c.Dir = image })
	c, err := r.Count(t.Context(), CountQuery{})
	if err != nil || c.Total.Accepted != 2 || len(c.Missing) != 0 {
		t.Errorf("counts = %+v, error = %v; want two messages and no gap", c, err)
	}
}

// With an empty log, an open day counts as settled, so its summary and its checksum are cached.
func TestBackupFollowsAnOpenDay(t *testing.T) {
	t.Parallel()
	n, dir, day := loneNode(t, 0, 1), t.TempDir(), dayAt(importNoon)
	n.keepOpen()
	for number := 2; number <= 3; number++ {
		n.deliver(0, number)
		written := time.Now().Add(time.Duration(number-10) * time.Minute)
		n.must(os.Chtimes(n.Path(day), written, written))
		if settledStamp(n.Path(day)) == "" {
			t.Fatal("the day is not settled, so the test shows nothing")
		}
		if b := n.mustBackUp(dir); b.Copied != 1 || !hasPhoneOf(t, dir, number) {
			t.Errorf("backup = %+v, want a copy with message %d", b, number)
		}
		if b := n.mustBackUp(dir); b.Unchanged != 1 {
			t.Errorf("repeated backup = %+v, want the day unchanged", b)
		}
	}
	n.expectGaps()
}

func TestErasureOfAnOpenDay(t *testing.T) {
	r := newEraseRig(t)
	r.keepOpen()
	r.feed(deliveredSteps(7, importNoon)[3])
	r.expectEmptyLog()
	r.expectErased()
}
