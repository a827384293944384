package cluster_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// smallDisk mounts a tmpfs. It skips the test if mounting is not permitted.
func smallDisk(t *testing.T, size int) string {
	t.Helper()
	dir := t.TempDir()
	err := syscall.Mount("smppbridge-test", dir, "tmpfs", 0, fmt.Sprintf("size=%d,mode=700", size))
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EACCES) {
		t.Skip("mounting is not permitted:", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// onDisk returns an option that puts one node's Raft log into dir. The option also sets small
// log sizes on every node.
func onDisk(id, dir string, minFree int64) func(*cluster.Config) {
	return func(cfg *cluster.Config) {
		fastPolling(cfg)
		cfg.SegmentBytes, cfg.MaxLogBytes = 64<<10, 16<<20
		if cfg.NodeID == id {
			cfg.Dir, cfg.MinFreeBytes = dir, minFree
		}
	}
}

// If a node cannot append to its Raft log, it stops and reports the cause. The other nodes
// continue, and no acknowledged message is lost. After its disk is enlarged, the stopped node
// restarts from its existing data.
func TestFullDiskEndsOneNode(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for _, role := range []string{"follower", "leader"} {
		faketime.Run(t, role, func(t *testing.T) {
			dir := smallDisk(t, 4<<20)
			c := clustertest.New(t, 3, onDisk("n3", dir, 1))
			if leads := c.Leader() == 2; leads != (role == "leader") {
				to := c.Peer(0).ID
				if role == "leader" {
					to = c.Peer(2).ID
				}
				handTo(t, c.Node(c.Leader()), to)
				c.Eventually("n3 to have the role under test", func() bool { return (c.Leader() == 2) == (role == "leader") })
			}
			l := startLoad(t, 4, 16<<10, c.Node(0), c.Node(1), c.Node(2))
			var fatal error
			c.Eventually("the node's disk to be full", func() bool { fatal = c.Fatal(2); return fatal != nil })
			if !strings.Contains(fatal.Error(), "append to raft log in "+dir) || !strings.Contains(fatal.Error(), "bytes free") {
				t.Errorf("fatal error = %v, want an error about the full disk", fatal)
			}
			if err := c.Node(2).Ready(); err == nil {
				t.Error("the stopped node reports that it is ready")
			}
			l.use(c.Node(0), c.Node(1))
			l.more(t, 50)
			l.end()
			l.wg.Wait()
			c.Stop(2)
			if err := syscall.Mount("", dir, "", syscall.MS_REMOUNT, "size=64m"); err != nil {
				t.Fatal(err)
			}
			c.Start(2)
			c.Agree()
			l.stop(t, c.Store(0), c.Store(1), c.Store(2))
		})
	}
}

// A node stops if a received snapshot does not fit on its disk.
func TestSnapshotThatDoesNotFit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		dir := smallDisk(t, 1<<20)
		tune := onDisk("n3", dir, 1)
		c := clustertest.New(t, 2, func(cfg *cluster.Config) { tune(cfg); firstLeads(cfg); cfg.MaxLogBytes = 512 << 10 })
		l := startLoad(t, 4, 16<<10, c.Node(0), c.Node(1))
		l.more(t, 150)
		// Only after a cut does a new node need a snapshot. Without one, the log would fill its disk.
		c.Eventually("the log to be cut", func() bool { return c.Node(0).Figures().LogCuts > 0 })
		i := c.Add()
		if err := c.Node(c.Leader()).Join(timeoutContext(t), c.Peer(i).ID, c.Peer(i).Addr); err != nil {
			t.Fatal(err)
		}
		var fatal error
		c.Eventually("the snapshot to fill the disk", func() bool { fatal = c.Fatal(i); return fatal != nil })
		if !errors.Is(fatal, syscall.ENOSPC) || !strings.Contains(fatal.Error(), "receive snapshot") {
			t.Errorf("fatal error = %v, want an error about the full disk", fatal)
		}
		l.more(t, 50)
		l.end()
		l.wg.Wait()
		c.Stop(i)
		c.Agree()
		l.stop(t, c.Store(0), c.Store(1))
	})
}

// The leader n1 has a nearly full disk, so it hands the leadership over to a node with free
// space. A transfer back to n1 must be refused.
func TestLowDiskHandsOver(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	faketime.Test(t, func(t *testing.T) {
		// This is the MinFreeBytes of n1. The value is high, so that n1 reacts long before its disk
		// is full.
		const low = 90 << 20
		small := onDisk("n1", smallDisk(t, 96<<20), low)
		c := startWithLeader(t, func(cfg *cluster.Config) { fastPolling(cfg); small(cfg) })
		l := startLoad(t, 8, 32<<10, c.Node(0), c.Node(1), c.Node(2))
		c.Eventually("another node to lead", func() bool { return c.Leader() != 0 })
		l.more(t, 20)
		l.end()
		l.wg.Wait()
		c.Eventually("the handover to be counted", func() bool { return c.Node(0).Figures().DiskYields > 0 })
		if free := c.Node(0).Figures().DiskFree; free >= low {
			t.Errorf("n1 has %d bytes free after the handover, want less than MinFreeBytes", free)
		}
		err := c.Node(c.Leader()).Transfer(timeoutContext(t), "n1")
		if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), "disk") {
			t.Fatalf("transfer back to n1 = %v, want a refusal that names the disk", err)
		}
		c.Agree()
		l.stop(t, c.Store(0), c.Store(1), c.Store(2))
	})
}

func TestReserveCoversOtherDataDirs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		journal := smallDisk(t, 4<<20)
		c := clustertest.New(t, 1, func(cfg *cluster.Config) { cfg.DataDirs, cfg.MinFreeBytes = []string{journal}, 2<<20 })
		c.Eventually("the node to be ready", func() bool { return c.Node(0).Ready() == nil })
		if err := os.WriteFile(filepath.Join(journal, "day"), make([]byte, 3<<20), 0o600); err != nil {
			t.Fatal(err)
		}
		c.Eventually("the node to notice the full disk", func() bool { return errors.Is(c.Node(0).Ready(), cluster.ErrDiskFull) })
	})
}
