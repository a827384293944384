package mesh

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// An addressBook resolves node ids to addresses. Options.Peers overrides Raft's configuration.
// This lets a node change its address even if there is no leader to record the change.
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
	for _, s := range b.servers() { // check the members first, because Options.Peers may list an old owner of addr
		if at, err := b.ServerAddr(s.ID); err == nil && s.ID != b.self && string(at) == addr {
			return string(s.ID)
		}
	}
	if addr == b.port.Addr().String() { // checked after the members, because this node may be misconfigured with a member's address
		return string(b.self)
	}
	for id, at := range b.peers {
		if string(at) == addr {
			return string(id)
		}
	}
	return ""
}
