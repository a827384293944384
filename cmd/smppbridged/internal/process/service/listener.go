package service

import (
	"context"
	"net"
	"sync"
)

// A listener is a net.Listener that can close and reopen its port. Accept blocks while the port
// is closed, so the server sees no error.
type listener struct {
	systemd  Notifier
	open     func(network, addr string) (net.Listener, error)
	name     string // name in systemd's file descriptor store (see storeName)
	addr     net.Addr
	idle     chan struct{} // closed once the listener has stopped accepting for good
	idleOnce sync.Once

	mu      sync.Mutex
	changed sync.Cond    // signals a change of the fields below
	socket  net.Listener // nil while suspended or stopped (guarded by mu)
	stopped bool         // the port is never reopened (guarded by mu)
	drained bool         // the port stays closed until SetDrained(false) (guarded by mu)
	closed  bool         // guarded by mu
}

// listenLocked opens a listening socket. It passes a copy of the file descriptor to systemd,
// which keeps the port open during a restart.
func (l *listener) listenLocked(addr string) error {
	socket, err := l.open("tcp", addr)
	if err != nil {
		return err
	}
	l.socket = socket
	if l.name != "" {
		withFD(l.socket, func(fd int) { l.systemd.Notify("FDSTORE=1\nFDNAME="+l.name, fd) })
	}
	l.changed.Broadcast()
	return nil
}

func openSocket(network, addr string) (net.Listener, error) {
	var config net.ListenConfig
	// Multipath TCP is disabled, because Notifier.discard relies on how shutdown(2) closes a
	// plain TCP port.
	config.SetMultipathTCP(false)
	return config.Listen(context.Background(), network, addr)
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (net.Conn, error) {
	for socket := l.awaitSocket(); socket != nil; {
		conn, err := socket.Accept()
		if err == nil {
			return conn, nil
		}
		failed := socket
		if socket = l.awaitSocket(); socket == failed {
			return nil, err
		}
	}
	return nil, net.ErrClosed
}

// awaitSocket waits until the port is open. It returns nil after Close.
func (l *listener) awaitSocket() net.Listener {
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.socket == nil && !l.closed {
		if l.stopped {
			l.markIdle()
		}
		l.changed.Wait()
	}
	return l.socket
}

func (l *listener) markIdle() { l.idleOnce.Do(func() { close(l.idle) }) }

// suspend closes the port. It closes both this process's socket and systemd's copy.
func (l *listener) suspend() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.systemd.discard(l.name, l.socket)
	l.socket = nil
}

// resume reopens the port if it is suspended.
func (l *listener) resume() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.socket != nil || l.stopped || l.drained {
		return nil
	}
	return l.listenLocked(l.addr.String())
}

// stop closes this process's copy of the socket. The copy in systemd stays open.
func (l *listener) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.socket != nil {
		l.socket.Close()
	}
	l.socket, l.stopped = nil, true
	l.changed.Broadcast()
}

func (l *listener) Close() error {
	l.stop()
	l.markIdle()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	l.changed.Broadcast()
	return nil
}
