package cluster

import (
	"fmt"
	"io"
	"net"

	"github.com/hashicorp/raft"
)

// This file corrects the requests that a leader sends. README.md explains why each rule is safe.

// errTermEnded wraps net.ErrClosed, so that Raft's report of it is logged only at level Debug.
var errTermEnded = fmt.Errorf("the request's term has ended: %w", net.ErrClosed)

// prepare returns the request that is sent in place of args.
func (t raftTransport) prepare(args *raft.AppendEntriesRequest) (*raft.AppendEntriesRequest, error) {
	if !isHeartbeat(args) && t.hasEnded(args.Term) {
		return nil, errTermEnded
	}
	limitSize(args)
	return t.safeCommit(args), nil
}

// InstallSnapshot implements raft.Transport.
func (t raftTransport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest,
	resp *raft.InstallSnapshotResponse, data io.Reader) error {
	if t.hasEnded(args.Term) {
		return errTermEnded
	}
	return t.NetworkTransport.InstallSnapshot(id, target, args, resp, data)
}

// hasEnded reports whether this node knows a later term. A replication that was waiting in its backoff
// makes one more request after its term, from a log and a state file that another leader is changing.
func (t raftTransport) hasEnded(term uint64) bool {
	current, _ := t.state()
	return current > term
}

// limitSize shortens args in place to maxRoundBytes, or to one entry. Raft reads from args what was
// sent, and continues after that. It limits only the number of entries, so a request could have 8 MiB,
// and a slow link would have to repeat all of it after any failure.
func limitSize(args *raft.AppendEntriesRequest) {
	size := 0
	for i, e := range args.Entries {
		size += len(e.Data)
		if i > 0 && size > maxRoundBytes {
			args.Entries = args.Entries[:i]
			return
		}
	}
}

// safeCommit returns args with a safe commit index. The index is capped at the last entry of
// the request, and at the last entry on this node's disk.
//
// Raft 1.7.3 chooses the entries of a request first and reads the commit index later. So a new
// leader's first request can have a commit index beyond its last entry. The follower then
// commits its own log up to that index. If the follower is a former leader, it could apply
// entries that no other node has.
func (t raftTransport) safeCommit(args *raft.AppendEntriesRequest) *raft.AppendEntriesRequest {
	limit := min(args.PrevLogEntry+uint64(len(args.Entries)), t.synced())
	if args.LeaderCommitIndex <= limit {
		return args
	}
	safe := *args
	safe.LeaderCommitIndex = limit
	return &safe
}
