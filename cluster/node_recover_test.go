package cluster

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// makeSoleSurvivor makes a stopped node look like the only survivor of three nodes. The node's
// Raft log gets entries that its state file lacks, as after a power loss.
func makeSoleSurvivor(t *testing.T, s *testNode) (acked uint64) {
	t.Helper()
	s.start()
	s.accepts(1, 20)
	s.stop()
	l := reopenLog(t, s)
	last, _ := l.LastIndex()
	term, _ := l.GetUint64([]byte(currentTermKey))
	conf := raft.Configuration{}
	for _, id := range []raft.ServerID{"n1", "n2", "n3"} {
		conf.Servers = append(conf.Servers, raft.Server{ID: id, Address: raft.ServerAddress("127.0.0.1:" + string(id[1:]))})
	}
	entries := []*raft.Log{{Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(conf)}, {Type: raft.LogNoop}}
	for seq := uint64(21); seq <= 120; seq++ {
		entries = append(entries, &raft.Log{Type: raft.LogCommand, Data: store.Encode(time.Now().UnixMilli(), acceptCommand(seq, text(seq)))})
		if seq == 60 {
			entries = append(entries, &raft.Log{Type: raft.LogBarrier})
		}
	}
	for i, e := range entries {
		e.Index, e.Term = last+1+uint64(i), term
	}
	if err := errors.Join(l.StoreLogs(entries), l.Close()); err != nil {
		t.Fatal(err)
	}
	return 120
}

func reopenLog(t *testing.T, s *testNode) *raftlog.Log {
	t.Helper()
	l, err := raftlog.Open(s.config().withDefaults().logOptions(raftlog.NewFault(nil)))
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// The helper "recovers" opens the store and calls Recover, as smppbridged does.
func (s *testNode) recovers() (RecoverReport, error) {
	s.t.Helper()
	s.openStore()
	rep, err := Recover(s.config(), s.store)
	if cerr := s.store.Close(); cerr != nil {
		s.t.Error(cerr)
	}
	s.store = nil
	return rep, err
}

// Recover applies the whole Raft log and turns the node into a single-node cluster. Each
// recovery increments the cluster's epoch. Messages that the lost nodes may have sent get the
// state "uncertain".
func TestRecover(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		acked := makeSoleSurvivor(t, s)
		s.openStore()
		plan, err := PlanRecovery(s.config(), s.store)
		index, term := s.store.Applied()
		if err != nil || plan.Applied != index || plan.Replayed != int(plan.LogLast-index) || s.store.Epoch() != 1 {
			t.Errorf("plan = %+v, error = %v, applied index = %d, epoch = %d; want a matching plan and epoch 1", plan, err, index, s.store.Epoch())
		}
		if err := s.store.Close(); err != nil {
			t.Fatal(err)
		}
		rep, err := s.recovers()
		if err != nil {
			t.Fatal(err)
		}
		if rep.Epoch != 2 || rep.Index < plan.Index || rep.Term <= term || rep.Uncertain != acked || rep.Leap < minLeap ||
			rep.Backup || !slices.Equal(rep.Members, []string{"n1", "n2", "n3"}) {
			t.Errorf("unexpected report %+v for plan %+v", rep, plan)
		}
		if _, err := s.recovers(); !errors.Is(err, ErrNothingToRecover) {
			t.Errorf("second Recover = %v, want ErrNothingToRecover", err)
		}
		s.start()
		checkRecovered(t, s, acked)
		// The node accepts new messages and keeps them across a restart.
		n := s.accept(1000, "of the new epoch")
		s.stop()
		s.start()
		if m, _, err := s.store.Lookup(n); err != nil || m.Text != "of the new epoch" || n <= store.Number(rep.Leap) {
			t.Errorf("message %v: text = %q, error = %v; want the new message with a number above RecoverReport.Leap", n, m.Text, err)
		}
		checkRecovered(t, s, acked)
	})
}

