package changecmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/cmd/internal/runas"
	"smppbridge/cmd/internal/unit"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/configs"
)

// readyWithin is how long a restarted node may take to rejoin its cluster.
const readyWithin = time.Minute

// A node is the running node of a configuration.
type node struct {
	admin     adminapi.Client // through admin.sock
	isService bool            // its process is that of the systemd service
	wasReady  bool            // before the change
	others    []string        // the cluster's other members

	// refresh updates these fields.
	pid   int               // 0 if it is unknown
	env   map[string]string // of its process; nil if it is unknown
	setup adminapi.Setup
}

func socketOf(n *configs.Node) string { return filepath.Join(n.DataDir, adminapi.SocketName) }

// findNode sets s.node if the node runs.
func (s *session) findNode() error {
	ctx := s.Cmd.Context()
	s.change.Service = runas.IsServiceConfig(s.change.File)
	n := &node{admin: adminapi.Client{Addr: socketOf(s.change.Old), Language: cli.LanguageOf(s.Cmd)}}
	err := n.refresh(ctx)
	isStopped := errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return err
	case isStopped && !(s.change.Service && setup.ServiceRuns(ctx)):
		return nil
	case err != nil: // If data_dir was edited, a restart would begin without the data.
		return s.fail("no_answer", n.admin.Addr, err)
	}
	n.isService = n.pid != 0 && n.pid == unit.MainPID()
	n.wasReady = n.ready(ctx) == nil
	cluster, _ := adminapi.GetCluster.Call(ctx, n.admin, adminapi.Empty{}, nil) // A starting node knows no members.
	for _, m := range cluster.Members {
		if m.ID != cluster.Node {
			n.others = append(n.others, fmt.Sprintf("%s (%s)", m.ID, m.Addr))
		}
	}
	s.node = n
	s.change.Service = s.change.Service || n.isService
	return nil
}

// refresh finds the process behind the admin socket, and asks for its settings.
func (n *node) refresh(ctx context.Context) error {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", n.admin.Addr)
	if err != nil {
		return err
	}
	n.pid = peerPID(conn.(*net.UnixConn))
	_ = conn.Close()
	n.env = environmentOf(n.pid)
	n.setup, err = adminapi.GetSetup.Call(ctx, n.admin, adminapi.Empty{}, nil)
	return err
}

// environmentOf returns the variables of a process, or nil if they cannot be read.
func environmentOf(pid int) map[string]string {
	content, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	if err != nil {
		return nil
	}
	env := map[string]string{}
	for entry := range strings.SplitSeq(string(content), "\x00") {
		name, value, _ := strings.Cut(entry, "=")
		env[name] = value
	}
	return env
}

// ready returns why the node would not accept a message, or nil.
func (n *node) ready(ctx context.Context) error {
	status, err := adminapi.GetStatus.Call(ctx, n.admin, adminapi.Empty{}, nil)
	if err == nil && status.Ready != "ready" {
		return errors.New(status.Ready)
	}
	return err
}

// differsFrom reports whether the node needs a restart to use the change. It reloads the files that it
// reads itself, but systemd copies a credential only at the start.
func (n *node) differsFrom(c *setup.Change) bool {
	if n.setup.ConfigHash != nodefiles.ConfigHash(*c.Node) {
		return true
	}
	for name, content := range c.Credentials() {
		if n.hasOtherCopy(name, content, c.Path(name)) {
			return true
		}
	}
	return false
}

// hasOtherCopy compares the whole content of a credential, because the hash of a key's ID misses a
// corrected secret.
func (n *node) hasOtherCopy(name string, content []byte, original string) bool {
	dir := n.env["CREDENTIALS_DIRECTORY"]
	if readsOriginal := dir == "" || filepath.Join(dir, name) == original; readsOriginal {
		return false
	}
	// Only the service's own mount namespace may show the folder.
	copied, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(n.pid), "root", dir, name))
	return err != nil || !bytes.Equal(copied, content)
}

// restart restarts the service, and waits until the node works as well as it did before.
func (s *session) restart(ctx context.Context) error {
	s.say("restarting")
	if err := setup.Systemctl(ctx, "restart"); err != nil {
		return s.startFailure(err)
	}
	for deadline := time.Now().Add(readyWithin); ; time.Sleep(200 * time.Millisecond) {
		err := s.node.refresh(ctx)
		if err == nil && s.node.wasReady {
			err = s.node.ready(ctx)
		}
		if err == nil {
			return nil
		}
		if time.Now().After(deadline) {
			return s.startFailure(err)
		}
	}
}

// startFailure prefers the node's own error to the one that smppctl has seen.
func (s *session) startFailure(seen error) error {
	if last := unit.LastError(); last != "" {
		return s.fail("not_started", last)
	}
	return s.fail("not_started", seen)
}

// checkPort refuses an address on which the node could not listen.
func (s *session) checkPort(key, addr string) error {
	if addr == "" || s.node != nil && s.node.setup.Listeners[key] == addr {
		return nil
	}
	host, port, _ := net.SplitHostPort(addr) // The address is valid.
	number, _ := strconv.Atoi(port)
	isPrivileged := number > 0 && number < 1024
	if isPrivileged && s.change.Service && !mayUseLowPorts() {
		return s.fail("low_port", key, addr)
	}
	probe := addr
	if s.node != nil && s.node.blocks(host, port) {
		probe = net.JoinHostPort(host, "0")
	}
	l, err := net.Listen("tcp", probe)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return s.fail("port_taken", key, addr, port)
	case errors.Is(err, fs.ErrPermission):
		return s.fail("low_port", key, addr)
	case err != nil:
		return s.fail("bad_host", key, addr, err)
	}
	return l.Close()
}

// mayUseLowPorts reports whether a drop-in lets the service listen below port 1024.
func mayUseLowPorts() bool {
	return slices.Contains(unit.Installed().Words("AmbientCapabilities"), "CAP_NET_BIND_SERVICE")
}

// blocks reports whether one of the node's own listeners may keep others from the address.
func (n *node) blocks(host, port string) bool {
	for _, addr := range n.setup.Listeners {
		ownHost, ownPort, _ := net.SplitHostPort(addr) // A closed listener has no port.
		areDistinct := isOneAddress(host) && isOneAddress(ownHost) && host != ownHost
		if ownPort == port && !areDistinct {
			return true
		}
	}
	return false
}

func isOneAddress(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && !ip.IsUnspecified()
}
