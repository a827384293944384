package mesh

// A node that has not joined a cluster yet passes the handshake with any node. The two nodes
// may later end up in different clusters. So the cluster identities on open connections must be
// checked again.

// Recheck closes the connections with nodes from other clusters. Call it regularly, because
// this node may join a cluster while connections are open.
func (m *Mesh) Recheck() { m.port.recheck() }

// RecheckNode checks a peer's current identity, which may have changed after the handshake. If
// the peer now belongs to another cluster, all connections to the peer are closed, and its next
// handshake is refused. The returned error then wraps ErrForeign.
func (m *Mesh) RecheckNode(peer Identity) error { return m.port.recheckNode(peer) }

func (p *port) recheck() {
	self := p.opts.Self()
	p.closeIf(func(c *portConn) error { return self.CheckPeer(c.peer) })
}

func (p *port) recheckNode(peer Identity) error {
	err := p.opts.Self().CheckPeer(peer)
	if err == nil {
		return nil
	}
	p.closeIf(func(c *portConn) error {
		if c.peer.Node != peer.Node {
			return nil
		}
		return err
	})
	return err
}

// closeIf closes each connection for which the given function returns an error, and logs the
// error. It skips connections that have not completed the handshake.
func (p *port) closeIf(against func(*portConn) error) {
	ended := make(map[*portConn]error)
	p.mu.Lock()
	for c := range p.conns {
		if c.peer.Node == "" {
			continue
		}
		if err := against(c); err != nil {
			ended[c] = err
		}
	}
	p.mu.Unlock()
	for c, err := range ended {
		p.logRefusal("ended a connection", c.RemoteAddr(), err)
		_ = c.Close()
	}
}
