package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/mesh"
)

// A note is a short message that helps a node detect its own loss of data. Two nodes exchange
// notes on each new connection. The receiver compares the note only with its own Raft log. The
// receiver cannot judge the sender's log, which may have grown since the note was written.
type note struct {
	sender condition
	// The field "seen" is the highest applied index that the receiver has reported to the
	// sender. If the receiver's log now ends before this index, the receiver has lost data.
	seen uint64
	// Only the leader sets floor. A receiver that has lost data may vote again when its log
	// reaches this position.
	floor position
}

func (t note) encode() []byte {
	b := []byte{byte(t.sender)}
	for _, v := range []uint64{t.seen, t.floor.Index, t.floor.Term} {
		b = binary.AppendUvarint(b, v)
	}
	return b
}

// decodeNote ignores trailing bytes, so that later versions can add fields.
func decodeNote(b []byte) (note, error) {
	f := fields{b: b}
	t := note{sender: condition(f.nextByte()), seen: f.number(), floor: position{f.number(), f.number()}}
	if f.bad {
		return note{}, fmt.Errorf("note of %d bytes: %w", len(b), errFields)
	}
	return t, nil
}

var errNotJoined = errors.New("this node has no data, and waits to be joined")

// Note implements mesh.Admission.
func (s *dataGuard) Note(l mesh.Link) []byte {
	t := note{sender: s.own(), seen: s.seen(l.Node)}
	// Send the floor only on outgoing connections. An incoming connection could come from a
	// cloned machine with the same node id.
	if l.Dialled && !l.Probe {
		t.floor = s.floorFor(l.Node)
	}
	return t.encode()
}

// floorFor returns the floor for a member that has lost data. The member may vote again once
// its log reaches this position. The result is zero unless this node is the leader. It is also
// zero while the committed configuration lists the member as a voter.
func (s *dataGuard) floorFor(id string) (floor position) {
	n := s.node
	if m, ok := n.server(id); !ok || m.Suffrage == raft.Voter || n.readyTerm() == nil || !n.InTouch() {
		return floor
	}
	_, encoded := n.store.Configuration()
	committed, err := decodeConfiguration(encoded)
	votes := func(m raft.Server) bool { return string(m.ID) == id && m.Suffrage == raft.Voter }
	if err == nil && !slices.ContainsFunc(committed.Servers, votes) {
		floor.Index, floor.Term = n.store.Applied()
	}
	return floor
}

// Admit implements mesh.Admission. It refuses a connection if either node has lost data. It
// still allows temporary connections (Link.Probe), which the leader needs for checking a
// joining node.
func (s *dataGuard) Admit(l mesh.Link, encoded []byte) error {
	t, err := decodeNote(encoded)
	if err != nil {
		return err
	}
	if err := s.applyNote(l, t); err != nil || l.Probe {
		return err
	}
	return errors.Join(s.checkOwn(l, t), s.checkOther(l, t.sender))
}

// applyNote checks this node's log against a received note, and records whether the log is
// outdated.
func (s *dataGuard) applyNote(l mesh.Link, t note) error {
	n := s.node
	own, last := s.own(), s.lastIndex()
	if t.floor.Index > 0 {
		return s.update(func(r *guardRecord) { r.Outdated, r.Floor = false, t.floor })
	}
	if own != dataIntact || t.seen <= last {
		return nil
	}
	if err := s.update(func(r *guardRecord) { r.Outdated = true }); err != nil {
		return err
	}
	n.log.Error("this node has lost entries that it had confirmed", "node", n.cfg.NodeID, "index", last,
		"peer", l.Node, "peer_saw_index", t.seen, "err", ErrOutdated)
	// If Raft has not started yet, Node.start calls cutOff later.
	if n.running.Load() != nil {
		s.cutOff()
	}
	return nil
}

// cutOff closes all connections after this node has found that its data is outdated. If that
// data lists this node as the only voter, cutOff also stops the node. A single voter could
// otherwise keep committing without any connection.
func (s *dataGuard) cutOff() {
	n := s.node
	n.mesh.Hangup("", ErrOutdated)
	if n.ownStatus().alone {
		_ = n.fault.Fail(fmt.Errorf("%w; the copy is from before the other nodes joined: empty the data directory", ErrOutdated))
	}
}

func (s *dataGuard) checkOwn(l mesh.Link, t note) error {
	switch s.own() {
	case dataEmpty:
		if t.seen > 0 {
			s.warn("this node is a member, but has no data: it has no vote until it is joined again", s.node.cfg.NodeID, "peer", l.Node)
		}
		return errNotJoined
	case dataOutdated:
		s.warn("this node is cut off", s.node.cfg.NodeID, "err", ErrOutdated)
		return ErrOutdated
	}
	return nil
}

func (s *dataGuard) checkOther(l mesh.Link, c condition) error {
	if l.Dialled {
		s.mu.Lock()
		s.others[l.Node] = c
		s.mu.Unlock()
	}
	if c == dataIntact {
		return nil
	}
	err := fmt.Errorf("node %s has an old copy of its data, or is a second node with this node_id", l.Node)
	if c == dataEmpty {
		err = fmt.Errorf("node %s has no data: join it again", l.Node)
	}
	if m, ok := s.node.server(l.Node); ok && m.Suffrage == raft.Voter {
		s.warn("a node that has lost data is cut off", l.Node, "addr", string(m.Address), "remote", l.Remote, "err", err)
	}
	return err
}
