package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/mesh"
)

// notesSince is the first cluster version in which nodes exchange notes; see the type note.
const notesSince = 4

// A note is a short message that helps a node detect that it has lost data. Two nodes exchange
// notes on each new connection. The receiver checks only its own log against the note. It
// cannot check the sender's log, which may have grown after the note was written.
type note struct {
	sender condition
	seen   uint64   // the highest applied index that the receiver has reported earlier; if its log now ends before this index, it has lost data
	floor  position // set by the leader; a receiver that lost data may vote again when its log reaches this position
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

// UsesNotes implements mesh.Admission.
func (s *dataGuard) UsesNotes() bool { return s.node.store.ClusterVersion() >= notesSince }

// Note implements mesh.Admission.
func (s *dataGuard) Note(l mesh.Link) []byte {
	t := note{sender: s.own(), seen: s.seen(l.Node)}
	if l.Dialled && !l.Probe { // Send the floor only on outgoing connections. An incoming one could come from a clone with the member's id.
		t.floor = s.floorFor(l.Node)
	}
	return t.encode()
}

// floorFor returns the log position that a member must reach before it may vote again after a
// loss of data. It returns zero if this node is not the leader, or if the member is a voter in
// the committed configuration.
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

// Admit implements mesh.Admission. It refuses a connection if one of the two nodes has lost
// data. Probe connections are an exception, because the leader uses them to check a node that
// wants to join.
func (s *dataGuard) Admit(l mesh.Link, encoded []byte) error {
	if len(encoded) == 0 {
		if s.own() == dataOutdated {
			return ErrOutdated
		}
		return nil // The other node sent no note. If this node has no data, voteGate.refuses still keeps it from voting.
	}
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
	if n.running.Load() != nil { // if Raft has not started yet, Node.start calls cutOff later
		s.cutOff()
	}
	return nil
}

// cutOff closes all connections after this node has found that its data is outdated. The
// outdated data may list this node as the only voter. The node could then keep committing
// without any connection, so cutOff also stops it.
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
