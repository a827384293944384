package store

import (
	"bufio"
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// TestCrashAtAnyWrite simulates a crash during a commit. It builds bbolt files that have only
// some of the commit's data pages. The meta page, which bbolt writes last, is either unchanged
// or partly written. Opening such a file must give the state from before the commit.
func TestCrashAtAnyWrite(t *testing.T) {
	h, victim := newHarness(t), newHarness(t)
	// Keep the files small, because the test copies them often.
	for _, h := range []*harness{h, victim} {
		h.Store.Close()
		os.Remove(h.path)
		h.mmap = 1 << 20
		h.open()
	}
	d := &driver{h: h, rnd: rand.New(rand.NewPCG(1, 11)), inc: 1}
	read := func() []byte {
		raw, err := os.ReadFile(h.path)
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}
	page := os.Getpagesize()
	for step := range 60 {
		for range 5 {
			h.apply(d.next())
		}
		before, want := read(), h.sum()
		h.apply(d.next())
		after := read()
		for _, torn := range []bool{false, true} {
			crashed := bytes.Clone(after)
			// Restore bbolt's two meta pages. This undoes the commit's last write.
			copy(crashed, before[:2*page])
			for i := 2; i < len(before)/page; i++ {
				if d.chance(50) { // simulate that this page was not written
					copy(crashed[i*page:], before[i*page:(i+1)*page])
				}
			}
			if torn {
				for i := range 2 * page {
					if before[i] != after[i] && i%page < page/2 && d.chance(60) {
						crashed[i] = after[i]
					}
				}
				if bytes.Equal(crashed[:2*page], after[:2*page]) {
					// By chance the whole meta page was written. The commit is complete, so
					// skip this file.
					continue
				}
			}
			victim.Store.Close()
			if err := os.WriteFile(victim.path, crashed, 0o600); err != nil {
				t.Fatal(err)
			}
			victim.open()
			if victim.sum() != want {
				t.Fatalf("step %d, partly written meta page %t: the state after the crash differs from the last commit", step, torn)
			}
		}
	}
}

// childEnv is the environment variable that makes the test binary run as TestKilled's child
// process. Its value is the path of the store file.
const childEnv = "SMPPBRIDGE_STORE_CRASH_CHILD"

// TestKilled runs a child process that applies log entries with fsync, and kills it at random
// moments. The child's store file must contain all acknowledged entries and match a reference
// store.
func TestKilled(t *testing.T) {
	if testing.Short() {
		t.Skip("kills real processes; runs with LONG=1")
	}
	if path := os.Getenv(childEnv); path != "" {
		applyUntilKilled(t, path)
	}
	rounds := 10
	h := newHarness(t)
	h.Store.Close()
	reference := newHarness(t)
	rnd := rand.New(rand.NewPCG(8, 8))
	for round := range rounds {
		acknowledged := killChild(t, h.path, 1+rnd.IntN(40))
		h.open()
		index, _ := h.Applied()
		if index < acknowledged {
			t.Fatalf("round %d: index %d was acknowledged, but the file's applied index is only %d", round, acknowledged, index)
		}
		for reference.index < index {
			reference.index++
			if _, err := reference.Apply([]Entry{numberedEntry(reference.index)}); err != nil {
				t.Fatal(err)
			}
		}
		if h.sum() != reference.sum() {
			t.Fatalf("round %d: at index %d the file differs from the reference", round, index)
		}
		h.Store.Close()
	}
}

// numberedEntry derives an entry from its index, so that parent and child build the same entry.
func numberedEntry(index uint64) Entry {
	c := &Accept{Token: Token{Node: "n1", Incarnation: 1, Seq: index, Lowest: index}}
	for range 1 + index%7 {
		m := message("shop")
		m.Text = fmt.Sprint("text ", index)
		c.Messages = append(c.Messages, Submission{Message: m, Charges: -1})
	}
	return Entry{Index: index, Term: 1, Command: Encode(t0+int64(index), c)}
}

// killChild starts a child process and kills it after the given number of acknowledged entries.
// The result is the last acknowledged index.
func killChild(t *testing.T, path string, entries int) (acknowledged uint64) {
	t.Helper()
	cmd := exec.Command(os.Args[0], "-test.run=^TestKilled$")
	cmd.Env = append(os.Environ(), childEnv+"="+path)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if n, err := strconv.ParseUint(strings.TrimPrefix(lines.Text(), "applied "), 10, 64); err == nil {
			acknowledged = n
		} else {
			t.Errorf("child: %s", lines.Text())
		}
		if entries--; entries == 0 {
			if err := cmd.Process.Signal(syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
		}
	}
	_ = cmd.Wait() // always fails after SIGKILL
	return acknowledged
}

func applyUntilKilled(t *testing.T, path string) {
	s, err := Open(path, Options{MmapSize: testMmap})
	if err != nil {
		t.Fatal(err)
	}
	for index, _ := s.Applied(); ; {
		index++
		if _, err := s.Apply([]Entry{numberedEntry(index)}); err != nil {
			t.Fatal(err)
		}
		fmt.Println("applied", index)
	}
}
