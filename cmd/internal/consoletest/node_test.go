package consoletest

import (
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

var (
	bin     = flag.String("bin", "", "folder with smppbridged and smppctl; if empty, the tests are skipped")
	timeout = flag.Duration("wait", 90*time.Second, "timeout of each wait")
)

const anyPort = "127.0.0.1:0"

// A node is a running "smppbridged dev".
type node struct {
	t       *testing.T
	process *os.Process
	output  string // path of the file with stdout and stderr
}

// startNode runs a node until the test ends. The flags override the default addresses.
func startNode(t *testing.T, data string, flags ...string) *node {
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	must(t, err)
	args := []string{"dev", "--data", data, "--api=", "--smpp", anyPort, "--http", anyPort, "--callback", anyPort, "--sim", anyPort}
	cmd := exec.CommandContext(t.Context(), filepath.Join(*bin, "smppbridged"), append(args, flags...)...)
	cmd.Stdout, cmd.Stderr = out, out
	must(t, cmd.Start())
	t.Cleanup(func() {
		if err := cmd.Wait(); t.Failed() {
			text, _ := os.ReadFile(out.Name())
			t.Logf("node: %v\n%s", err, text[max(0, len(text)-600):])
		}
		must(t, out.Close())
	})
	return &node{t: t, process: cmd.Process, output: out.Name()}
}

// startCluster starts the nodes n1, n2 and n3, and waits until all of them are ready.
func startCluster(t *testing.T) (nodes []*node) {
	data, simulator := t.TempDir(), freeAddress(t)
	for _, number := range []string{"1", "2", "3"} {
		addr := freeAddress(t)
		n := startNode(t, data, "--node", number, "--cluster", addr, "--sim", simulator)
		if len(nodes) > 0 {
			await(t, func() error {
				_, err := nodes[0].tryCtl("cluster", "join", "n"+number, addr)
				return err
			})
		}
		n.printed(`(ready)$`)
		nodes = append(nodes, n)
	}
	return nodes
}

// portsTried counts the ports that freeAddress has tried, so that parallel tests get different
// ports.
var portsTried atomic.Int32

// freeAddress returns a local address with an unused port. The port is below the ephemeral
// range, so no outgoing connection can take the port before the node listens.
func freeAddress(t *testing.T) (addr string) {
	await(t, func() error {
		addr = fmt.Sprint("127.0.0.1:", 20000+(16*os.Getpid()+int(portsTried.Add(1)))%10000)
		l, err := net.Listen("tcp", addr)
		if err != nil {
			return err
		}
		return l.Close()
	})
	return addr
}

// printed waits for an output line that begins with pattern, and returns the first submatch.
func (n *node) printed(pattern string) string {
	n.t.Helper()
	var match [][]byte
	await(n.t, func() error {
		text, err := os.ReadFile(n.output)
		must(n.t, err)
		if match = regexp.MustCompile(`(?m)^` + pattern).FindSubmatch(text); match == nil {
			return fmt.Errorf("the node has printed no line that matches %s", pattern)
		}
		return nil
	})
	return string(match[1])
}

// console reads the web console's URL from the node's output. The result has no final slash.
func (n *node) console() string { return n.printed(`(?i)console +(http://[\d.:]+)[/\s]`) }

// ctl runs smppctl against the node and returns its output.
func (n *node) ctl(args ...string) string {
	n.t.Helper()
	out, err := n.tryCtl(args...)
	must(n.t, err)
	return out
}

func (n *node) tryCtl(args ...string) (string, error) {
	cmd := exec.CommandContext(n.t.Context(), filepath.Join(*bin, "smppctl"), args...)
	cmd.Env = []string{"SMPPCTL_HTTP=" + n.console(), "SMPP_PASSWORD=secret", "HOME=" + filepath.Dir(n.output)}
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
