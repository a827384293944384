package consoletest

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
)

var (
	bin     = flag.String("bin", "", "folder with smppbridged and smppctl; if empty, the tests are skipped")
	timeout = flag.Duration("wait", 90*time.Second, "timeout of each wait")
)

const anyPort = "127.0.0.1:0"

// A node is a running "smppbridged dev".
type node struct {
	*daemontest.Dev
	t    *testing.T
	home string
	data string
}

// startNode runs a node until the test ends. The flags override the default addresses.
func startNode(t *testing.T, data string, flags ...string) *node {
	args := append([]string{"--data", data, "--api", anyPort, "--callback", anyPort, "--sim", anyPort}, flags...)
	daemontest.AvoidMidnight(t)
	d, err := daemontest.StartDev(t.Context(), filepath.Join(*bin, "smppbridged"), args...)
	must(t, err)
	t.Cleanup(func() {
		if err := d.Stop(); t.Failed() {
			t.Logf("node: %v\n%s", err, d.Log.Tail())
		}
	})
	return &node{d, t, t.TempDir(), data}
}

// startCluster starts the nodes n1, n2 and n3, and waits until all of them are ready.
func startCluster(t *testing.T) (nodes []*node) {
	data, simulator := t.TempDir(), daemontest.FreeAddr(t)
	for _, number := range []string{"1", "2", "3"} {
		addr := daemontest.FreeAddr(t)
		n := startNode(t, data, "--node", number, "--cluster", addr, "--sim", simulator)
		if len(nodes) > 0 {
			await(t, func() error {
				_, err := nodes[0].tryCtl("cluster", "join", "n"+number, addr)
				return err
			})
		}
		must(t, n.Ready())
		nodes = append(nodes, n)
	}
	return nodes
}

// console reads the web console's URL from the node's output. The result has no final slash.
func (n *node) console() string { return "http://" + n.Addr("console") }

// ctl runs smppctl against the node and returns its output.
func (n *node) ctl(args ...string) string {
	n.t.Helper()
	out, err := n.tryCtl(args...)
	must(n.t, err)
	return out
}

func (n *node) tryCtl(args ...string) (string, error) {
	cmd := exec.CommandContext(n.t.Context(), filepath.Join(*bin, "smppctl"), args...)
	cmd.Env = []string{"SMPPCTL_HTTP=" + n.console(), "SMPP_PASSWORD=secret", "HOME=" + n.home}
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("smppctl %q: %w\n%s", args, err, &stderr)
	}
	return string(out), err
}

// await calls the function until it returns nil. The test fails on a timeout.
func await(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(*timeout)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after %v: %v", *timeout, err)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
