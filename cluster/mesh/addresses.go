package mesh

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// An addressBook resolves node ids to addresses. An address in Options.Peers overrides the
// address in Raft's configuration. So a node can move to a new address even if there is no
// leader to update Raft's configuration.
type addressBook struct {
	self  raft.ServerID
	port  *port
	peers map[raft.ServerID]raft.ServerAddress

	servers func() []raft.Server // returns the members of Raft's configuration, or nil while Raft starts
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

// AddrOf returns the address that this node dials to reach the given node, or "" if it is
// unknown.
func (m *Mesh) AddrOf(node string) string {
	addr, _ := m.book.ServerAddr(raft.ServerID(node))
	return string(addr)
}

// nodeAt returns the id of the node expected at addr, or "" if it is unknown.
func (b *addressBook) nodeAt(addr string) string {
	for _, s := range b.servers() { // Raft's members come first, because Options.Peers may still list a removed node at addr.
		if at, err := b.ServerAddr(s.ID); err == nil && s.ID != b.self && string(at) == addr {
			return string(s.ID)
		}
	}
	if addr == b.port.Addr().String() { // If this node is misconfigured with another member's address, the loop above has returned that member.
		return string(b.self)
	}
	for id, at := range b.peers {
		if string(at) == addr {
			return string(id)
		}
	}
	return ""
}
