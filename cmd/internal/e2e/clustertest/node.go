//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// All nodes use the same ports, because each has its own network namespace.
const (
	smppPort       = "2775"
	callbackPort   = "9776"
	clusterPort    = "7775"
	adminAddr      = "127.0.0.1:9775"
	callbackSecret = "0123456789abcdef"
	certsDir       = "certs" // directory of the certificates that all test clusters share
)

// A node is a daemon in its own network namespace, with a disk of its own.
type node struct {
	index      int // host number, starting at 0
	id         string
	ip         net.IP
	ns         *namespace
	disk       *disk
	proc       *process
	admin      adminapi.Client
	ctl        string // path of smppctl
	smppAddr   string
	home       string // directory of the configuration and the disk image
	bootstraps bool   // whether the node creates a new cluster when it has no data
}

// programs holds the paths of the binaries under test.
type programs struct{ daemon, ctl string }

// newNode creates a node but does not start it.
func newNode(ctx context.Context, bin programs, dir string, index int, ns *namespace) (*node, error) {
	n := &node{index: index, id: fmt.Sprintf("n%d", index+1), ip: nodeIP(index), ns: ns, ctl: bin.ctl}
	n.smppAddr = net.JoinHostPort(n.ip.String(), smppPort)
	n.home, n.bootstraps = filepath.Join(dir, n.id), index == 0
	if err := os.MkdirAll(n.home, 0o700); err != nil {
		return nil, err
	}
	var err error
	if n.disk, err = newDisk(ctx, filepath.Join(n.home, "disk.img"), filepath.Join(n.home, "disk")); err != nil {
		return nil, err
	}
	log, err := os.OpenFile(filepath.Join(dir, n.id+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	n.proc = &process{name: n.id, log: log, launch: ns.start, args: []string{bin.daemon, "run", "--config", n.configFile()}}
	n.admin = adminapi.Client{Addr: adminAddr, HTTP: &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{
		DialContext: ns.dial, DisableKeepAlives: true,
	}}}
	return n, errors.Join(n.configure(), os.WriteFile(filepath.Join(n.home, "key"), []byte("sim-key\nsim-secret\n"), 0o600),
		os.WriteFile(filepath.Join(n.home, "second"), []byte("second-key\nsecond-secret\n"), 0o600))
}

func (n *node) configFile() string { return filepath.Join(n.home, "node.yaml") }

func (n *node) dataDir() string { return filepath.Join(n.disk.dir, "data") }

func (n *node) clusterAddr() string { return net.JoinHostPort(n.ip.String(), clusterPort) }

// rename changes the id of a stopped node. The name of the log file does not change.
func (n *node) rename(id string) error {
	n.id = id
	return n.configure()
}

// configure writes the node's configuration.
func (n *node) configure() error { return os.WriteFile(n.configFile(), []byte(n.config()), 0o600) }

// config returns the node's configuration. It uses short timeouts to speed up the test.
func (n *node) config() string {
	cluster := filepath.Dir(n.home)
	policy := ""
	if n.bootstraps {
		policy = filepath.Join(cluster, "policy.yaml")
	}
	certs := filepath.Join(filepath.Dir(cluster), certsDir)
	at := func(port string) string { return net.JoinHostPort(n.ip.String(), port) }
	return fmt.Sprintf(`node_id: %s
data_dir: %s
smpp: {listen: "%s", enquire_link: 2s, response_timeout: 2s, write_timeout: 2s, bind_timeout: 5s}
http: {listen: "%s"}
callback: {listen: "%s", secret: "%s"}
cluster: {listen: "%s", cluster_id: ct, bootstrap: %t, tls: {cert_file: "%[9]s.crt", key_file: "%[9]s.key", ca_file: "%[10]s"}}
policy: {file: "%s"}
credentials: {default: {source: file, file: "%[12]s"}, second: {source: file, file: "%[13]s"}}
drain_time: 5s
log: {level: info, format: text}
`, n.id, n.dataDir(), at(smppPort), adminAddr, at(callbackPort), callbackSecret,
		at(clusterPort), n.bootstraps, filepath.Join(certs, n.id), filepath.Join(certs, "ca.crt"), policy, filepath.Join(n.home, "key"), filepath.Join(n.home, "second"))
}

// get sends a GET request to the admin listener and returns the response body.
func (n *node) get(ctx context.Context, path string) ([]byte, error) {
	b, err := n.admin.Exchange(ctx, adminapi.GetHealth.Spec, path, nil) // The operation gives only the method and the timeout.
	if err != nil {
		return nil, fmt.Errorf("%s: GET %s: %w", n.id, path, err)
	}
	return b, nil
}

// clusterStatus returns the node's view of the cluster.
func (n *node) clusterStatus(ctx context.Context) (c adminapi.Cluster, err error) {
	if c, err = adminapi.GetCluster.Call(ctx, n.admin, adminapi.Empty{}, nil); err != nil {
		return c, fmt.Errorf("%s: %w", n.id, err)
	}
	return c, nil
}

// ready returns nil if the node can accept messages.
func (n *node) ready(ctx context.Context) error {
	_, err := n.get(ctx, "/readyz")
	return err
}

// smppctl runs smppctl in the node's namespace.
func (n *node) smppctl(ctx context.Context, args ...string) error {
	cmd := exec.CommandContext(ctx, n.ctl, append(args, "--http", adminAddr)...)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := n.ns.start(cmd); err != nil {
		return err
	}
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("%s: smppctl %v: %w: %s", n.id, args, err, bytes.TrimSpace(out.Bytes()))
	}
	return nil
}

// wipe deletes the data of a stopped node. After its next start, the node waits until it is
// added to a cluster.
func (n *node) wipe() error {
	n.bootstraps = false
	return errors.Join(n.configure(), os.RemoveAll(n.dataDir()))
}

// recover turns a stopped node into a one-node cluster.
func (n *node) recover(ctx context.Context, flags ...string) error {
	args := append([]string{"recover", "--config", n.configFile(), "--yes"}, flags...)
	out, err := exec.CommandContext(ctx, n.proc.args[0], args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: recover: %w: %s", n.id, err, bytes.TrimSpace(out))
	}
	return nil
}

// close kills the node and unmounts its disk.
func (n *node) close(ctx context.Context) {
	n.proc.close()
	_ = n.disk.unmount(ctx) // best effort: the kernel unmounts the disk after the test anyway
}
