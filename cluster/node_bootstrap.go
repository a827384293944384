package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// callerWait is how long an empty node listens for the members of an existing cluster. A member
// dials a missing peer at least every 4 s: a dial can take 2 s to time out, and the next status
// poll after the backoff follows within 2 s.
const callerWait = 5 * time.Second

// bootstrap writes the first Raft configuration if Config.Bootstrap is set, the node has no
// data, and no existing cluster expects it.
//
// Raft first writes term 1 and then the configuration entry. A crash between these writes
// leaves term 1 and an empty log. bootstrap treats such a node as new. This is safe, because
// the first election is for term 2.
func (n *Node) bootstrap(conf *raft.Config, s state) error {
	cut := s.term == 1 && s.last == 0 && s.applied == 0
	if !n.cfg.Bootstrap || !s.fresh() && !cut {
		return nil
	}
	expected, err := n.listenForCluster()
	if err != nil || expected {
		return err
	}
	if cut {
		if err := n.wal.SetUint64([]byte(currentTermKey), 0); err != nil {
			return err
		}
	}
	servers := []raft.Server{{ID: conf.LocalID, Address: n.trans.LocalAddr()}}
	if len(n.cfg.Peers) > 0 {
		servers = servers[:0]
		for _, p := range n.cfg.Peers {
			servers = append(servers, raft.Server{ID: raft.ServerID(p.ID), Address: raft.ServerAddress(p.Addr)})
		}
	}
	err = raft.BootstrapCluster(conf, n.wal, n.wal, n.snaps, n.trans, raft.Configuration{Servers: servers})
	if err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	n.log.Info("cluster bootstrapped", "node", n.cfg.NodeID, "voters", len(servers))
	return nil
}

// listenForCluster reports whether an existing cluster dials this node within callerWait. The node
// then replaces a member that has lost its data, and must not create a second cluster. A later call
// has no effect, because a forgotten member of an earlier cluster must not stop a working one.
func (n *Node) listenForCluster() (expected bool, err error) {
	standalone := !n.cfg.anyHost()
	foundsWithPeers := len(n.cfg.Peers) > 0 // They dial each other while they bootstrap.
	if standalone || foundsWithPeers {
		return false, nil
	}
	select {
	case caller := <-n.mesh.Callers():
		n.log.Warn("no cluster created, because an existing one expects this node", "node", n.cfg.NodeID, "peer", caller.String())
		return true, nil
	case <-n.cfg.Cancel:
		return false, context.Canceled
	case <-time.After(callerWait):
		return false, nil
	}
}
