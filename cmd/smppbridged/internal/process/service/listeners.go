package service

import (
	"context"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
)

// Listeners opens TCP listeners and gives systemd a copy of each socket. The copy keeps the
// port open during a restart. New connections then wait until the next process accepts them.
type Listeners struct {
	// Open replaces the sockets of the operating system. It is optional; set it before Listen.
	Open func(network, addr string) (net.Listener, error)

	systemd Notifier

	mu sync.Mutex
	// inherited holds the sockets of the previous process that Listen has not taken yet. The
	// keys come from storeName. The field is guarded by mu.
	inherited map[string]net.Listener
	open      []*listener // guarded by mu
}

// NewListeners takes ownership of the files that systemd passed to the process. It keeps the
// sockets that listen on one of the configured addresses, and closes the others.
func NewListeners(systemd Notifier, files []*os.File, addrs ...string) *Listeners {
	s := &Listeners{systemd: systemd, inherited: make(map[string]net.Listener)}
	for _, file := range files {
		name := file.Name()
		socket, _ := net.FileListener(file) // After an error, the socket is nil and is discarded.
		file.Close()
		if isListening(socket) && slices.ContainsFunc(addrs, func(a string) bool { return storeName(a) == name }) {
			s.inherited[name] = socket
		} else {
			systemd.discard(name, socket)
		}
	}
	return s
}

// storeName returns the name under which systemd's file descriptor store keeps the socket for
// addr. Such names cannot contain colons. If addr has no fixed port, the result is "" and the
// socket is not stored.
func storeName(addr string) string {
	tcp, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil || tcp.Port == 0 {
		return ""
	}
	return strings.ReplaceAll(tcp.String(), ":", "_")
}

// Inherited reports whether a socket of the previous process listens on addr.
func (s *Listeners) Inherited(addr string) bool {
	name := storeName(addr)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.inherited[name] != nil
}

// CloseInherited closes the inherited ports that are not in use yet, and resets their waiting
// connections. Call it if the node cannot serve soon, so that clients try another node.
func (s *Listeners) CloseInherited() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, socket := range s.inherited {
		s.systemd.Log.Warn("port closed until the node has started", "addr", socket.Addr().String())
		s.systemd.discard(name, socket)
	}
	clear(s.inherited)
}

// ClosePorts closes all ports, including systemd's copies. Accepted connections stay open.
func (s *Listeners) ClosePorts() {
	s.CloseInherited()
	for _, l := range s.all() {
		l.suspend()
	}
}

// Listen returns a listener on addr. It uses the inherited socket if there is one. Closing the
// listener does not close systemd's copy.
func (s *Listeners) Listen(addr string) (net.Listener, error) {
	l := &listener{systemd: s.systemd, open: s.Open, name: storeName(addr), idle: make(chan struct{})}
	if l.open == nil {
		l.open = openSocket
	}
	l.changed.L = &l.mu
	s.mu.Lock()
	defer s.mu.Unlock()
	l.socket = s.inherited[l.name]
	delete(s.inherited, l.name)
	if l.socket == nil {
		if err := l.listenLocked(addr); err != nil {
			return nil, err
		}
	}
	l.addr = l.socket.Addr()
	s.open = append(s.open, l)
	return l, nil
}

// StopAccepting makes all listeners stop accepting connections. Each Accept call then blocks
// until the listener is closed. Under systemd, new connections wait for the next process.
// Without systemd, new connections are refused.
func (s *Listeners) StopAccepting() {
	for _, l := range s.all() {
		l.stop()
	}
}

// AwaitIdle is called after StopAccepting. It waits until the servers have registered all
// accepted connections, or until ctx ends.
func (s *Listeners) AwaitIdle(ctx context.Context) {
	for _, l := range s.all() {
		select {
		case <-l.idle:
		case <-ctx.Done():
		}
	}
}

func (s *Listeners) all() []*listener {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.open)
}

// discard closes a socket and systemd's copy of it. The socket may be nil.
func (n Notifier) discard(name string, socket net.Listener) {
	if socket != nil {
		// systemd closes its copy only after a delay. On Linux, shutdown(2) makes all copies
		// stop listening immediately. The port can then be reopened without waiting for
		// systemd.
		withFD(socket, func(fd int) { _ = syscall.Shutdown(fd, syscall.SHUT_RDWR) })
		socket.Close()
	}
	if name != "" {
		n.Notify("FDSTOREREMOVE=1\nFDNAME=" + name)
	}
}

// isListening reports whether an inherited socket still accepts connections. systemd can pass
// on a dead socket if the previous process crashed in the middle of Notifier.discard.
func isListening(socket net.Listener) bool {
	var on int
	withFD(socket, func(fd int) { on, _ = syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_ACCEPTCONN) })
	return on > 0
}

// withFD passes the socket's descriptor to the callback, if it is an open TCP socket.
// File().Fd() is not suitable, because it can make the socket blocking.
func withFD(socket net.Listener, use func(fd int)) {
	tcp, ok := socket.(*net.TCPListener)
	if !ok {
		return
	}
	if raw, err := tcp.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { use(int(fd)) })
	}
}
