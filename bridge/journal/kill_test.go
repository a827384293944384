package journal

import (
	"bufio"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"testing"
	"time"

	"smppbridge/store"
)

const killedDirVariable = "SMPPBRIDGE_KILLED_JOURNAL"

// A child process applies Raft log entries to a store, and records the accepted messages in the
// journal. The test kills and restarts the child many times. Each new child continues after the
// last applied entry, as a real node does. In the end, the journal must have every message
// exactly once.
func TestJournalSurvivesKill(t *testing.T) {
	if testing.Short() {
		t.Skip("kills real processes; runs with LONG=1")
	}
	if dir := os.Getenv(killedDirVariable); dir != "" {
		acceptUntilKilled(newImportRig(t, func(c *Config) { c.Dir = dir }))
	}
	dir, random := t.TempDir(), rand.New(rand.NewPCG(3, 4))
	kills := 40
	for range kills {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestJournalSurvivesKill$")
		child.Env, child.Stderr = append(os.Environ(), killedDirVariable+"="+dir), os.Stderr
		out, err := child.StdoutPipe()
		if err := errors.Join(err, child.Start()); err != nil {
			t.Fatal(err)
		}
		lines := bufio.NewScanner(out)
		for range 1 + random.IntN(40) {
			if !lines.Scan() || lines.Text() != "committed" {
				t.Fatalf("the child failed: %s", lines.Text())
			}
		}
		time.Sleep(time.Duration(random.IntN(2000)) * time.Microsecond) // vary the moment of the kill
		_ = child.Process.Kill()
		_ = child.Wait()
	}
	r := newImportRig(t, func(c *Config) { c.Dir = dir })
	st := r.openState()
	r.applyNextEntry(st)
	r.must(r.Sync(t.Context()))
	accepted := st.Figures().Messages[store.StateAccepted]
	r.expect(importNoon, "SELECT count(*), steps FROM messages GROUP BY steps", fmt.Sprint(accepted, " 0 accepted\n"))
	r.expect(importNoon, "PRAGMA integrity_check", "ok")
	r.expectGaps()
}

func acceptUntilKilled(r *importRig) {
	st := r.openState()
	go func() { // this goroutine runs until the process is killed
		for r.Sync(r.t.Context()) == nil && len(r.Faults()) == 0 {
		}
		fmt.Println("import failed", r.Faults())
	}()
	for {
		r.applyNextEntry(st)
		fmt.Println("committed")
	}
}

func (r *importRig) openState() *store.Store {
	st, err := store.Open(r.cfg.Dir+"/state", store.Options{ClusterID: "sms", MmapSize: 1 << 26})
	r.must(err)
	r.t.Cleanup(func() { r.must(st.Close()) })
	store.ReportSteps(st, false, r.Append)
	return st
}

// applyNextEntry builds and applies the next Raft log entry. The entry's content depends only
// on its index. If a kill interrupts an entry, the next child therefore builds an identical
// one.
func (r *importRig) applyNextEntry(st *store.Store) {
	index, _ := st.Applied()
	var cmd store.Command = &store.NodeUp{Node: "a", Incarnation: 1}
	if index > 0 {
		m := store.Submission{Message: store.Message{Account: "shop", Phone: "13800138000"}, Charges: -1}
		cmd = &store.Accept{Token: store.Token{Node: "a", Incarnation: 1, Seq: index, Lowest: index}, Messages: []store.Submission{m, m, m}}
	}
	_, err := st.Apply([]store.Entry{{Index: index + 1, Term: 1, Command: store.Encode(importNoon+int64(index), cmd)}})
	r.must(err)
}
