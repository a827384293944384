//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// defaultTimeout is the usual timeout when the test waits for the cluster. It is long, because
// one disk sync can take half a second on a busy machine.
const defaultTimeout = 90 * time.Second

// joinTimeout is the timeout for a new node to catch up.
const joinTimeout = 3 * time.Minute

// These addresses exist only inside the test's network namespaces.
func nodeIP(index int) net.IP { return net.IPv4(10, 77, 0, byte(index+1)) }

func esmeIP() net.IP { return net.IPv4(10, 77, 0, 100) }
func apiIP() net.IP  { return net.IPv4(10, 77, 0, 200) }

// A lab is the environment that all test clusters share. It consists of the network, the
// simulated SMS API and the nodes' namespaces.
type lab struct {
	dir    string
	bin    programs
	fabric *fabric
	spaces []*namespace
	api    *api
	probe  probe
	probed chan error
}

// newLab creates the namespaces and starts the simulated SMS API. The lab's goroutines run
// until ctx ends.
func newLab(ctx context.Context, o options, dir string) (*lab, error) {
	if err := errors.Join(os.RemoveAll(filepath.Join(dir, certsDir)), checkPower(ctx, dir)); err != nil {
		return nil, fmt.Errorf("prepare %s: %w", dir, err)
	}
	l := &lab{dir: dir, bin: o.programs, fabric: newFabric(ctx), probed: make(chan error, 1)}
	outside, err := newTUN(esmeIP(), apiIP())
	if err != nil {
		return nil, err
	}
	l.fabric.attach(ctx, outside, esmeIP(), apiIP())
	var ids []string
	for i := range o.nodes + 1 { // one extra namespace for a node that joins later
		ids = append(ids, fmt.Sprintf("n%d", i+1))
		ns, err := newNamespace(nodeIP(i))
		if err != nil {
			return nil, err
		}
		l.fabric.attach(ctx, ns.tun, nodeIP(i))
		l.spaces = append(l.spaces, ns)
	}
	if err := l.certify(ctx, ids...); err != nil {
		return nil, err
	}
	l.api, err = newAPI(ctx, o)
	if err != nil {
		return nil, err
	}
	go func() { l.probed <- l.probe.run(ctx, dir) }() // the goroutine ends when ctx ends
	return l, nil
}

