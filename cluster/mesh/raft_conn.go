package mesh

import (
	"net"
	"time"

	"github.com/hashicorp/raft"
)

// bytesPerTimeout is how much of a Raft request must arrive within each rpcTimeout.
const bytesPerTimeout = 512 << 10

// raftStreams gives Raft's transport a raftConn for each connection that it dials.
type raftStreams struct{ *port }

// Dial implements raft.StreamLayer.
func (s raftStreams) Dial(addr raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	conn, err := s.port.Dial(addr, timeout)
	if err != nil {
		return nil, err
	}
	return &raftConn{Conn: conn}, nil
}

// A raftConn extends the deadline of a large request. Raft allows rpcTimeout for a request of any size,
// so an entry with a large policy would never cross a slow link.
//
// Raft calls SetDeadline before each single request. A pipeline sets other deadlines, which are not
// extended. If it fails, Raft continues with single requests. One goroutine at a time writes.
type raftConn struct {
	net.Conn
	deadline time.Time // of the current single request, or zero
	written  int       // bytes of that request
}

// SetDeadline implements net.Conn.
func (c *raftConn) SetDeadline(t time.Time) error {
	c.deadline = t
	c.written = 0
	return c.Conn.SetDeadline(t)
}

// SetWriteDeadline implements net.Conn.
func (c *raftConn) SetWriteDeadline(t time.Time) error {
	c.deadline = time.Time{}
	return c.Conn.SetWriteDeadline(t)
}

// Write implements net.Conn.
func (c *raftConn) Write(b []byte) (int, error) {
	c.written += len(b)
	extra := time.Duration(c.written/bytesPerTimeout) * rpcTimeout
	if extra > 0 && !c.deadline.IsZero() {
		if err := c.Conn.SetDeadline(c.deadline.Add(extra)); err != nil {
			return 0, err
		}
	}
	return c.Conn.Write(b)
}
