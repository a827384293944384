package clustertest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	"smppbridge/cluster/testdata/faketime"
)

// A Loss is the failure mode of a link between two nodes.
type Loss int

const (
	// None delivers all data.
	None Loss = iota
	// Drop blocks all data without an error, like an unplugged cable. Connections hang. They
	// resume if the link is restored before they time out.
	Drop
	// Reset breaks connections at once and refuses new ones.
	Reset
)

// A link is one direction between two nodes.
type link struct{ from, to int }

// The ends type identifies a connection by both its addresses. The dialling address alone is
// not enough, because connections to different nodes can share a local port.
type ends struct{ dialling, listening string }

// A fabric is the network between the nodes of a cluster.
type fabric struct {
	mu      sync.Mutex
	index   map[string]int     // guarded by mu; maps a listen address to its node
	dialled map[ends]int       // guarded by mu; the node that dialled each connection
	losses  map[link]Loss      // guarded by mu
	delay   time.Duration      // guarded by mu; delay of each read
	stalls  float64            // guarded by mu; probability that a read stalls
	stall   time.Duration      // guarded by mu; length of a stall
	conns   map[*conn]struct{} // guarded by mu
	changed chan struct{}      // guarded by mu; closed and replaced when the settings change
}

func newFabric() *fabric {
	return &fabric{
		index: make(map[string]int), dialled: make(map[ends]int), losses: make(map[link]Loss),
		conns: make(map[*conn]struct{}), changed: make(chan struct{}),
	}
}

// change calls the given function with f.mu held, and wakes all waiters.
func (f *fabric) change(make func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	make()
	f.notify()
}

// notify wakes all waiters. The caller holds f.mu.
func (f *fabric) notify() {
	close(f.changed)
	f.changed = make(chan struct{})
}

// set sets the failure mode of all links from one group of nodes to another.
func (f *fabric) set(how Loss, from, to []int) {
	if how == Drop && faketime.Active() {
		synctest.Wait() // yamux holds a mutex while it reads a frame, so a cut within one would stop the time.
	}
	f.change(func() {
		for _, a := range from {
			for _, b := range to {
				if a != b {
					f.losses[link{a, b}] = how
				}
			}
		}
		if how != Reset {
			return
		}
		for c := range f.conns {
			a, b := c.net.node, c.other()
			if slices.Contains(from, a) && slices.Contains(to, b) || slices.Contains(from, b) && slices.Contains(to, a) {
				c.reset()
			}
		}
	})
}

// look returns the failure mode of a link. The returned channel is closed when the mode may
// have changed.
func (f *fabric) look(l link) (Loss, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.losses[l], f.changed
}

// lag returns the delay for one read.
func (f *fabric) lag() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	d := f.delay
	if f.stalls > 0 && rand.Float64() < f.stalls {
		d += f.stall
	}
	return d
}

// A network connects one node to the fabric. Its method "cut" disconnects the node in both
// directions.
type network struct {
	fabric *fabric
	node   int

	mu       sync.Mutex
	listener net.Listener // guarded by mu
	down     bool         // guarded by mu
}

var errCut = errors.New("the network is cut")

// network makes the network of a node that listens on l.
func (f *fabric) network(node int, l net.Listener) *network {
	f.change(func() { f.index[l.Addr().String()] = node })
	return &network{fabric: f, node: node, listener: l}
}

// open returns the listener for a node that is starting. The first call returns the listener
// that was passed to fabric.network. Later calls listen on addr again.
func (n *network) open(addr string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.down = false
	l := n.listener
	n.listener = nil
	if l == nil {
		var err error
		if l, err = faketime.Listen(addr); err != nil {
			return nil, err
		}
	}
	return &listener{Listener: l, net: n}, nil
}

func (n *network) isDown() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.down
}

// dial connects to addr. Like TCP, it waits while packets are dropped in either direction.
func (n *network) dial(addr string, timeout time.Duration) (net.Conn, error) {
	until := time.NewTimer(timeout)
	defer until.Stop()
	n.fabric.mu.Lock()
	to, known := n.fabric.index[addr]
	n.fabric.mu.Unlock()
	for known {
		there, changed := n.fabric.look(link{n.node, to})
		back, _ := n.fabric.look(link{to, n.node})
		if n.isDown() {
			return nil, errCut
		}
		if there == Reset || back == Reset {
			return nil, errors.New("connection refused")
		}
		if there == None && back == None {
			break
		}
		select {
		case <-changed:
		case <-until.C:
			return nil, fmt.Errorf("dial %s: %w", addr, os.ErrDeadlineExceeded)
		}
	}
	c, err := faketime.Dial(addr, timeout)
	if err != nil {
		return nil, err
	}
	return n.track(c, to, known)
}

