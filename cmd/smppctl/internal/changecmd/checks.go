package changecmd

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/configs"
	"smppbridge/configs/shell"
)

// checkFiles checks the whole configuration, because an unrelated fault would also keep the node
// from starting after the rollback.
func (s *session) checkFiles() error {
	if err := s.change.Check(); err != nil {
		return s.fail("invalid", err)
	}
	if !s.usesSystemd() || !runas.IsServiceConfig(s.change.File) {
		return nil
	}
	var faults []string
	o := doctor.Options{File: s.change.File, Service: doctor.InstalledService(), Words: cli.WordsOf(s.Cmd)}
	for _, f := range doctor.UnreadableFiles(o) {
		faults = append(faults, f.Text, f.Advice)
	}
	if len(faults) > 0 {
		return s.fail("invalid", strings.Join(faults, "\n"))
	}
	return nil
}

// checkRestart refuses what passes "config check", but can stop a running node at its restart.
func (s *session) checkRestart() error {
	if key := s.node.editedIdentity(s.change); key != "" {
		return s.fail("edited_identity", key)
	}
	if file := s.uncheckedKeyFile(); file != "" {
		return s.fail("unchecked_key", cli.NodeCommand("accesskey replace "+shell.Quote(file), s.change.File))
	}
	listeners := adminapi.ListenersOf(s.change.Node)
	for _, key := range slices.Sorted(maps.Keys(listeners)) {
		if err := s.checkPort(key, listeners[key]); err != nil {
			return err
		}
	}
	return nil
}

// editedIdentity returns the setting that no longer has the node's name or cluster address, or "".
func (n *node) editedIdentity(c *setup.Change) string {
	settings := c.Old
	switch {
	case n.setup.ConfigHash == c.OldHash || n.cluster.Node == "":
		return ""
	case settings.NodeID != "" && settings.NodeID != n.cluster.Node:
		return "node_id"
	case len(n.otherMembers()) > 0 && cmp.Or(settings.Cluster.Advertise, settings.Cluster.Listen) != n.cluster.Addr:
		return "cluster.advertise"
	}
	return ""
}

// uncheckedKeyFile returns the AccessKey's file if someone has overwritten it since the node's start,
// and this command does not replace it. The node may then hold the only working key.
func (s *session) uncheckedKeyFile() string {
	key := s.change.Old.Credentials[configs.DefaultCredential]
	name, file := filepath.Base(key.File), s.change.Path(key.File)
	_, isReplaced := s.change.Credentials()[name]
	if key.Source != "file" || !configs.IsUnresolved(key.File) || isReplaced || unit.Installed().PassesOtherThan(file) {
		return ""
	}
	inUse, _ := s.node.credential(name, file) // Without the copy, nothing shows a difference.
	inFile, _ := os.ReadFile(file)            // checkFiles reports this error.
	if inUse == nil || bytes.Equal(inUse, inFile) {
		return ""
	}
	return file
}

// checkPort refuses an address on which the node could not listen.
func (s *session) checkPort(key, addr string) error {
	if addr == "" || s.node != nil && s.node.setup.Listeners[key] == addr {
		return nil
	}
	host, port, _ := net.SplitHostPort(addr) // The address is valid.
	number, _ := strconv.Atoi(port)
	isPrivileged := number > 0 && number < 1024
	if isPrivileged && s.usesSystemd() && !mayUseLowPorts() {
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
