//go:build linux

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"

	"golang.org/x/sys/unix"
)

// mtu matches Ethernet, so that packet loss has a realistic effect.
const mtu = 1500

// A namespace is a network namespace with one TUN device. This program forwards the device's
// packets.
type namespace struct {
	file *os.File // keeps the namespace alive
	// Reading from tun returns the namespace's outgoing packets. Writing to tun injects
	// incoming packets.
	tun *os.File
}

// newNamespace creates a namespace with the address ip/24.
func newNamespace(ip net.IP) (*namespace, error) {
	n := &namespace{}
	err := onThread(func() error {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("%w: unshare: %w", errUnsupportedHost, err)
		}
		if err := loopbackUp(); err != nil {
			return err
		}
		var err error
		if n.tun, err = newTUN(ip); err != nil {
			return err
		}
		n.file, err = os.Open("/proc/thread-self/ns/net")
		return err
	})
	return n, err
}

// onThread runs f on an OS thread that exits afterwards. So f can change the thread's network
// namespace without affecting other goroutines.
func onThread(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // without an unlock, the thread ends together with the goroutine
		done <- f()
	}()
	return <-done
}

// do runs f inside the namespace. Sockets and processes that f creates stay there.
func (n *namespace) do(f func() error) error {
	return onThread(func() error {
		if err := unix.Setns(int(n.file.Fd()), unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("setns: %w", err)
		}
		return f()
	})
}

// start starts a program in the namespace.
func (n *namespace) start(cmd *exec.Cmd) error { return n.do(cmd.Start) }

// dial connects from inside the namespace, for example to its loopback device.
func (n *namespace) dial(ctx context.Context, network, addr string) (conn net.Conn, err error) {
	err = n.do(func() error {
		conn, err = new(net.Dialer).DialContext(ctx, network, addr)
		return err
	})
	return conn, err
}

// newTUN creates a device in the calling thread's namespace. All addresses after the first
// become aliases.
func newTUN(ips ...net.IP) (*os.File, error) {
	const name = "wire0"
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("%w: open /dev/net/tun: %w", errUnsupportedHost, err)
	}
	ifr, err := unix.NewIfreq(name)
	if err != nil {
		return nil, err
	}
	ifr.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, ifr); err != nil {
		_ = unix.Close(fd)
		return nil, fmt.Errorf("%w: make a TUN device: %w", errUnsupportedHost, err)
	}
	for i, ip := range ips {
		alias := name
		if i > 0 {
			alias = fmt.Sprintf("%s:%d", name, i)
		}
		if err := setUp(alias, ip); err != nil {
			_ = unix.Close(fd)
			return nil, err
		}
	}
	// Call os.NewFile last. It starts polling fd, and polling works only after TUNSETIFF.
	return os.NewFile(uintptr(fd), name), nil
}

// loopbackUp enables the loopback device in the calling thread's namespace.
func loopbackUp() error { return setUp("lo", nil) }

// setUp brings a device up. If ip is not nil, it also sets the device's address.
func setUp(name string, ip net.IP) error {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("socket: %w", err)
	}
	defer func() { _ = unix.Close(fd) }()
	step := func(request uint, set func(*unix.Ifreq)) {
		if err != nil {
			return
		}
		var ifr *unix.Ifreq
		if ifr, err = unix.NewIfreq(name); err == nil {
			set(ifr)
			err = unix.IoctlIfreq(fd, request, ifr)
		}
	}
	if ip != nil {
		step(unix.SIOCSIFADDR, func(r *unix.Ifreq) { err = r.SetInet4Addr(ip.To4()) })
		step(unix.SIOCSIFNETMASK, func(r *unix.Ifreq) { err = r.SetInet4Addr([]byte{255, 255, 255, 0}) })
		step(unix.SIOCSIFMTU, func(r *unix.Ifreq) { r.SetUint32(mtu) })
	}
	step(unix.SIOCSIFFLAGS, func(r *unix.Ifreq) { r.SetUint16(unix.IFF_UP | unix.IFF_RUNNING) })
	if err != nil {
		return fmt.Errorf("bring %s up: %w", name, err)
	}
	return nil
}