// cut closes all connections. New connections are refused until the open method is called.
func (n *network) cut() {
	n.mu.Lock()
	n.down = true
	n.mu.Unlock()
	n.fabric.change(func() {
		for c := range n.fabric.conns {
			if c.net == n {
				_ = c.Conn.Close()
			}
		}
	})
}

func (n *network) track(c net.Conn, to int, dialled bool) (net.Conn, error) {
	f := n.fabric
	f.mu.Lock()
	defer f.mu.Unlock()
	if n.isDown() {
		_ = c.Close()
		return nil, errCut
	}
	t := &conn{Conn: c, net: n, closed: make(chan struct{}), poked: make(chan struct{}, 1)}
	t.peer.Store(-1)
	if dialled {
		t.peer.Store(int32(to))
		f.dialled[ends{c.LocalAddr().String(), c.RemoteAddr().String()}] = n.node
	}
	f.conns[t] = struct{}{}
	return t, nil
}

// A listener refuses connections while its network is cut.
type listener struct {
	net.Listener
	net *network
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if t, err := l.net.track(c, 0, false); err == nil {
			return t, nil
		}
	}
}

// A conn delivers incoming data only while its link works. While the link is cut, the data
// waits in the conn and in the kernel's buffers.
type conn struct {
	net.Conn
	net    *network
	peer   atomic.Int32 // index of the remote node, or -1 while unknown
	closed chan struct{}
	once   sync.Once
	poked  chan struct{} // capacity 1; signals that the deadline has changed

	mu       sync.Mutex
	deadline time.Time // guarded by mu; read deadline

	held    []byte // data that was read but not yet delivered
	heldErr error  // error that Read returns after that data
	// The field "holds" is true while held and heldErr are valid. Only Read uses these three
	// fields.
	holds bool
}

// other returns the node at the other end, or -1 if it is not known yet. For an incoming
// connection, the node is known after the first read. The caller holds f.mu.
func (c *conn) other() int {
	if p := c.peer.Load(); p >= 0 {
		return int(p)
	}
	if p, ok := c.net.fabric.dialled[ends{c.RemoteAddr().String(), c.LocalAddr().String()}]; ok {
		c.peer.Store(int32(p))
	}
	return int(c.peer.Load())
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	if !c.holds {
		n, err := c.Conn.Read(p)
		if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, net.ErrClosed) {
			return n, err
		}
		c.held, c.heldErr, c.holds = append(c.held[:0], p[:n]...), err, true
	}
	if err := c.pass(); err != nil {
		return 0, err
	}
	n := copy(p, c.held)
	c.held = c.held[n:]
	if len(c.held) > 0 {
		return n, nil
	}
	c.holds = false
	return n, c.heldErr
}

// pass waits until the link delivers data.
func (c *conn) pass() error {
	f := c.net.fabric
	f.mu.Lock()
	from := c.other()
	f.mu.Unlock()
	if from < 0 {
		return nil
	}
	for {
		loss, changed := f.look(link{from, c.net.node})
		if loss == None {
			break
		}
		if err := c.wait(changed, nil); err != nil {
			return err
		}
	}
	if lag := f.lag(); lag > 0 {
		t := time.NewTimer(lag)
		defer t.Stop()
		return c.wait(nil, t.C)
	}
	return nil
}

// wait blocks until one of the channels is ready. It returns an error if the connection is
// closed or the deadline passes.
func (c *conn) wait(changed <-chan struct{}, lag <-chan time.Time) error {
	for {
		c.mu.Lock()
		deadline := c.deadline
		c.mu.Unlock()
		var late <-chan time.Time
		if !deadline.IsZero() {
			t := time.NewTimer(time.Until(deadline))
			defer t.Stop()
			late = t.C
		}
		select {
		case <-changed:
			return nil
		case <-lag:
			return nil
		case <-c.poked:
		case <-late:
			return os.ErrDeadlineExceeded
		case <-c.closed:
			return net.ErrClosed
		}
	}
}

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	c.deadline = t
	c.mu.Unlock()
	select {
	case c.poked <- struct{}{}:
	default:
	}
	return c.Conn.SetReadDeadline(t)
}

// reset closes the connection with a TCP reset, so the other end notices at once.
func (c *conn) reset() {
	if t, ok := c.Conn.(*net.TCPConn); ok {
		_ = t.SetLinger(0)
	}
	_ = c.Conn.Close()
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.once.Do(func() { close(c.closed) })
	f := c.net.fabric
	f.mu.Lock()
	delete(f.conns, c)
	if at := (ends{c.LocalAddr().String(), c.RemoteAddr().String()}); f.dialled[at] == c.net.node {
		delete(f.dialled, at)
	}
	f.mu.Unlock()
	return c.Conn.Close()
}
