package changecmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/nodeprocess"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/configs"
)

// readyWithin is how long a restarted node may take to rejoin its cluster.
const readyWithin = time.Minute

// A node is the running node of a configuration.
type node struct {
	admin     adminapi.Client  // through admin.sock
	isService bool             // its process is that of the systemd service
	wasReady  bool             // before the change
	restarted bool             // by this command
	cluster   adminapi.Cluster // zero while the node starts

	// refresh updates these fields.
	process nodeprocess.Process
	setup   adminapi.Setup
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
		return s.fail("no_answer", n.admin.Addr, err, s.doctorCommand())
	}
	n.isService = n.process.PID != 0 && n.process.PID == unit.MainPID()
	n.wasReady = n.ready(ctx) == nil
	n.cluster, _ = adminapi.GetCluster.Call(ctx, n.admin, adminapi.Empty{}, nil) // A starting node knows no members.
	s.node = n
	s.change.Service = s.change.Service || n.isService
	return nil
}

// usesSystemd reports whether the service runs the node, or will. A container has the service's files too.
func (s *session) usesSystemd() bool {
	if s.node != nil {
		return s.node.isService
	}
	return s.change.Service && unit.HasSystemd()
}

// refresh finds the process behind the admin socket, and asks for its settings.
func (n *node) refresh(ctx context.Context) error {
	process, err := nodeprocess.Find(ctx, n.admin.Addr)
	if err != nil {
		return err
	}
	n.process = process
	n.setup, err = adminapi.GetSetup.Call(ctx, n.admin, adminapi.Empty{}, nil)
	return err
}

// otherMembers returns the names and addresses of the cluster's other members.
func (n *node) otherMembers() (members []string) {
	for _, m := range n.cluster.Members {
		if m.ID != n.cluster.Node {
			members = append(members, fmt.Sprintf("%s (%s)", m.ID, m.Addr))
		}
	}
	return members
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
// reads itself, but systemd copies a credential only at the start, and a certificate's reload is late.
func (n *node) differsFrom(c *setup.Change) bool {
	hasOldCertificate := c.NewCertificate && !n.restarted
	if hasOldCertificate || n.setup.ConfigHash != c.Hash {
		return true
	}
	for name, content := range c.Credentials() {
		copied, err := n.credential(name, c.Path(name))
		if err != nil || copied != nil && !bytes.Equal(copied, content) {
			return true
		}
	}
	return false
}

// credential returns systemd's copy of a file. It returns nil and no error if the node reads the
// original. Only the whole content shows a corrected secret, which the hash of a key's ID misses.
func (n *node) credential(name, original string) ([]byte, error) {
	dir := n.process.Env["CREDENTIALS_DIRECTORY"]
	if readsOriginal := dir == "" || unit.Resolve(filepath.Join(dir, name)) == unit.Resolve(original); readsOriginal {
		return nil, nil
	}
	// Only the service's own mount namespace may show the folder.
	return os.ReadFile(filepath.Join("/proc", strconv.Itoa(n.process.PID), "root", dir, name))
}

// restart restarts the service, and waits until the node works as well as it did before.
func (s *session) restart(ctx context.Context) error {
	s.say("restarting")
	// A daemon-reload would activate a drop-in that nobody has tried, and no rollback could undo that.
	if err := setup.RunSystemctl(ctx, []string{"restart", "smppbridged"}); err != nil {
		return s.startFailure(err)
	}
	s.node.restarted = true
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