// checkRecovered checks a node after its first recovery. Each acknowledged message must be
// stored once, with state uncertain and the Held flag.
func checkRecovered(t *testing.T, s *testNode, acked uint64) {
	t.Helper()
	s.check(1, acked)
	for n := store.Number(1); uint64(n) <= acked; n++ {
		if _, st, err := s.store.Lookup(n); err != nil || st.State != store.StateUncertain || !st.Held {
			t.Errorf("status of message %v = %+v, %v; want uncertain and Held", n, st, err)
		}
	}
	if e := s.store.Epoch(); e != 2 {
		t.Errorf("epoch %d, want 2", e)
	}
	servers := s.node.servers()
	if len(servers) != 1 || servers[0].ID != "n1" {
		t.Errorf("members %v, want n1 alone", servers)
	}
}

// If these environment variables are set, the test binary calls Recover and kills itself at a
// chosen step.
const (
	recoverDir = "SMPPBRIDGE_CLUSTER_TEST_RECOVER"
	recoverAt  = "SMPPBRIDGE_CLUSTER_TEST_RECOVER_AT"
)

func recoverChild(dir, at string, stderr io.Writer) int {
	st, err := store.Open(filepath.Join(dir, "state.db"), store.Options{MmapSize: 1 << 24})
	if err == nil {
		_, err = Recover(Config{
			NodeID: "n1", Dir: filepath.Join(dir, "raft"), Addr: "127.0.0.1:0", step: dieAt(at),
		}, st)
	}
	fmt.Fprintln(stderr, "not killed:", err)
	return 1
}

// dieAt returns a Config.step function that kills the process at the given crash point.
func dieAt(place string) func(string) {
	return func(at string) {
		if at == place {
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
			select {}
		}
	}
}

// If Recover is killed and then run again, the result must be the same as after one
// uninterrupted run.
func TestRecoverKilledAtEachStep(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for _, at := range []string{stepReplayed, stepTerm, stepEpoch, stepEmptied} {
		t.Run(at, func(t *testing.T) {
			s := newTestNode(t, nil)
			acked := makeSoleSurvivor(t, s)
			cmd := exec.Command(os.Args[0], "-test.run=^$")
			cmd.Env = append(os.Environ(), recoverDir+"="+s.dir, recoverAt+"="+at)
			out, err := cmd.CombinedOutput()
			if st, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); !ok || st.Signal() != syscall.SIGKILL {
				t.Fatalf("the child was not killed: %v %s", err, out)
			}
			begun := at == stepEpoch || at == stepEmptied
			_, err = s.recovers()
			if begun != errors.Is(err, ErrNothingToRecover) || !begun && err != nil {
				t.Fatalf("second Recover returned %v (ErrNothingToRecover expected: %v)", err, begun)
			}
			s.start()
			checkRecovered(t, s, acked)
			s.accept(1000, "of the new epoch")
		})
	}
}

// Recover also works on a backup. A backup is a state file without a Raft log.
func TestRecoverOfBackup(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accepts(1, 20)
		backup := filepath.Join(t.TempDir(), "backup")
		saveSnapshot(t, s.store, backup)
		s.accepts(21, 30)
		id := s.store.ClusterID()

		to := newTestNode(t, func(c *Config) { c.NodeID = "n1" })
		to.openStore()
		if err := to.store.RestoreFile(backup); err != nil {
			t.Fatal(err)
		}
		if err := to.store.Close(); err != nil {
			t.Fatal(err)
		}
		if err := to.try(); !errors.Is(err, ErrLogLost) {
			t.Fatalf("start on a file without its log: %v, want ErrLogLost", err)
		}
		if err := os.RemoveAll(to.config().Dir); err != nil {
			t.Fatal(err)
		}
		rep, err := to.recovers()
		if err != nil || !rep.Backup || rep.ClusterID != id {
			t.Fatalf("Recover = %+v, %v; want Backup = true and the original cluster id", rep, err)
		}
		to.start()
		checkRecovered(t, to, 20)
		if to.store.ClusterID() != id {
			t.Errorf("cluster %q, want %q", to.store.ClusterID(), id)
		}
	})
}

