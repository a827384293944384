package mesh

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// An addressBook knows where the nodes are. Options.Peers goes before Raft's configuration: so a node can move while
// there is no leader that could write down its new address.
type addressBook struct {
	self  raft.ServerID
	port  *port
	peers map[raft.ServerID]raft.ServerAddress

	servers func() []raft.Server // the members of Raft's configuration; none while Raft starts
}

// ServerAddr implements raft.ServerAddressProvider.
func (b *addressBook) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	if id == b.self {
		return raft.ServerAddress(b.port.Addr().String()), nil
	}
	if addr, ok := b.peers[id]; ok {
		return addr, nil
	}
	for _, s := range b.servers() {
		if s.ID == id {
			return s.Address, nil
		}
	}
	return "", fmt.Errorf("no address of node %s", id)
}

// AddrOf returns the address at which this node dials another one, or "" if it knows none.
func (m *Mesh) AddrOf(node string) string {
	addr, _ := m.book.ServerAddr(raft.ServerID(node))
	return string(addr)
}

// nodeAt returns the node that Raft means when it dials addr, or "" if that is not known.
func (b *addressBook) nodeAt(addr string) string {
	for _, s := range b.servers() { // before the peers: one of them may have moved, and another node has its address now
		if at, err := b.ServerAddr(s.ID); err == nil && s.ID != b.self && string(at) == addr {
			return string(s.ID)
		}
	}
	if addr == b.port.Addr().String() { // after the members: this node may advertise the address of one by mistake
		return string(b.self)
	}
	for id, at := range b.peers {
		if string(at) == addr {
			return string(id)
		}
	}
	return ""
}
