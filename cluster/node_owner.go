package cluster

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/store"
)

// lastVoteTermKey is where Raft keeps the term of its last vote in the stable store.
const lastVoteTermKey = "LastVoteTerm"

// ID returns the node's id. If Config.PreferStoredID is set, the id can come from the node's
// data instead of Config.NodeID.
func (n *Node) ID() string { return n.cfg.NodeID }

// nodeData gives access to a node's log and state file while Raft is not running.
type nodeData struct {
	store *store.Store
	wal   *raftlog.Log
	state state
}

// nodeID chooses between the configured node id and the stored one. See Config.PreferStoredID.
func (d *nodeData) nodeID(cfg Config) (string, error) {
	switch owner, err := d.owner(cfg); {
	case err != nil:
		return cfg.NodeID, err
	case owner == "" || owner == cfg.NodeID:
		return cfg.NodeID, nil
	case cfg.PreferStoredID:
		return owner, nil
	default:
		return cfg.NodeID, fmt.Errorf("%w, %s: a node cannot be renamed; set node_id to %[2]s or leave it empty, or correct data_dir",
			ErrOtherNode, owner)
	}
}

// owner returns the id of the node that wrote the Raft log and the state file, or "" if that
// node is unknown.
func (d *nodeData) owner(cfg Config) (string, error) {
	if d.state.last == 0 && d.state.applied == 0 {
		return "", nil
	}
	var record guardRecord
	encoded, err := d.wal.Get([]byte(guardKey))
	if err == nil && len(encoded) > 0 {
		err = json.Unmarshal(encoded, &record)
	}
	if err != nil {
		return "", fmt.Errorf("raft's stable store, key %s: %w", guardKey, err)
	}
	if record.Owner != "" {
		return record.Owner, nil
	}
	return d.ownerAmongMembers(cfg)
}

// ownerAmongMembers infers from the member list which node wrote the data. It is needed for
// data from the first release, which did not record the node's id.
//
// A list with only one member does not prove that this member wrote the data. A node that was
// removed, or that is still joining, can have such a list too. If that node adopted the
// member's id, it would become the leader of a second cluster.
func (d *nodeData) ownerAmongMembers(cfg Config) (string, error) {
	index, servers, err := d.lastConfiguration()
	ids := serverIDs(servers)
	if err != nil || len(ids) == 0 || slices.Contains(ids, cfg.NodeID) {
		return "", err
	}
	if i := slices.IndexFunc(servers, func(s raft.Server) bool { return string(s.Address) == cfg.Addr }); i >= 0 {
		return ids[i], nil
	}
	voted, err := d.wal.GetUint64([]byte(lastVoteTermKey))
	if err != nil {
		return "", fmt.Errorf("raft's stable store: %w", err)
	}
	// Only members vote. So if the data records a vote and the cluster never had a second
	// member, the only member wrote the data.
	if index == 1 && len(ids) == 1 && voted > 0 {
		return ids[0], nil
	}
	cfg.Log.Warn("this node is not among the members in its data: if it was renamed, set node_id to its old name",
		"node", cfg.NodeID, "members", ids)
	return "", nil
}

// lastConfiguration returns the latest member list from the state file or the log.
func (d *nodeData) lastConfiguration() (index uint64, servers []raft.Server, err error) {
	index, encoded := d.store.Configuration()
	err = d.eachEntry(func(e *raft.Log) error {
		if e.Type == raft.LogConfiguration {
			index, encoded = e.Index, e.Data
		}
		return nil
	})
	if err != nil || len(encoded) == 0 {
		return 0, nil, err
	}
	conf, err := decodeConfiguration(encoded)
	return index, conf.Servers, err
}

func serverIDs(servers []raft.Server) (ids []string) {
	for _, s := range servers {
		ids = append(ids, string(s.ID))
	}
	return ids
}

// eachEntry calls the given function for each log entry that is not yet in the state file.
func (d *nodeData) eachEntry(do func(*raft.Log) error) error {
	if d.state.last == 0 {
		return nil
	}
	for i := max(d.state.first, d.state.applied+1); i <= d.state.last; i++ {
		var e raft.Log
		if err := d.wal.GetLog(i, &e); err != nil {
			return fmt.Errorf("raft log entry %d: %w", i, err)
		}
		if err := do(&e); err != nil {
			return err
		}
	}
	return nil
}