// A Verify entry in the Raft log holds the expected hash of the state. Here, the node's state
// has a different hash, so Recover must fail. The error must advise the operator to recover
// from the state file alone.
func TestRecoverOfADivergedNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		eventually(t, "the cluster to reach the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
		s.stop()
		acked := makeSoleSurvivor(t, s)
		l := reopenLog(t, s)
		last, _ := l.LastIndex()
		term, _ := l.GetUint64([]byte(currentTermKey))
		mark, verify := last+1, last+2
		at := time.Now().UnixMilli()
		err := l.StoreLogs([]*raft.Log{
			{Index: mark, Term: term, Type: raft.LogCommand, Data: store.Encode(at, &store.Mark{})},
			{Index: verify, Term: term, Type: raft.LogCommand, Data: store.Encode(at, &store.Verify{Mark: mark, Hash: 1})},
		})
		if err := errors.Join(err, l.Close()); err != nil {
			t.Fatal(err)
		}
		for range 2 { // a retry is refused, too
			_, err := s.recovers()
			if !errors.Is(err, store.ErrDiverged) || !strings.Contains(err.Error(), "without its log, as the backup") {
				t.Fatalf("Recover = %v, want ErrDiverged with a suggested remedy", err)
			}
		}
		if err := os.RemoveAll(s.config().Dir); err != nil {
			t.Fatal(err)
		}
		rep, err := s.recovers()
		if err != nil || !rep.Backup {
			t.Fatalf("Recover without the log = %+v, %v; want a backup recovery", rep, err)
		}
		s.start()
		checkRecovered(t, s, acked)
	})
}

func saveSnapshot(t *testing.T, st *store.Store, to string) {
	t.Helper()
	snap, err := st.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.Create(to)
	if err == nil {
		_, err = snap.WriteTo(f)
	}
	if err := errors.Join(err, f.Close(), snap.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestRecoverRefuses(t *testing.T) {
	faketime.Run(t, "no data", func(t *testing.T) {
		if _, err := newTestNode(t, nil).recovers(); !errors.Is(err, ErrNothingToRecover) {
			t.Errorf("Recover = %v, want ErrNothingToRecover", err)
		}
	})
	faketime.Run(t, "a cluster of one", func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accepts(1, 3)
		s.stop()
		if _, err := s.recovers(); !errors.Is(err, ErrNothingToRecover) {
			t.Errorf("Recover = %v, want ErrNothingToRecover", err)
		}
		s.start()
		s.check(1, 3)
	})
	faketime.Run(t, "a running node", func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		if _, err := Recover(s.config(), s.store); !errors.Is(err, errInUse) {
			t.Errorf("Recover = %v, want errInUse", err)
		}
		s.accepts(1, 3)
	})
	faketime.Run(t, "another node's data", func(t *testing.T) {
		s := newTestNode(t, nil)
		makeSoleSurvivor(t, s)
		s.tune = func(c *Config) { c.NodeID = "n9" }
		if _, err := s.recovers(); err == nil || !strings.Contains(err.Error(), "node_id") {
			t.Errorf("Recover = %v, want an error that names node_id", err)
		}
	})
	faketime.Run(t, "a gap between file and log", func(t *testing.T) {
		s := newTestNode(t, nil)
		makeSoleSurvivor(t, s)
		if err := os.Remove(s.file()); err != nil {
			t.Fatal(err)
		}
		l := reopenLog(t, s)
		first, _ := l.FirstIndex()
		if err := errors.Join(l.WAL.DeleteRange(first, first+2), l.Close()); err != nil {
			t.Fatal(err)
		}
		if _, err := s.recovers(); !errors.Is(err, ErrLogLost) {
			t.Errorf("Recover = %v, want ErrLogLost", err)
		}
	})
}

// The lost nodes may have assigned message numbers that the survivor has not seen. Recover
// therefore skips a range of numbers, and leap computes the size of that range. Older data
// needs a larger range. The size is capped, because short message_id formats would otherwise
// wrap around.
func TestRecoverySkipsMoreNumbersForOlderData(t *testing.T) {
	for age, want := range map[time.Duration]uint64{
		-time.Hour: minLeap, time.Minute: minLeap, 30 * time.Minute: 180_000_000, 24 * time.Hour * 365: 1 << 28,
	} {
		if got := leap(age); got != want {
			t.Errorf("leap(%v) = %d, want %d", age, got, want)
		}
	}
}
