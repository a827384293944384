package cluster

import (
	"errors"
	"io"
	"time"

	"github.com/hashicorp/raft"
)

// This file protects a follower from requests whose content it already has. They come from a leader
// that has lost an answer, or from its replication to a removed member. That replication can send
// a snapshot 20 s or more after the member has joined again. README.md explains why each rule is safe.

// dropCovered removes the applied entries from req, if only the state file has req's previous entry.
// Applied entries are committed, so they equal the leader's.
//
// Raft 1.7.3 would look for them in the log, and reject the request. The leader would go back through
// its whole log, one entry per request, and then send a snapshot. If it needed this node for its
// majority, it would do so forever.
func (n *Node) dropCovered(req *raft.AppendEntriesRequest) {
	var applied position
	applied.Index, applied.Term = n.store.Applied()
	if req.PrevLogEntry > applied.Index {
		return
	}
	first, err := n.wal.FirstIndex()
	logHasPrevious := first != 0 && req.PrevLogEntry >= first
	if err != nil || logHasPrevious {
		return
	}
	count := uint64(len(req.Entries))
	covered := min(applied.Index-req.PrevLogEntry, count)
	last := position{req.PrevLogEntry + covered, req.PrevLogTerm}
	if covered > 0 {
		last.Term = req.Entries[covered-1].Term
	}
	if !last.canLeadTo(applied) { // The leader was started from an old copy, and Raft must reject it.
		return
	}
	req.LeaderCommitIndex = min(req.LeaderCommitIndex, req.PrevLogEntry+count) // as in safeCommit
	req.Entries = req.Entries[covered:]
	req.PrevLogEntry, req.PrevLogTerm = 0, 0 // Raft then compares no previous entry.
}

// canLeadTo reports whether a log that ends at q can contain p.
func (p position) canLeadTo(q position) bool {
	return p == q || p.Index < q.Index && p.Term <= q.Term
}

// receiveSnapshot lets Raft install a snapshot, unless this node has the snapshot's last entry or knows
// a later term. Raft 1.7.3 would erase the later entries, which this node may have acknowledged, and
// return to the snapshot's members. It would also handle no other request during the transfer.
//
// The gate waits for the installation, so that dropCovered judges the next request by the new state.
func (g voteGate) receiveSnapshot(rpc raft.RPC, req *raft.InstallSnapshotRequest, stop <-chan struct{}) {
	n := g.dataGuard.node
	defer n.lockSnapshots()()
	answer, err := g.askForLastEntry(req, stop)
	isOutdated := answer.Term > req.Term
	isNeeded := err == nil && !answer.Success && !isOutdated
	if isNeeded {
		rpc.RespChan <- g.ask(req, watchedSnapshot{rpc.Reader, n, string(req.ID)}, stop)
		return
	}
	n.wg.Go(func() { g.discardSnapshot(rpc, req, stop) }) // It ends with the connection at the latest.
}

// discardSnapshot reads a needless snapshot, because the leader awaits the answer only after it has sent
// everything. It then asks Raft again. A success confirms the sender's leadership, and this node may
// have voted for another leader during the transfer.
func (g voteGate) discardSnapshot(rpc raft.RPC, req *raft.InstallSnapshotRequest, stop <-chan struct{}) {
	if _, err := io.CopyN(io.Discard, rpc.Reader, req.Size); err != nil {
		rpc.Respond(&raft.InstallSnapshotResponse{}, err)
		return
	}
	answer, err := g.askForLastEntry(req, stop)
	rpc.Respond(&answer, err)
}

// askForLastEntry asks Raft for the snapshot's last entry, with an empty AppendEntries request in the
// sender's name. That request changes neither the log nor the commit index.
func (g voteGate) askForLastEntry(req *raft.InstallSnapshotRequest, stop <-chan struct{}) (raft.InstallSnapshotResponse, error) {
	question := &raft.AppendEntriesRequest{
		RPCHeader: req.RPCHeader, Term: req.Term,
		PrevLogEntry: req.LastLogIndex, PrevLogTerm: req.LastLogTerm,
	}
	g.dataGuard.node.dropCovered(question)
	answer := g.ask(question, nil, stop)
	resp, ok := answer.Response.(*raft.AppendEntriesResponse)
	if !ok {
		return raft.InstallSnapshotResponse{}, answer.Error
	}
	return raft.InstallSnapshotResponse{Term: resp.Term, Success: resp.Success}, answer.Error
}

// ask passes a request to Raft, and waits for the answer. Raft answers each request that it has taken.
func (g voteGate) ask(command any, data io.Reader, stop <-chan struct{}) raft.RPCResponse {
	answer := make(chan raft.RPCResponse, 1)
	select {
	case g.passed <- raft.RPC{Command: command, Reader: data, RespChan: answer}:
		return <-answer
	case <-stop:
		return raft.RPCResponse{Error: ErrShutdown}
	}
}

// snapshotSilence is how long a node waits for the next byte of a snapshot.
const snapshotSilence = 10 * time.Second

var errSilentSender = errors.New("the node has stopped sending its snapshot")

// A watchedSnapshot disconnects a sender that falls silent. Raft's main loop reads a snapshot without a
// timeout, and gives no vote meanwhile. A frozen leader would therefore prevent its own replacement.
type watchedSnapshot struct {
	io.Reader
	node   *Node
	sender string
}

// Read implements io.Reader.
func (w watchedSnapshot) Read(b []byte) (int, error) {
	silence := time.AfterFunc(snapshotSilence, func() { w.node.mesh.Hangup(w.sender, errSilentSender) })
	defer silence.Stop()
	return w.Reader.Read(b)
}
