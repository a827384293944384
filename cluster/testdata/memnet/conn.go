package memnet

import (
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"
)

// A Conn is one end of a connection. Its methods are like those of net.TCPConn.
type Conn struct {
	owner   *Process
	peer    *Conn
	addr    netip.AddrPort
	latency time.Duration

	changed       chan struct{} // closed when Read and Write must look again; nil if none waits
	inbox         []segment
	unread        int // bytes in the inbox
	readBuffer    int // 0 means no limit
	readDeadline  time.Time
	writeDeadline time.Time
	reset         time.Time // when the closed peer's answer to a write arrives
	closed        bool
	writeClosed   bool
}

// A segment is all that was written at one instant. It arrives whole, because yamux holds a mutex
// between a frame's header and its body, and fake time stands still while a mutex is awaited.
type segment struct {
	data    []byte
	last    bool // the writer has closed the connection
	arrives time.Time
	begun   bool
}

// Write blocks only if the peer has called SetReadBuffer. The first write to a closed peer succeeds.
func (c *Conn) Write(p []byte) (int, error) {
	n := c.owner.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		switch {
		case c.writeClosed || c.owner.dead:
			return 0, opError("write", c.peer.addr, net.ErrClosed)
		case passed(c.writeDeadline):
			return 0, opError("write", c.peer.addr, os.ErrDeadlineExceeded)
		case passed(c.reset) && !c.cutOffLocked():
			return 0, opError("write", c.peer.addr, os.NewSyscallError("write", syscall.EPIPE))
		case len(p) == 0:
			return 0, nil
		case c.peer.closed:
			if c.reset.IsZero() {
				c.reset = time.Now().Add(2 * c.latency)
			}
			return len(p), nil
		case c.peer.readBuffer == 0 || c.peer.unread < c.peer.readBuffer:
			s := c.segmentLocked()
			s.data = append(s.data, p...)
			c.peer.unread += len(p)
			return len(p), nil
		}
		c.awaitLocked(c.writeDeadline, nil)
	}
}

func passed(t time.Time) bool { return !t.IsZero() && !time.Now().Before(t) }

// cutOffLocked reports whether the link from the peer is cut.
func (c *Conn) cutOffLocked() bool {
	return c.owner.net.cuts[Link{c.peer.owner.machine, c.owner.machine}]
}

// segmentLocked returns the segment in the peer's inbox for the writes of this instant.
func (c *Conn) segmentLocked() *segment {
	to, arrives := c.peer, time.Now().Add(c.latency)
	if len(to.inbox) == 0 {
		to.wakeLocked()
	}
	if n := len(to.inbox); n == 0 || !to.inbox[n-1].arrives.Equal(arrives) {
		to.inbox = append(to.inbox, segment{arrives: arrives})
	}
	return &to.inbox[len(to.inbox)-1]
}

// Read returns data once the connection's latency has passed.
func (c *Conn) Read(p []byte) (int, error) {
	n := c.owner.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		until := c.readDeadline
		var healed <-chan struct{}
		switch {
		case c.closed:
			return 0, opError("read", c.peer.addr, net.ErrClosed)
		case passed(until):
			return 0, opError("read", c.peer.addr, os.ErrDeadlineExceeded)
		case len(c.inbox) == 0:
		case !passed(c.inbox[0].arrives):
			if until.IsZero() || c.inbox[0].arrives.Before(until) {
				until = c.inbox[0].arrives
			}
		case !c.inbox[0].begun && c.cutOffLocked():
			healed = n.healed
		default:
			return c.takeLocked(p)
		}
		c.awaitLocked(until, healed)
	}
}

func (c *Conn) takeLocked(p []byte) (int, error) {
	s := &c.inbox[0]
	if len(s.data) == 0 && s.last {
		return 0, io.EOF
	}
	n := copy(p, s.data)
	s.data, s.begun = s.data[n:], true
	if len(s.data) == 0 && !s.last {
		c.inbox = c.inbox[1:]
	}
	c.unread -= n
	if c.readBuffer > 0 {
		c.peer.wakeLocked()
	}
	return n, nil
}

// awaitLocked releases the network's lock while it waits.
func (c *Conn) awaitLocked(until time.Time, healed <-chan struct{}) {
	if c.changed == nil {
		c.changed = make(chan struct{})
	}
	changed := c.changed
	c.owner.net.mu.Unlock()
	defer c.owner.net.mu.Lock()
	var due <-chan time.Time
	if !until.IsZero() {
		due = time.After(time.Until(until))
	}
	select {
	case <-changed:
	case <-due:
	case <-healed:
	}
}

func (c *Conn) wakeLocked() {
	if c.changed != nil {
		close(c.changed)
		c.changed = nil
	}
}

// change calls f under the network's lock, and wakes Read and Write.
func (c *Conn) change(f func()) error {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	f()
	c.wakeLocked()
	return nil
}

// Close closes both directions. The peer still reads all that was written.
func (c *Conn) Close() error {
	return c.change(func() {
		c.closed = true
		c.closeWriteLocked()
		c.peer.wakeLocked()
		delete(c.owner.sockets, c)
	})
}

// CloseWrite closes the sending side.
func (c *Conn) CloseWrite() error { return c.change(c.closeWriteLocked) }

func (c *Conn) closeWriteLocked() {
	if !c.writeClosed {
		c.writeClosed = true
		c.segmentLocked().last = true
	}
}

// SetReadBuffer makes the peer's writes wait while this many bytes are unread.
func (c *Conn) SetReadBuffer(bytes int) error {
	return c.change(func() {
		c.readBuffer = bytes
		c.peer.wakeLocked()
	})
}

// SetDeadline sets both deadlines.
func (c *Conn) SetDeadline(t time.Time) error {
	return c.change(func() { c.readDeadline, c.writeDeadline = t, t })
}

// SetReadDeadline also applies to a Read that waits.
func (c *Conn) SetReadDeadline(t time.Time) error { return c.change(func() { c.readDeadline = t }) }

// SetWriteDeadline also applies to a Write that waits.
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.change(func() { c.writeDeadline = t }) }

// LocalAddr returns a *net.TCPAddr.
func (c *Conn) LocalAddr() net.Addr { return net.TCPAddrFromAddrPort(c.addr) }

// RemoteAddr returns a *net.TCPAddr.
func (c *Conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.peer.addr) }
