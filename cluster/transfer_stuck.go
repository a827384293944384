package cluster

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// In raft 1.7.3, a transfer can outlive its term and never end (hashicorp/raft, issue 696). Whenever
// that node leads again, it refuses all writes, and cannot hand over. failedTransfers avoids the
// known way there. As a last resort the node stops, because only a restart ends the transfer.
const (
	stuckTransferAfter = 15 * time.Second
	// maxTransferRefusals counts Raft's answers instead of the time, so a stalled process adds nothing.
	maxTransferRefusals = int(stuckTransferAfter / retryPause)
)

var errTransferStuck = errors.New("a leadership transfer of an earlier term blocks all writes: the node must restart")

// beginTransfer asks Raft to hand the term r over to s. The caller must call the future's Error once.
func (n *Node) beginTransfer(r *leaderTerm, s raft.Server) raft.Future {
	r.transfers.Add(1)
	return countedTransfer{n.raft.LeadershipTransferToServer(s.ID, s.Address), r}
}

// A countedTransfer leaves its term's count if Raft does not begin it.
type countedTransfer struct {
	future raft.Future
	term   *leaderTerm
}

// Error implements raft.Future.
func (t countedTransfer) Error() error {
	err := t.future.Error()
	if errors.Is(err, raft.ErrLeadershipTransferInProgress) || errors.Is(err, raft.ErrEnqueueTimeout) {
		t.term.transfers.Add(-1)
	}
	return err
}

// blockedByEarlierTransfer reports whether err is due to a transfer that this term has not begun.
func (r *leaderTerm) blockedByEarlierTransfer(err error) bool {
	return errors.Is(err, raft.ErrLeadershipTransferInProgress) && r.transfers.Load() == 0
}
