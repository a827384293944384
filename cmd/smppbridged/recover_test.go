package main

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

// recover runs `smppbridged recover` on the system's data.
func (s *system) recover(args ...string) (out string, err error) {
	s.t.Helper()
	config := filepath.Join(s.t.TempDir(), "node.yaml")
	// The configuration names credential files that do not exist. systemd provides such files
	// only to the running service, so the recover command must not need them.
	write(s.t, config, fmt.Sprintf("node_id: %s\ndata_dir: %s\ncluster: {listen: %q}\n"+
		"callback: {secret_file: $CREDENTIALS_DIRECTORY/callback}\ncredentials: {default: {source: file, file: $CREDENTIALS_DIRECTORY/key}}\n",
		s.opts.NodeID, s.opts.DataDir, s.opts.Cluster.Listen))
	var b strings.Builder
	root := newRoot()
	root.SetOut(&b)
	root.SetErr(&b)
	root.SetArgs(append([]string{"recover", "--config", config}, args...))
	// The command locks the directory twice. A child that another test forks would keep the first lock.
	awaitForks()
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	err = root.ExecuteContext(s.t.Context())
	return b.String(), err
}

// mustRecover runs the recover command with --yes and expects success.
func (s *system) mustRecover(args ...string) string {
	s.t.Helper()
	out, err := s.recover(append(args, "--yes")...)
	if err != nil {
		s.t.Fatalf("recover: %v\n%s", err, out)
	}
	return out
}

// wantRecoverError checks that the recover command fails with the given exit code and error
// text.
func (s *system) wantRecoverError(code int, says string, args ...string) {
	s.t.Helper()
	out, err := s.recover(args...)
	if err == nil || exitCode(err) != code || !strings.Contains(err.Error(), says) {
		s.t.Errorf("recover %q: error = %v, want exit code %d and the text %q; output:\n%s", args, err, code, says, out)
	}
}

// While one node is down, the other two send some messages and then fail permanently. The
// surviving node does not know which messages were sent. After "smppbridged recover", that node
// must ask the provider and send only the unsent messages. All receipts must arrive. Finally,
// the other nodes rejoin with empty data directories.
func TestLostMajorityIsNotSentTwice(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t, withoutBatching)
		leader, left := f.leader()
		leader.postToAllMembers("/v1/pause")
		c := left.bind("test", smpp.Transmitter)
		var sent, unsent []string
		for i := range 10 {
			sent = append(sent, c.mustSubmit(fmt.Sprintf("139000000%d0", i), fmt.Sprint("private sent ", i)))
			unsent = append(unsent, c.mustSubmit(fmt.Sprintf("139000000%d1", i), fmt.Sprint("private unsent ", i)))
		}
		left.sync()
		left.hangUp()
		left.stop()

		// The two running nodes send half of the messages and then fail permanently.
		if err := f.sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultThrottle, Suffix: "1"}}); err != nil {
			t.Fatal(err)
		}
		f.sim.SetReportURL("http://" + freeAddr(t) + "/nowhere")
		// Ignore the response. It is an error, because the stopped node cannot be reached.
		leader.ask(http.MethodPost, "/v1/resume", "")
		leader.eventually("half of the messages are sent", func() bool { return len(f.sim.Ledger()) == len(sent) })
		for _, s := range f.nodes {
			if s != left {
				s.stop()
			}
		}
		want(t, "error", f.sim.SetFaults(nil), nil)

		left.wantRecoverError(exitUsage, "--yes")
		id := left.opts.NodeID
		left.opts.NodeID = `""` // The data names the node.
		out := left.mustRecover()
		left.opts.NodeID = id
		if !strings.Contains(out, "of "+id+" alone") || !strings.Contains(out, "of n1 n2 n3") || !strings.Contains(out, "epoch 2 begins") || !strings.Contains(out, "20 messages") {
			t.Errorf("unexpected output of recover:\n%s", out)
		}
		left.wantRecoverError(exitUsage, "start it", "--yes")
		left.start()
		left.postToAllMembers("/v1/resume") // It has missed the end of the pause.
		r := left.bind("test", smpp.Receiver)
		for _, id := range append(sent, unsent...) {
			want(t, "receipt state", r.receipt(id).State, smpp.StateDelivered)
		}
		for i := range 10 {
			want(t, "SMS for a message sent before the recovery", left.smsCount(fmt.Sprintf("139000000%d0", i)), 1)
			want(t, "SMS for a message that was still waiting", left.smsCount(fmt.Sprintf("139000000%d1", i)), 1)
		}
		want(t, "epoch", left.clusterDoc().Epoch, uint64(2))
		if l := left.clusterDoc().Lineage; !strings.Contains(out, "lineage "+l) {
			t.Errorf("the node's lineage %s is missing from the output of recover: %s", l, out)
		}

		for _, s := range f.nodes {
			if s == left {
				continue
			}
			s.opts.DataDir, s.opts.Cluster.Bootstrap = t.TempDir(), false
			started := s.startLater()
			left.join(s)
			f.awaitStart(s, started)
		}
		want(t, "members", len(left.clusterDoc().Members), 3)
		e := f.nodes[0].bind("test", smpp.Transceiver)
		r.Close()
		want(t, "receipt state", e.receipt(e.mustSubmit(phone, "private")).State, smpp.StateDelivered)
	})
}

// backUp writes the node's snapshot to a file.
func (s *system) backUp() string {
	s.t.Helper()
	code, body := s.ask(http.MethodGet, "/v1/cluster/snapshot", "")
	want(s.t, "status of the snapshot request", code, http.StatusOK)
	file := filepath.Join(s.t.TempDir(), "backup")
	write(s.t, file, body)
	return file
}

