// Package memnet is a TCP network in memory, for tests in a testing/synctest bubble. A goroutine
// that waits for a real socket keeps fake time from moving, and one that waits here does not.
//
// Create the network inside the bubble. Its addresses never reach the operating system.
package memnet

import (
	"cmp"
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

const (
	firstFreePort = 32768
	backlog       = 4096
)

// A Network connects processes.
type Network struct {
	mu        sync.Mutex // guards the network, its processes and its connections
	listeners map[netip.AddrPort]*listener
	lastPort  uint16
	cuts      map[Link]bool
	healed    chan struct{} // closed and replaced when the cuts end
}

// A Link is one direction between two machines.
type Link struct{ From, To string }

// New returns a network without processes.
func New() *Network {
	return &Network{listeners: map[netip.AddrPort]*listener{}, cuts: map[Link]bool{}, healed: make(chan struct{})}
}

// Cut holds back all dials and data on the links until Heal, as TCP does when its packets are lost.
func (n *Network) Cut(links ...Link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range links {
		n.cuts[l] = true
	}
}

// Heal ends all cuts.
func (n *Network) Heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.cuts)
	close(n.healed)
	n.healed = make(chan struct{})
}

// freePortLocked hands out the ports in turn, so a closed port stays free for a long time.
func (n *Network) freePortLocked(ip netip.Addr) netip.AddrPort {
	for {
		n.lastPort = max(n.lastPort+1, firstFreePort)
		if addr := netip.AddrPortFrom(ip, n.lastPort); n.listeners[addr] == nil {
			return addr
		}
	}
}

// A Process owns sockets on a machine.
type Process struct {
	// Latency returns how long data travels on a connection that the process dials. Nil means no
	// time. Set it before the first dial.
	Latency func(to netip.AddrPort) time.Duration

	net     *Network
	machine string
	ip      netip.Addr
	dead    bool
	sockets map[io.Closer]bool
}

// NewProcess returns a process whose connections come from ip. Links use the machine's name.
func (n *Network) NewProcess(machine, ip string) *Process {
	return &Process{net: n, machine: machine, ip: netip.MustParseAddr(ip), sockets: map[io.Closer]bool{}}
}

// Kill closes the sockets of the process. Nothing that it does afterwards reaches the network.
func (p *Process) Kill() {
	p.net.mu.Lock()
	p.dead = true
	sockets := p.sockets
	p.sockets = nil
	p.net.mu.Unlock()
	for s := range sockets {
		s.Close()
	}
}

// HangUp closes a port and its connections, as the peers see it. The process still reads what they
// write until they notice, so a test can record the requests that were cut off.
func (p *Process) HangUp(addr string) {
	port := netip.MustParseAddrPort(addr)
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	p.net.listeners[port].unbindLocked()
	for s := range p.sockets {
		if c, ok := s.(*Conn); ok && c.addr == port {
			c.closeWriteLocked()
		}
	}
}

// resolve knows no name but localhost. That name and the wildcards mean the process's own address.
func (p *Process) resolve(addr string) (netip.AddrPort, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return netip.AddrPort{}, err
	}
	switch ip, err := netip.ParseAddr(host); {
	case host == "" || host == "localhost" || ip.IsUnspecified():
		host = p.ip.String()
	case err != nil:
		return netip.AddrPort{}, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	return netip.ParseAddrPort(net.JoinHostPort(host, cmp.Or(port, "0")))
}

func opError(op string, addr netip.AddrPort, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Addr: net.TCPAddrFromAddrPort(addr), Err: err}
}

// Dial is like net.Dialer.DialContext for TCP. It returns a *Conn.
func (p *Process) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	to, err := p.resolve(addr)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	var latency time.Duration
	if p.Latency != nil {
		latency = p.Latency(to)
	}
	time.Sleep(2 * latency)
	for ctx.Err() == nil {
		c, healed, err := p.connect(to, latency)
		if healed == nil {
			return c, err
		}
		select {
		case <-healed:
		case <-ctx.Done():
		}
	}
	return nil, opError("dial", to, ctx.Err())
}

// connect returns a connection, an error, or a channel to wait for if the way is cut.
func (p *Process) connect(to netip.AddrPort, latency time.Duration) (_ net.Conn, healed <-chan struct{}, _ error) {
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	l := p.net.listeners[to]
	if p.dead || l == nil || l.owner.dead || len(l.backlog) == backlog {
		return nil, nil, opError("dial", to, os.NewSyscallError("connect", syscall.ECONNREFUSED))
	}
	if p.net.cuts[Link{p.machine, l.owner.machine}] || p.net.cuts[Link{l.owner.machine, p.machine}] {
		return nil, p.net.healed, nil
	}
	near := &Conn{owner: p, addr: p.net.freePortLocked(p.ip), latency: latency}
	far := &Conn{owner: l.owner, addr: to, latency: latency}
	near.peer, far.peer = far, near
	p.sockets[near], l.owner.sockets[far] = true, true
	l.backlog <- far
	return near, nil, nil
}

type listener struct {
	owner   *Process
	addr    netip.AddrPort
	backlog chan *Conn // closed with the listener
}

// Listen is like net.Listen for TCP. A process may listen on any IP address.
func (p *Process) Listen(network, addr string) (net.Listener, error) {
	at, err := p.resolve(addr)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	switch {
	case p.dead:
		return nil, opError("listen", at, net.ErrClosed)
	case p.net.listeners[at] != nil:
		return nil, opError("listen", at, os.NewSyscallError("bind", syscall.EADDRINUSE))
	case at.Port() == 0:
		at = p.net.freePortLocked(at.Addr())
	}
	l := &listener{owner: p, addr: at, backlog: make(chan *Conn, backlog)}
	p.net.listeners[at], p.sockets[l] = l, true
	return l, nil
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }

func (l *listener) Accept() (net.Conn, error) {
	if c, ok := <-l.backlog; ok {
		return c, nil
	}
	return nil, opError("accept", l.addr, net.ErrClosed)
}

func (l *listener) Close() error {
	l.owner.net.mu.Lock()
	l.unbindLocked()
	l.owner.net.mu.Unlock()
	for c := range l.backlog {
		c.Close()
	}
	return nil
}

func (l *listener) unbindLocked() {
	if n := l.owner.net; n.listeners[l.addr] == l {
		delete(n.listeners, l.addr)
		delete(l.owner.sockets, l)
		close(l.backlog)
	}
}
