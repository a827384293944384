package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// These errors concern membership changes. If Join, Remove, Transfer or Leave returns any other
// error, the outcome is unknown and the call can be retried.
var (
	// ErrRefused means that nothing was changed, and that the operator must fix a problem
	// before retrying. Join, Remove, Transfer and Leave wrap it in an error that describes the
	// problem.
	ErrRefused = errors.New("refused")

	// ErrLeft is returned by Ready after Leave.
	ErrLeft = errors.New("this node has left the cluster: stop it; to take part again, join it")

	// ErrRemoved is returned by Ready when this node learns that it was removed from the
	// cluster.
	ErrRemoved = errors.New("this node was removed from the cluster: stop it; to take part again, join it")
)

// A Member is a node of the cluster as this node sees it.
type Member struct {
	ID      string        `json:"node"`
	Addr    string        `json:"addr"`
	Voter   bool          `json:"voter"`
	Leader  bool          `json:"leader"`
	Heard   time.Duration `json:"heard"`   // time since the member's last answer (-1 for never)
	Applied uint64        `json:"applied"` // applied index in the member's last answer
	Version uint64        `json:"version"` // highest cluster version that the member supports
	Clock   time.Duration `json:"clock"`   // how far the member's clock is ahead of this node's clock

	// Unreachable is true for a voter that runs, but that this node has been unable to connect to
	// for some seconds.
	Unreachable bool `json:"unreachable,omitempty"`
}

// membership is the part of a Node that tracks the members and their clocks.
type membership struct {
	peers *peerStates
	clock *steadyClock

	checked     *checkedClock
	dateDiffers atomic.Bool // whether a provider's Date header disagreed with this node's clock

	dataGuard *dataGuard // nil until the Raft log is open

	left    atomic.Bool // true after Leave has succeeded
	removed atomic.Bool // true after the leader has reported this node's removal

	changing chan struct{} // capacity 1; serializes membership changes

	// clockOffset is how far this node's clock is ahead of the other members' clocks, in ns.
	clockOffset  atomic.Int64
	clockAlarmed time.Time // when clock skew was last logged; only pollLoop uses it

	reaped    atomic.Uint64 // number of times that a node's SMPP binds were deleted
	diverged  atomic.Int64  // number of members whose state hash differs from the majority's hash
	undecided atomic.Uint64 // number of state hash comparisons that found no majority
}

func newMembership(n *Node) *membership {
	start := time.Now()
	checked := newCheckedClock(n.cfg.Now, func() time.Duration { return time.Since(start) }, n.store.Clock())
	outvoted := func() bool { return checked.status().source == "" && n.outvoted() }
	return &membership{
		checked:  checked,
		peers:    newPeerStates(),
		clock:    &steadyClock{wall: checked.now, outvoted: outvoted, leading: n.IsLeader},
		changing: make(chan struct{}, 1),
	}
}

// gone returns an error if this node has left the cluster, was removed or has outdated data. A
// node can be removed while it is down, and learns this later from the leader. Until then,
// Raft's pre-vote keeps the node from disturbing elections.
func (n *Node) gone() error {
	_, member := n.server(n.cfg.NodeID)
	switch {
	case n.left.Load() && !member:
		return ErrLeft
	case n.removed.Load():
		return ErrRemoved
	case n.dataGuard.get().Outdated:
		return ErrOutdated
	}
	return nil
}

// Members returns the members in Raft's configuration. The list includes this node if it is a
// member.
func (n *Node) Members() []Member {
	leader := n.LeaderID()
	var ms []Member
	for _, s := range n.servers() {
		m := Member{ID: string(s.ID), Addr: string(s.Address), Voter: s.Suffrage == raft.Voter, Heard: -1}
		m.Voter = m.Voter && n.dataGuard.of(m.ID) == dataIntact
		m.Leader = m.ID == leader
		m.Unreachable = n.reach.missing(m.ID)
		if m.ID == n.cfg.NodeID {
			m.Heard, m.Version = 0, n.supportedVersion()
			m.Applied, _ = n.store.Applied()
		} else if p := n.peers.get(m.ID); !p.heard.IsZero() {
			now := time.Now()
			m.Heard, m.Applied, m.Version = now.Sub(p.heard), p.status.applied, p.status.version
			m.Clock = p.clockAt(now).Sub(n.cfg.Now())
		}
		ms = append(ms, m)
	}
	return ms
}