// certify creates a certificate for each node id. Each certificate lists the IP addresses of
// all namespaces, so that a node can move to another address.
func (l *lab) certify(ctx context.Context, ids ...string) error {
	var hosts []string
	for i := range l.spaces {
		hosts = append(hosts, nodeIP(i).String())
	}
	args := []string{"cluster", "certs", "--renew", "--dir", filepath.Join(l.dir, certsDir)}
	for _, id := range ids {
		args = append(args, id+"="+strings.Join(hosts, ","))
	}
	if out, err := exec.CommandContext(ctx, l.bin.ctl, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("smppctl cluster certs: %w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}

// wait waits for the lab's goroutines. First cancel the context that was passed to newLab.
func (l *lab) wait() {
	<-l.probed
	l.api.wait()
	l.fabric.wait.Wait()
}

// A cluster is the set of nodes under test.
type cluster struct {
	lab   *lab
	bin   programs // binaries for new nodes
	dir   string
	nodes []*node
}

// newCluster starts a cluster of the given size on empty disks.
func (l *lab) newCluster(ctx context.Context, bin programs, name string, size int) (*cluster, error) {
	c := &cluster{lab: l, bin: bin, dir: filepath.Join(l.dir, name)}
	if err := os.MkdirAll(c.dir, 0o700); err != nil {
		return nil, err
	}
	policy, err := os.ReadFile(filepath.Join(l.dir, "policy.yaml"))
	if err == nil {
		err = os.WriteFile(filepath.Join(c.dir, "policy.yaml"), policy, 0o600)
	}
	for i := 0; i < size && err == nil; i++ {
		_, err = c.add(ctx, i)
	}
	if err != nil {
		c.close(ctx)
		return nil, err
	}
	return c, nil
}

// add starts a node and makes it a member.
func (c *cluster) add(ctx context.Context, index int) (*node, error) {
	n, err := newNode(ctx, c.bin, c.dir, index, c.lab.spaces[index])
	if err != nil {
		return nil, err
	}
	if err := n.proc.start(); err != nil {
		return nil, err
	}
	c.nodes = append(c.nodes, n)
	c.lab.api.pushTo(c.nodes)
	if index > 0 {
		if err := c.join(ctx, n); err != nil {
			return nil, err
		}
	}
	return n, c.awaitReady(ctx, n)
}

// join adds n to the cluster as a voter. It retries while n is starting.
func (c *cluster) join(ctx context.Context, n *node) error { return c.joinAt(ctx, c.nodes[0], n) }

// joinAt is like join but sends the request to the given member.
func (c *cluster) joinAt(ctx context.Context, member, n *node) error {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	return until(ctx, func() error {
		return member.smppctl(ctx, "cluster", "join", n.id, n.clusterAddr())
	})
}

// until calls f repeatedly, and returns when f succeeds or ctx ends.
func until(ctx context.Context, f func() error) error {
	for {
		err := f()
		if err == nil {
			return nil
		}
		if pauseErr := pause(ctx, 50*time.Millisecond); pauseErr != nil {
			return fmt.Errorf("%w: %w", pauseErr, err)
		}
	}
}

// awaitReady waits until the given nodes can accept messages.
func (c *cluster) awaitReady(ctx context.Context, nodes ...*node) error {
	ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	for _, n := range nodes {
		if err := until(ctx, func() error { return n.ready(ctx) }); err != nil {
			return fmt.Errorf("timed out after %v waiting for a node to become ready: %w", defaultTimeout, err)
		}
	}
	return nil
}

// dump saves each node's goroutine stacks and cluster status in the directory of the log files.
func (c *cluster) dump(ctx context.Context) {
	for _, n := range c.nodes {
		if b, err := n.get(ctx, "/debug/pprof/goroutine?debug=2"); err == nil {
			_ = os.WriteFile(filepath.Join(c.dir, n.id+".goroutines"), b, 0o600) // best effort
		}
		if b, err := n.get(ctx, adminapi.GetCluster.Path(nil)); err == nil {
			_ = os.WriteFile(filepath.Join(c.dir, n.id+".cluster"), b, 0o600)
		}
	}
}

// errNoLeader means that the nodes did not agree on a leader in time.
var errNoLeader = errors.New("the nodes do not agree on a leader")

// leader waits until the nodes agree on a leader, and returns that leader. The nodes in the
// "except" list are ignored.
func (c *cluster) leader(ctx context.Context, except ...*node) (*node, error) {
	ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	for {
		if n := c.agreed(ctx, except); n != nil {
			return n, nil
		}
		if pause(ctx, 20*time.Millisecond) != nil {
			return nil, errNoLeader
		}
	}
}

func (c *cluster) agreed(ctx context.Context, except []*node) *node {
	if len(c.nodes) == 1 {
		return c.nodes[0]
	}
	names := map[string]bool{}
	for _, n := range without(c.nodes, except...) {
		s, err := n.clusterStatus(ctx)
		if err != nil {
			return nil
		}
		names[s.Leader] = true
	}
	if len(names) != 1 {
		return nil
	}
	for _, n := range without(c.nodes, except...) {
		if names[n.id] {
			return n
		}
	}
	return nil
}

// without returns a copy of the list that omits the given nodes.
func without(all []*node, some ...*node) []*node {
	var list []*node
	for _, n := range all {
		found := false
		for _, s := range some {
			found = found || s == n
		}
		if !found {
			list = append(list, n)
		}
	}
	return list
}

// close kills all nodes and removes their disks.
func (c *cluster) close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), defaultTimeout)
	defer cancel()
	c.lab.api.pushTo(nil)
	var all sync.WaitGroup
	for _, n := range c.nodes {
		all.Go(func() {
			n.close(ctx)
			_ = os.Remove(n.disk.image)
		})
	}
	all.Wait()
}
