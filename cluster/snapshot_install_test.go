package cluster

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cluster/raftlog"
	"smppbridge/store"
)

// If these environment variables are set, the test binary runs a node. The node kills itself at
// a chosen step while it installs a snapshot.
const (
	installDir  = "SMPPBRIDGE_CLUSTER_TEST_INSTALL"
	installAddr = "SMPPBRIDGE_CLUSTER_TEST_INSTALL_ADDR"
	installAt   = "SMPPBRIDGE_CLUSTER_TEST_INSTALL_AT"
)

// placeRenamed is a crash point. At this point, the store has just replaced its state file with
// the received snapshot.
const placeRenamed = "renamed"

// secondConfig returns the configuration of the second node, n2, which receives the snapshots.
func secondConfig(dir, addr string) Config {
	return Config{
		NodeID: "n2", Dir: filepath.Join(dir, "raft"), Addr: addr, SegmentBytes: 64 << 10, MaxLogBytes: 256 << 10,
		PulseInterval: 50 * time.Millisecond,
		// These are the daemon's timeouts.
		HeartbeatTimeout: time.Second, ElectionTimeout: time.Second, LeaderLeaseTimeout: time.Second,
	}
}

func installChild(dir, addr, at string, out io.Writer) int {
	fatal := make(chan error, 1)
	cfg := secondConfig(dir, addr)
	cfg.Fatal = func(err error) { fatal <- err }
	cfg.step = dieAt(at)
	if at == placeRenamed {
		cfg.step = func(place string) {
			if place == stepRestore { // The received file exists now, however busy the machine is.
				go dieWhenEmpty(cfg.receivedDir())
			}
		}
	}
	st, err := store.Open(filepath.Join(dir, "state.db"), store.Options{MmapSize: 1 << 24})
	if err == nil {
		_, err = Start(cfg, st)
	}
	if err == nil {
		fmt.Fprintln(out, "started")
		err = <-fatal
	}
	fmt.Fprintln(os.Stderr, "not killed:", err)
	return 1
}

// dieWhenEmpty kills the process as soon as dir has no file.
func dieWhenEmpty(dir string) {
	for {
		if names, _ := os.ReadDir(dir); len(names) == 0 {
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		}
	}
}

// A nodePair is a leader and a second node that has been down for a long time.
type nodePair struct {
	*testNode
	t     *testing.T
	other *testNode // the node n2
	addr  string
	seq   uint64
}

func newNodePair(t *testing.T) *nodePair {
	small := func(c *Config) {
		c.SegmentBytes, c.MaxLogBytes, c.PulseInterval = 64<<10, 256<<10, 50*time.Millisecond
		c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = time.Second, time.Second, time.Second
	}
	p := &nodePair{t: t, testNode: newTestNode(t, small), other: newTestNode(t, nil), addr: freeAddr(t)}
	p.other.tune = func(c *Config) {
		fatal := c.Fatal
		*c = secondConfig(p.other.dir, p.addr)
		c.Fatal = fatal
	}
	p.start()
	p.add(5)
	return p
}

// add proposes n messages.
func (p *nodePair) add(n int) {
	p.t.Helper()
	for range n {
		p.seq++
		p.proposeUntilAccepted(p.testNode, p.seq)
	}
}

// proposeUntilAccepted proposes a message until the cluster accepts it. A single attempt can
// fail during a leader change.
func (p *nodePair) proposeUntilAccepted(on *testNode, seq uint64) {
	p.t.Helper()
	eventually(p.t, "a message to be accepted", func() bool {
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		_, err := propose(ctx, on.node, seq, p.text(seq))
		return err == nil
	})
}

func (p *nodePair) text(seq uint64) string { return text(seq) + strings.Repeat(" filler", 600) }

// join makes the second node a member.
func (p *nodePair) join() {
	p.t.Helper()
	eventually(p.t, "the second node to be a member", func() bool {
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		return p.node.Join(ctx, "n2", p.addr) == nil
	})
}

// votes waits until the second node has caught up and has become a voter.
func (p *nodePair) votes() {
	p.t.Helper()
	eventually(p.t, "the second node to become a voter", func() bool {
		for _, m := range p.node.Members() {
			if m.ID == "n2" && m.Voter {
				return true
			}
		}
		return false
	})
}

