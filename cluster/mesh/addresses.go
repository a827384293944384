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

	servers func() []raft.Server // returns Raft's members, or nil while Raft starts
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

// AddrOf returns the address at which the given node is dialled, or "" for an unknown node.
func (m *Mesh) AddrOf(node string) string {
	addr, _ := m.book.ServerAddr(raft.ServerID(node))
	return string(addr)
}

// nodeAt returns the id of the node expected at addr, or "" for an unknown address.
func (b *addressBook) nodeAt(addr string) string {
	// Raft's members are searched first, because Options.Peers may still list a removed node at
	// addr.
	for _, s := range b.servers() {
		if at, err := b.ServerAddr(s.ID); err == nil && s.ID != b.self && string(at) == addr {
			return string(s.ID)
		}
	}
	// This node's own address is checked after the other members, because it may have been set
	// to another member's address by mistake.
	if addr == b.port.Addr().String() {
		return string(b.self)
	}
	for id, at := range b.peers {
		if string(at) == addr {
			return string(id)
		}
	}
	return ""
}
