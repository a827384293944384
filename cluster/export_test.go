package cluster

import (
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
)

// ForceTransfer hands leadership to a node without checking that the node can lead.
func (n *Node) ForceTransfer(id, addr string) error {
	return n.raft.LeadershipTransferToServer(raft.ServerID(id), raft.ServerAddress(addr)).Error()
}

// StartElection makes n start an election at once, as if the leader had transferred leadership
// to it.
func (n *Node) StartElection() error {
	id, addr := raft.ServerID(n.cfg.NodeID), n.trans.LocalAddr()
	req := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{
		ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: n.trans.EncodePeer(id, addr),
	}}
	return n.trans.TimeoutNow(id, addr, req, &raft.TimeoutNowResponse{})
}

// Silence returns how long n has not heard from a leader.
func (n *Node) Silence() time.Duration { return time.Since(n.raft.LastContact()) }

// StopRaft ends the node's part in Raft without a handover, and leaves its port open.
func (n *Node) StopRaft() {
	n.stopRaft()
	n.lead.set(false)
}

// WhileReceiving makes the node call f after receiving each piece of a snapshot.
func (c *Config) WhileReceiving(f func()) {
	c.step = func(place string) {
		if place == stepPartReceived {
			f()
		}
	}
}

// BeforeAppend makes the node call f before each append to its log.
func (c *Config) BeforeAppend(f func()) {
	c.step = func(place string) {
		if place == raftlog.BeforeAppend {
			f()
		}
	}
}

// BeforeStableWrite makes the node call f before it stores its term or a part of its vote.
func (c *Config) BeforeStableWrite(f func()) {
	c.step = func(place string) {
		if place == "stable" {
			f()
		}
	}
}

// Compact starts a compaction of n's log, and waits for it.
func (n *Node) Compact() error { return n.compact() }

// BreakLog makes all further appends to n's log fail.
func (n *Node) BreakLog() error { return n.wal.WAL.Close() }

// Heartbeat sends a Raft heartbeat to another node, and reports whether that node accepted it.
// The argument "later" is added to the Raft term in the heartbeat.
func (n *Node) Heartbeat(id, addr string, later uint64) (accepted bool, err error) {
	req := raft.AppendEntriesRequest{Term: n.raft.CurrentTerm() + later, RPCHeader: raft.RPCHeader{
		ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.cfg.NodeID), Addr: n.trans.EncodePeer(raft.ServerID(n.cfg.NodeID), n.trans.LocalAddr()),
	}}
	var resp raft.AppendEntriesResponse
	err = n.trans.AppendEntries(raft.ServerID(id), raft.ServerAddress(addr), &req, &resp)
	return resp.Success, err
}

// BeforeDiskWrite makes the node call f before it writes to one of its files. The argument is
// one of the kinds below.
func (c *Config) BeforeDiskWrite(f func(kind string)) {
	c.step = func(place string) {
		switch place {
		case LogWrite, StableWrite, StateWrite, SnapshotWrite, DiskTest:
			f(place)
		}
	}
}

// These are the kinds of write that BeforeDiskWrite reports.
const (
	LogWrite      = raftlog.BeforeAppend
	StableWrite   = "stable"
	StateWrite    = stepCommit
	SnapshotWrite = stepPartReceived
	DiskTest      = stepDiskTest
)

// SubjectDiskDelay is the request that makes a node test its disk.
const SubjectDiskDelay = subjectDiskDelay