// After a restore, the node must have all messages that were accepted before the backup. No
// message may be sent twice. With --replace, the recover command moves the old data to a
// subdirectory and does not delete it.
func TestBackupAndRestore(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.HTTP.Listen = freeAddr(t) })
		c := s.bind("test", smpp.Transceiver)
		before := c.mustSubmit("13900000001", "private before")
		c.receipt(before)
		s.storePause("")
		open := c.mustSubmit("13900000002", "private open")
		backup := s.backUp()
		s.mustRequest(http.MethodPost, "/v1/resume", "", http.StatusOK, nil)
		c.receipt(open) // In the backup, this message is still unsent.
		after := c.mustSubmit("13900000003", "private after")
		c.receipt(after)
		s.wantRecoverError(exitUsage, "in use", "--backup", backup, "--replace", "--yes")
		s.hangUp()
		s.stop()

		s.wantRecoverError(exitUsage, "--backup", "--replace", "--yes")
		s.wantRecoverError(exitUsage, "add --yes", "--backup", backup, "--replace")
		damaged := filepath.Join(t.TempDir(), "damaged")
		write(t, damaged, "cut short")
		s.wantRecoverError(exitData, damaged, "--backup", damaged, "--replace", "--yes")
		if out := s.mustRecover("--backup", backup, "--replace"); !strings.Contains(out, "all changes made after the backup") {
			t.Errorf("output = %s, want the changes to repeat", out)
		}
		names, err := filepath.Glob(filepath.Join(s.opts.DataDir, "*"))
		if err != nil || len(names) != 6 || !strings.Contains(names[3], replacedName) { // journal, log, raft, the old data, spool and state.db
			t.Fatalf("data directory = %q, %v; want six entries, including the replaced data", names, err)
		}
		for name, mode := range map[string]os.FileMode{"": 0o700, "raft": 0o700, "state.db": 0o600, "../state.db": 0o600} {
			if info, err := os.Stat(filepath.Join(names[3], name)); err != nil || info.Mode().Perm() != mode {
				t.Errorf("Stat of replaced-*/%s = %v, %v; want mode %v", name, info, err, mode)
			}
		}
		s.start()
		want(t, "the backup has the pause", s.Bridge.Paused(), true)
		s.postToAllMembers("/v1/resume")
		want(t, "state of the message that was accepted before the backup", s.state(before), store.StateFinal)
		n, err := store.ParseNumber(after)
		want(t, "error", err, nil)
		if _, _, err := s.Store.Lookup(n); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("Lookup returned %v for a message that is newer than the backup, want ErrNotFound", err)
		}
		c = s.bind("test", smpp.Transceiver)
		want(t, "receipt state", c.receipt(open).State, smpp.StateDelivered)
		want(t, "receipt state", c.receipt(c.mustSubmit("13900000004", "private anew")).State, smpp.StateDelivered)
		for i := 1; i <= 4; i++ {
			want(t, fmt.Sprint("SMS sent for message ", i), s.smsCount(fmt.Sprintf("1390000000%d", i)), 1)
		}
		want(t, "the journal's states and segments", s.journalColumn("state || segments"), "delivered1,delivered1,delivered1,delivered1")
		want(t, "messages that the recovery has put on hold", s.journalColumn("steps LIKE '%held%'"), "0,1,0,0")
	})
}

// After a crash during a restore, the node must refuse to start. It must not bootstrap a new
// cluster. Repeating the restore must succeed.
func TestBackupCutShort(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		from := startSystem(t, func(o *node.Options) { o.HTTP.Listen = freeAddr(t) })
		c := from.bind("test", smpp.Transceiver)
		id := c.mustSubmit("13900000001", "private before")
		c.receipt(id)
		backup := from.backUp()
		cluster := from.Store.ClusterID()
		for name, leave := range map[string]func(done, dir string) error{
			"crash before the Raft log is moved": func(done, dir string) error { return os.Rename(done, filepath.Join(dir, node.RecoveringName)) },
			"crash before the state file is moved": func(done, dir string) error {
				return errors.Join(os.Mkdir(filepath.Join(dir, node.RecoveringName), 0o700),
					os.Rename(filepath.Join(done, node.RaftName), filepath.Join(dir, node.RaftName)),
					os.Rename(filepath.Join(done, node.StateName), filepath.Join(dir, node.RecoveringName, node.StateName)))
			},
		} {
			subtest(t, name, func(t *testing.T) {
				s := newSystem(t, from.sim, "127.0.0.1:1")
				s.opts.DataDir = filepath.Join(t.TempDir(), "done")
				s.mustRecover("--backup", backup)
				done := s.opts.DataDir
				s.opts.DataDir = t.TempDir()
				if err := leave(done, s.opts.DataDir); err != nil {
					t.Fatal(err)
				}
				if _, err := node.Start(t.Context(), s.opts); err == nil || exitCode(err) != exitData {
					t.Errorf("start after an interrupted recovery: error = %v, want exit code 65", err)
				}
				s.wantRecoverError(exitData, "interrupted", "--yes")
				s.mustRecover("--backup", backup)
				s.opts.HTTP.Listen = freeAddr(t)
				s.start()
				s.endWithTest()
				d := s.clusterDoc()
				want(t, "epoch", d.Epoch, uint64(2))
				want(t, "cluster_id", d.ClusterID, cluster)
				want(t, "state", s.state(id), store.StateFinal)
			})
		}
	})
}
