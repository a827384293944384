package simulation

import (
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

// A network connects processes in memory. A write never blocks, and arrives after the latency of
// its connection.
type network struct {
	mu        sync.Mutex // guards the network, its processes and its connections
	listeners map[string]*listener
	machines  map[string]string // by the address that their connections come from
	cuts      map[link]bool
	healed    chan struct{} // closed and replaced when the cuts end
}

// A link is one direction between two machines.
type link struct{ from, to string }

func newNetwork() *network {
	return &network{listeners: map[string]*listener{}, machines: map[string]string{}, cuts: map[link]bool{}, healed: make(chan struct{})}
}

// cut holds back all data on the links until heal, as TCP does when its packets are lost.
func (n *network) cut(links ...link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range links {
		n.cuts[l] = true
	}
}

func (n *network) heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.cuts)
	close(n.healed)
	n.healed = make(chan struct{})
}

// A process owns sockets on a machine.
type process struct {
	net     *network
	machine string
	addr    net.Addr // its connections come from here
	dead    bool
	sockets map[io.Closer]bool
}

func (n *network) newProcess(machine, addr string) *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.machines[addr] = machine
	return &process{net: n, machine: machine, addr: tcpAddr(addr), sockets: map[io.Closer]bool{}}
}

func (n *network) machineAt(addr string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.machines[addr]
}

// kill closes the sockets of the process. Nothing that it does afterwards reaches the network.
func (p *process) kill() {
	p.net.mu.Lock()
	p.dead = true
	sockets := p.sockets
	p.sockets = nil
	p.net.mu.Unlock()
	for s := range sockets {
		s.Close()
	}
}

// hangUp closes a port and its connections, as the peers see it. The process still reads what they
// write until they notice, so that the history has the requests that were cut off.
func (p *process) hangUp(addr string) {
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	close(p.net.listeners[addr].backlog)
	delete(p.net.listeners, addr)
	for s := range p.sockets {
		if c, ok := s.(*conn); ok && c.addr.String() == addr {
			c.hungUp = true
			c.segmentLocked().last = true
		}
	}
}

var errRefused = &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}

// outsideLatency is the latency of all connections except those between nodes.
const outsideLatency = time.Millisecond

func (p *process) dialContext(ctx context.Context, _, addr string) (net.Conn, error) {
	return p.dial(ctx, addr, outsideLatency)
}

func (p *process) dial(ctx context.Context, addr string, latency time.Duration) (net.Conn, error) {
	time.Sleep(2 * latency)
	for ctx.Err() == nil {
		c, healed, err := p.connect(addr, latency)
		if healed == nil {
			return c, err
		}
		select {
		case <-healed:
		case <-ctx.Done():
		}
	}
	return nil, os.ErrDeadlineExceeded
}

// connect returns a connection, an error, or a channel to wait for if the way is cut.
func (p *process) connect(addr string, latency time.Duration) (_ net.Conn, healed <-chan struct{}, _ error) {
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	l := p.net.listeners[addr]
	if p.dead || l == nil || len(l.backlog) == cap(l.backlog) {
		return nil, nil, errRefused
	}
	if p.net.cuts[link{p.machine, l.owner.machine}] || p.net.cuts[link{l.owner.machine, p.machine}] {
		return nil, p.net.healed, nil
	}
	near := &conn{owner: p, addr: p.addr, latency: latency, wake: make(chan struct{}, 1)}
	far := &conn{owner: l.owner, addr: l.addr, latency: latency, wake: make(chan struct{}, 1)}
	near.peer, far.peer = far, near
	p.sockets[near], l.owner.sockets[far] = true, true
	l.backlog <- far
	return near, nil, nil
}

func tcpAddr(addr string) net.Addr { return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(addr)) }

type listener struct {
	owner   *process
	addr    net.Addr
	backlog chan *conn // closed with the listener
}

func (p *process) listen(addr string) net.Listener {
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	l := &listener{owner: p, addr: tcpAddr(addr), backlog: make(chan *conn, 256)}
	if p.dead {
		close(l.backlog)
		return l
	}
	p.net.listeners[addr], p.sockets[l] = l, true
	return l
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (net.Conn, error) {
	if c, ok := <-l.backlog; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l *listener) Close() error {
	n := l.owner.net
	n.mu.Lock()
	if n.listeners[l.addr.String()] == l {
		delete(n.listeners, l.addr.String())
		close(l.backlog)
	}
	n.mu.Unlock()
	for c := range l.backlog {
		c.Close()
	}
	return nil
}

// A conn is one end of a connection.
type conn struct {
	owner   *process
	peer    *conn
	addr    net.Addr
	latency time.Duration
	wake    chan struct{} // tells Read to look again

	inbox    []segment
	deadline time.Time
	closed   bool
	hungUp   bool // closed only for writing
}

// A segment is all that was written at one instant. It arrives whole, because yamux holds a mutex
// between a frame's header and its body, and fake time stands still while a mutex is awaited.
type segment struct {
	data    []byte
	last    bool // the writer has closed the connection
	arrives time.Time
	begun   bool
}

func (c *conn) Write(p []byte) (int, error) {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	if c.closed || c.hungUp || c.owner.dead {
		return 0, net.ErrClosed
	}
	s := c.segmentLocked()
	s.data = append(s.data, p...)
	return len(p), nil
}

func (c *conn) segmentLocked() *segment {
	to, arrives := c.peer, time.Now().Add(c.latency)
	if len(to.inbox) == 0 {
		to.signal()
	}
	if n := len(to.inbox); n == 0 || !to.inbox[n-1].arrives.Equal(arrives) {
		to.inbox = append(to.inbox, segment{arrives: arrives})
	}
	return &to.inbox[len(to.inbox)-1]
}

func (c *conn) signal() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *conn) Read(p []byte) (int, error) {
	n := c.owner.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		now, until := time.Now(), c.deadline
		var healed <-chan struct{}
		switch {
		case c.closed:
			return 0, net.ErrClosed
		case !until.IsZero() && !now.Before(until):
			return 0, os.ErrDeadlineExceeded
		case len(c.inbox) == 0:
		case now.Before(c.inbox[0].arrives):
			if until.IsZero() || c.inbox[0].arrives.Before(until) {
				until = c.inbox[0].arrives
			}
		case !c.inbox[0].begun && n.cuts[link{c.peer.owner.machine, c.owner.machine}]:
			healed = n.healed
		default:
			return c.takeLocked(p)
		}
		n.mu.Unlock()
		c.await(until, healed)
		n.mu.Lock()
	}
}

func (c *conn) takeLocked(p []byte) (int, error) {
	s := &c.inbox[0]
	if len(s.data) == 0 && s.last {
		return 0, io.EOF
	}
	n := copy(p, s.data)
	s.data, s.begun = s.data[n:], true
	if len(s.data) == 0 && !s.last {
		c.inbox = c.inbox[1:]
	}
	return n, nil
}

func (c *conn) await(until time.Time, healed <-chan struct{}) {
	var due <-chan time.Time
	if !until.IsZero() {
		due = time.After(time.Until(until))
	}
	select {
	case <-c.wake:
	case <-due:
	case <-healed:
	}
}

func (c *conn) Close() error {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	if !c.closed {
		c.closed = true
		c.segmentLocked().last = true
		delete(c.owner.sockets, c)
		c.signal()
	}
	return nil
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	c.deadline = t
	c.signal()
	return nil
}

func (c *conn) SetDeadline(t time.Time) error    { return c.SetReadDeadline(t) }
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
func (c *conn) LocalAddr() net.Addr              { return c.addr }
func (c *conn) RemoteAddr() net.Addr             { return c.peer.addr }
