// Package service implements the daemon's side of systemd's service protocol. Without systemd,
// it sends nothing, and its listeners are ordinary TCP listeners.
//
//	notify.go     sends messages to systemd
//	listeners.go  lets systemd keep the listeners during a restart (file descriptor store)
//	listener.go   defines a listener that can close and reopen its port
//	drain.go      closes the ports while the node is drained (out of service)
//	startup.go    extends the start timeout while the start makes progress
//	watchdog.go   pings the watchdog, and closes the ports while a commit hangs
//
// It also tunes the process: idle_memory.go returns memory, and timerslack_linux.go saves wakeups.
package service

import (
	"log/slog"
	"os"
	"syscall"
)

// A Notifier sends messages to systemd.
type Notifier struct {
	Socket string // value of $NOTIFY_SOCKET, or "" to send nothing
	Log    *slog.Logger
}

// Notify sends a message as in sd_notify(3), with optional file descriptors. It logs errors.
func (n Notifier) Notify(state string, fds ...int) {
	if n.Socket == "" {
		return
	}
	if err := n.send(state, fds); err != nil {
		n.Log.Warn("notify systemd", "err", err)
	}
}

// send calls sendmsg(2) directly, because the go-systemd library cannot send file descriptors.
func (n Notifier) send(state string, fds []int) error {
	socket, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_DGRAM, 0)
	if err != nil {
		return os.NewSyscallError("socket", err)
	}
	defer syscall.Close(socket)
	var rights []byte
	if len(fds) > 0 {
		rights = syscall.UnixRights(fds...)
	}
	err = syscall.Sendmsg(socket, []byte(state), rights, &syscall.SockaddrUnix{Name: n.Socket}, 0)
	return os.NewSyscallError("sendmsg", err)
}