func (n *Node) memberFigures(f *Figures) {
	f.ClusterVersion, f.Supported = n.store.ClusterVersion(), n.supportedVersion()
	for _, m := range n.Members() {
		f.Members++
		if m.Voter {
			f.Voters++
		}
		if m.Heard >= 0 && m.Heard <= n.statusMaxAge() {
			f.Heard++
		}
	}
	f.ClockWrong = n.ClockFault() != nil
	f.ClockOffset = time.Duration(n.clockOffset.Load())
	f.Diverged, f.Undecided, f.Reaped = n.diverged.Load(), n.undecided.Load(), n.reaped.Load()
}

// Join adds a node to the cluster. It may be called on any member. The new node must be running
// without Config.Bootstrap. Join returns when the node is a non-voting member. The node becomes
// a voter when it has caught up and can connect to the leader (see Members).
//
// Join also works for an existing member:
//
//   - If the member has lost data, it loses its vote until it has caught up.
//   - If addr is new, the member's address is updated. The member must no longer run at its old
//     address.
//   - Otherwise nothing changes.
//
// Join is refused if the node at addr has another id, belongs to another cluster, does not
// support the cluster version, or does not answer.
func (n *Node) Join(ctx context.Context, id, addr string) error {
	if err := n.requestChange(ctx, change{op: opJoin, node: id, addr: addr}); err != nil {
		return fmt.Errorf("join %s at %s: %w", id, addr, err)
	}
	return nil
}

// Remove removes a member and the records of its SMPP binds. The member may be running or down.
// If it is the leader, it hands leadership over first. A removed node can join again without
// deleting its data.
//
// The last voter cannot be removed. A majority of the remaining voters must be reachable,
// because Raft needs them to commit the change. So remove dead nodes first. If the majority is
// permanently lost, see Recover.
func (n *Node) Remove(ctx context.Context, id string) error {
	if err := n.requestChange(ctx, change{op: opRemove, node: id}); err != nil {
		return fmt.Errorf("remove %s: %w", id, err)
	}
	return nil
}

// Transfer hands leadership to the given voter. An empty id selects the most up-to-date voter.
// The transfer is refused if that voter is unreachable, lags too much, has a wrong clock, or is
// low on disk space. A transfer that fails is not repeated, and counts as refused.
func (n *Node) Transfer(ctx context.Context, id string) error {
	if err := n.requestChange(ctx, change{op: opTransfer, node: id, addr: n.LeaderID()}); err != nil {
		return fmt.Errorf("transfer leadership: %w", err)
	}
	return nil
}

// Leave removes this node from the cluster, and returns when the removal is committed. If this
// node is the leader, it transfers leadership first. Afterwards Ready returns ErrLeft. The last
// voter cannot leave.
func (n *Node) Leave(ctx context.Context) error {
	if err := n.requestChange(ctx, change{op: opRemove, node: n.cfg.NodeID}); err != nil {
		return fmt.Errorf("leave: %w", err)
	}
	n.left.Store(true)
	return nil
}

// StepDown transfers leadership if this node is the leader and there is another voter. It
// retries until another node is the leader. If ctx ends first, the error says why the transfer
// did not complete.
func (n *Node) StepDown(ctx context.Context) error {
	for n.lead.current() != nil {
		if others, _ := n.otherVoters(); len(others) == 0 {
			return nil
		}
		err := n.handOver(ctx, "")
		if err != nil && !pause(ctx, retryPause) {
			return fmt.Errorf("step down: %w", err)
		}
	}
	for n.LeaderID() == "" || n.LeaderID() == n.cfg.NodeID {
		if n.lead.current() != nil { // this node was elected again
			return n.StepDown(ctx)
		}
		if !pause(ctx, retryPause) {
			return fmt.Errorf("step down: no other node leads yet: %w", ctx.Err())
		}
	}
	return nil
}

// stepDownLimit is the timeout for transferring leadership during Shutdown.
const stepDownLimit = 3 * time.Second

// stepDownToStop hands leadership over before the node stops. If the handover fails, the other
// nodes elect a leader after their election timeout.
func (n *Node) stepDownToStop(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, stepDownLimit)
	defer cancel()
	if n.fault.Get() != nil || n.lead.current() == nil {
		return
	}
	if err := n.handOver(ctx, ""); err != nil {
		n.log.Info("leadership not handed over", "err", err)
	}
}