func (p *nodePair) remove() {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := p.node.Remove(ctx, "n2"); err != nil {
		p.t.Fatal(err)
	}
}

// A node with old data is killed while it installs a snapshot. After a restart it must catch
// up, reach the same state, and be able to lead.
func TestKilledAtEachStepOfInstall(t *testing.T) {
	// A stream to a killed node leaves a real timer in yamux, which would crash a later test in fake
	// time. Parallel tests run after all of those; see faketime.Test.
	t.Parallel()
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for _, at := range []string{
		stepPartReceived, stepReceived, stepSynced, stepRestore, placeRenamed, stepRestored, raftlog.BeforeCut, raftlog.AfterCut,
	} {
		t.Run(at, func(t *testing.T) {
			p := newNodePair(t)
			if err := p.other.try(); err != nil {
				t.Fatal(err)
			}
			p.join()
			p.votes()
			p.remove()
			p.other.stop()
			// These entries make the leader trim its log, so n2 will need a snapshot.
			p.add(150)
			p.dieAt(at)
			checkInstalled(t, p, at)

			if err := p.other.try(); err != nil {
				t.Fatalf("start after a crash: %v", err)
			}
			p.join()
			p.votes()
			p.add(20)
			p.agree()
			p.lead()
			if got := errors.Join(append(p.faults(), p.other.faults()...)...); got != nil {
				t.Errorf("fatal errors = %v, want none", got)
			}
		})
	}
}

// dieAt runs the second node as a process that dies at the given crash point.
func (p *nodePair) dieAt(at string) {
	p.t.Helper()
	cmd := exec.Command(os.Args[0], "-test.run=^$")
	cmd.Env = append(os.Environ(), installDir+"="+p.other.dir, installAddr+"="+p.addr, installAt+"="+at)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		p.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	defer func() { _ = cmd.Process.Kill() }()
	if line, err := bufio.NewReader(out).ReadString('\n'); err != nil {
		p.t.Fatalf("the child has not started: %q %v\n%s", line, err, stderr.String())
	}
	p.join()
	done := make(chan error, 1)
	go func() { done <- cmd.Wait() }()
	select {
	case err = <-done:
	case <-time.After(waitTimeout):
		p.t.Fatalf("the child was not killed at %q", at)
	}
	if st, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); !ok || st.Signal() != syscall.SIGKILL {
		p.t.Fatalf("the child was not killed: %v\n%s", err, stderr.String())
	}
}

// checkInstalled checks n2's state file after a crash. The file must hold the snapshot if the
// crash came at or after placeRenamed. Otherwise it must hold the old data.
func checkInstalled(t *testing.T, p *nodePair, at string) {
	t.Helper()
	p.other.openStore()
	index, _ := p.other.store.Applied()
	if err := p.other.store.Close(); err != nil {
		t.Fatal(err)
	}
	p.other.store = nil
	installed := index > 100
	want := at == placeRenamed || at == stepRestored || at == raftlog.BeforeCut || at == raftlog.AfterCut
	if installed != want {
		t.Errorf("crash at %q: applied index = %d, snapshot installed = %v, want %v", at, index, installed, want)
	}
}

// agree waits until both nodes are at the same index, and checks their messages.
func (p *nodePair) agree() {
	p.t.Helper()
	eventually(p.t, "both nodes to reach the same index", func() bool {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if p.node.Sync(ctx) != nil {
			return false
		}
		a, _ := p.store.Applied()
		b, _ := p.other.store.Applied()
		return a == b
	})
	for i, st := range []*store.Store{p.store, p.other.store} {
		found := count(p.t, st)
		for seq := uint64(1); seq <= p.seq; seq++ {
			if n := found[p.text(seq)]; n != 1 {
				p.t.Errorf("store %d, message %d: got %d copies, want 1", i+1, seq, n)
			}
		}
	}
}

// lead makes the second node the leader and proposes a message there.
func (p *nodePair) lead() {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	eventually(p.t, "the second node to lead", func() bool {
		return p.other.node.IsLeader() || p.node.Transfer(ctx, "n2") == nil && p.other.node.IsLeader()
	})
	p.seq++
	p.proposeUntilAccepted(p.other, p.seq)
	p.agree()
}
