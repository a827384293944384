package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
)

// A node with an unusable port or certificate must never join the cluster. So the node reserves
// its ports and loads its certificates before opening the cluster port.
//
// The socket of a reserved port is bound, but does not listen until the node is ready.
// Connections are refused meanwhile, so clients and load balancers try another node.

func (n *Node) reserveCallback(context.Context) error { return n.reserve(n.opts.Callback.Listen) }

func (n *Node) reserveSMPP(context.Context) error {
	c := n.opts.SMPP
	if c.TLS.Listen != "" {
		if _, err := n.tlsConfig(); err != nil {
			return err
		}
	}
	return errors.Join(n.reserve(c.Listen), n.reserve(c.TLS.Listen), n.reserve(n.opts.CMPP.Listen))
}

// reserve prevents other programs from using addr until n.listen or n.releasePorts is called.
func (n *Node) reserve(addr string) error {
	if addr == "" || n.reserved[addr] != nil { // Several listeners can share an address with port 0.
		return nil
	}
	if n.systemd.listeners.Inherited(addr) || !n.opts.Host.isReal() {
		return nil
	}
	fd, err := bindPort(addr)
	if err != nil {
		return fmt.Errorf("listen tcp %s: %w", addr, err)
	}
	n.reserved[addr] = sync.OnceFunc(func() {
		syscall.ForkLock.RLock() // The lock prevents a new child process from inheriting the socket.
		defer syscall.ForkLock.RUnlock()
		_ = reuseAddr(fd, 1)
		_ = syscall.Close(fd)
	})
	return nil
}

// releasePorts releases all ports that are still reserved, for example after a failed start.
func (n *Node) releasePorts() {
	for _, release := range n.reserved {
		release()
	}
}

// listen releases any reservation of addr and opens a listener there.
func (n *Node) listen(addr string) (net.Listener, error) {
	if release := n.reserved[addr]; release != nil {
		release()
	}
	return n.opts.Host.ListenTCP(addr)
}

// listenStored is like listen, but also hands the socket to systemd, which keeps the port open
// while the node restarts.
func (n *Node) listenStored(addr string) (net.Listener, error) {
	if release := n.reserved[addr]; release != nil {
		release()
	}
	return n.systemd.listeners.Listen(addr)
}

// bindPort returns a socket that is bound to addr but does not listen. For a wildcard address,
// it binds only the IPv4 port.
func bindPort(addr string) (int, error) {
	tcp, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		return 0, err
	}
	family, local := socketAddr(tcp)
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	fd, err := syscall.Socket(family, syscall.SOCK_STREAM, 0)
	if err != nil {
		return 0, os.NewSyscallError("socket", err)
	}
	syscall.CloseOnExec(fd)
	if err = syscall.Bind(fd, local); errors.Is(err, syscall.EADDRINUSE) {
		// Connections from the previous run may be in TIME_WAIT, so retry with SO_REUSEADDR.
		// Then turn the option off again, because it would let other programs listen on the
		// port.
		err = errors.Join(reuseAddr(fd, 1), syscall.Bind(fd, local), reuseAddr(fd, 0))
	}
	if err != nil {
		_ = syscall.Close(fd)
		return 0, os.NewSyscallError("bind", err)
	}
	return fd, nil
}

func socketAddr(a *net.TCPAddr) (family int, local syscall.Sockaddr) {
	switch {
	case a.IP == nil || a.IP.IsUnspecified():
		return syscall.AF_INET, &syscall.SockaddrInet4{Port: a.Port}
	case a.IP.To4() != nil:
		return syscall.AF_INET, &syscall.SockaddrInet4{Port: a.Port, Addr: [4]byte(a.IP.To4())}
	}
	zone, _ := strconv.Atoi(a.Zone) // An IPv6 zone is either the number or the name of an interface.
	if link, err := net.InterfaceByName(a.Zone); err == nil {
		zone = link.Index
	}
	return syscall.AF_INET6, &syscall.SockaddrInet6{Port: a.Port, Addr: [16]byte(a.IP), ZoneId: uint32(zone)}
}

func reuseAddr(fd, on int) error {
	return syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, on)
}
