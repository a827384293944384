package store

import (
	"fmt"
	"strings"
)

func (t *txn) genesis(c *Genesis) None {
	if t.meta.named != 0 || !validClusterID(c.ClusterID) {
		return None{}
	}
	t.cluster, t.meta.named, t.meta.lineage = strings.Clone(c.ClusterID), 1, c.Lineage
	t.put(bktMeta, []byte(metaCluster), []byte(t.cluster))
	t.view.cluster = t.cluster
	return None{}
}

// nodeDown removes the bind records of an unreachable node. The node's process may still be
// running, so its incarnation (the id of this run) stays valid. The process can then record its
// binds again when it reconnects.
func (t *txn) nodeDown(c *NodeDown) None {
	t.dropBinds(c.Node, func(incarnation uint64) bool { return incarnation == c.Incarnation })
	return None{}
}

// raise increases the cluster version. It returns an error if this release does not know the
// new version. The error stops the node, which would otherwise apply later Raft entries
// incorrectly.
func (t *txn) raise(c *Raise) (None, error) {
	if c.Version <= t.meta.clusterVersion {
		return None{}, nil
	}
	if err := checkVersion(c.Version); err != nil {
		return None{}, err
	}
	t.meta.clusterVersion = c.Version
	return None{}, nil
}

func (t *txn) mark(index uint64) None {
	t.hashRest()
	t.meta.markIndex, t.meta.markHash = index, t.meta.hash
	return None{}
}

// verify compares this node's state hash with the hash of the majority. A node records its hash
// at each Mark command, and keeps only the latest hash. A Verify command for an earlier Mark is
// therefore ignored.
func (t *txn) verify(c *Verify) (None, error) {
	if t.meta.markIndex == c.Mark && t.meta.markHash != c.Hash {
		return None{}, fmt.Errorf("%w at an entry before %d: this node has hash %016x, the majority has %016x",
			ErrDiverged, c.Mark, t.meta.markHash, c.Hash)
	}
	return None{}, nil
}
