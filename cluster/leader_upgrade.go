package cluster

import (
	"context"
	"fmt"

	"smppbridge/store"
)

// raiseToMin brings a new or old cluster to Config.MinVersion. It waits for no member: one that
// does not support that version stops, and must be upgraded.
func (n *Node) raiseToMin(r *leaderTerm) error {
	if n.store.ClusterVersion() >= n.cfg.MinVersion {
		return nil
	}
	_, err := n.commit(r, &store.Raise{Version: n.cfg.MinVersion})
	return err
}

// raise increases the cluster version when every member supports a higher version. It runs
// periodically on the leader. A higher version permits commands that older releases cannot
// apply. An unreachable member may still run an older release. So the version stays unchanged
// until that member answers or is removed. An empty member does not show yet whether it holds the
// version, so the leader waits for that member too.
func (n *Node) raise(_ context.Context, r *leaderTerm) error {
	lowest := n.cfg.Version
	for _, s := range n.servers() {
		if string(s.ID) == n.cfg.NodeID {
			continue
		}
		p := n.peers.get(string(s.ID))
		if !p.heardWithin(n.statusMaxAge()) || !p.status.founded {
			return nil
		}
		lowest = min(lowest, p.status.version)
	}
	if lowest <= n.store.ClusterVersion() {
		return nil
	}
	if _, err := n.commit(r, &store.Raise{Version: lowest}); err != nil {
		return fmt.Errorf("raise the cluster version to %d: %w", lowest, err)
	}
	n.log.Info("cluster version raised", "version", lowest)
	return nil
}

// supportedVersion returns the highest cluster version that this node accepts as a member.
func (n *Node) supportedVersion() uint64 { return max(n.cfg.Version, n.store.ClusterVersion()) }

// checkVersion returns an error if the cluster version is higher than this program supports.
// The Raft log of such a cluster may contain commands that this program cannot apply.
func (n *Node) checkVersion() error {
	if v := n.store.ClusterVersion(); v > n.cfg.Version {
		return fmt.Errorf("%w: the cluster is at version %d, this program supports versions up to %d: install a later release",
			store.ErrVersion, v, n.cfg.Version)
	}
	return nil
}
