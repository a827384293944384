package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

const (
	failoverName = "Kannel, HAProxy and a frozen node"
	clusterPage  = "cmd/manual/en/cluster.md" // relative to the repository's root

	// failoverLimit is generous, because the machine may be busy. If HAProxy keeps the connection,
	// Kannel waits for minutes.
	failoverLimit = time.Minute
)

var (
	balancerRecipe = regexp.MustCompile("(?s)```\n(listen smpp\n.*?)```")
	boundMetric    = regexp.MustCompile(`(?m)^smppbridge_smpp_sessions\{.*\} [1-9]`)
)

// A failoverRun sends codes through Kannel and HAProxy to a cluster, each to a different phone.
type failoverRun struct {
	nodes  []*site // They share the simulator of the first.
	kannel *kannelRun
	codes  []message // all that Kannel has got
}

// playKannelFailover freezes Kannel's node, which closes no connection. HAProxy and Kannel have the
// manual's settings. Kannel resubmits to another node what the frozen one has in its socket buffer.
// The thawed node may accept those submits too, so the account has dedupe.
func playKannelFailover(ctx context.Context, s *site) error {
	f := &failoverRun{nodes: []*site{s}}
	err := f.play(ctx)
	for _, n := range f.nodes {
		err = errors.Join(err, n.stopNode(ctx))
	}
	if err != nil {
		return err
	}
	// The ledger is final only after the nodes have stopped.
	return s.checkSentOnce(ctx, f.codes)
}

func (f *failoverRun) play(ctx context.Context) error {
	first := f.nodes[0]
	if err := first.smppctl(ctx, "account", "set", account, "dedupe=10m", "--yes"); err != nil {
		return err
	}
	for _, id := range []string{"n2", "n3"} {
		if err := f.addNode(ctx, id); err != nil {
			return fmt.Errorf("add %s: %w", id, err)
		}
	}
	var port int // of HAProxy
	if err := freePorts(&port); err != nil {
		return err
	}
	balancer, err := f.startHAProxy(ctx, port)
	if err != nil {
		return err
	}
	defer balancer.kill()
	page, err := os.ReadFile(smppPage)
	if err != nil {
		return err
	}
	local := strings.NewReplacer("2775", fmt.Sprint(port), "bank", account)
	k := kannel{tools: first.tools, dir: first.Dir, group: local.Replace(codeBlock(string(page), "Kannel", "ini"))}
	if k.group == "" {
		return fmt.Errorf("%s lacks the smsc group", smppPage)
	}
	return k.run(ctx, first.job(), func(event) {}, func(r *kannelRun, ctx context.Context) error {
		f.kannel = r
		return f.work(ctx)
	})
}

// addNode starts a node, and joins it to the cluster.
func (f *failoverRun) addNode(ctx context.Context, id string) error {
	first := f.nodes[0]
	n := &site{NodeID: id, Simulator: first.Simulator, Balanced: true, Joins: true, daemon: first.daemon}
	f.nodes = append(f.nodes, n)
	if err := n.configure(first.Dir); err != nil {
		return err
	}
	if err := n.startNode(ctx); err != nil {
		return err
	}
	// The node opens its cluster port later than its admin port, so the first attempts can fail.
	var joinErr error
	err := poll(ctx, func() bool {
		joinErr = first.smppctl(ctx, "cluster", "join", id, fmt.Sprint("127.0.0.1:", n.Cluster))
		return joinErr == nil
	})
	if err != nil {
		return joinErr
	}
	return awaitReady(ctx, n.HTTP)
}

// startHAProxy runs the manual's configuration. Only the addresses are replaced.
func (f *failoverRun) startHAProxy(ctx context.Context, port int) (*server, error) {
	page, err := os.ReadFile(clusterPage)
	if err != nil {
		return nil, err
	}
	recipe := balancerRecipe.FindSubmatch(page)
	if recipe == nil {
		return nil, fmt.Errorf("%s lacks the configuration of HAProxy", clusterPage)
	}
	pairs := []string{"bind :2775", fmt.Sprint("bind 127.0.0.1:", port)}
	for i, n := range f.nodes {
		pairs = append(pairs, fmt.Sprintf("10.0.0.%d:2775", i+1), fmt.Sprintf("127.0.0.1:%d port %d", n.SMPP, n.HTTP))
	}
	first := f.nodes[0]
	path := filepath.Join(first.Dir, "haproxy.cfg")
	config := "global\n    maxconn 100\n" + strings.NewReplacer(pairs...).Replace(string(recipe[1]))
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		return nil, err
	}
	log, err := os.Create(filepath.Join(first.Dir, "haproxy.log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd := exec.CommandContext(ctx, first.tools.haproxy, "-db", "-f", path)
	cmd.Stderr = log
	return startServer(ctx, cmd, port)
}

func (f *failoverRun) work(ctx context.Context) error {
	if err := f.kannel.online(ctx); err != nil {
		return fmt.Errorf("bind: %w", err)
	}
	// No API call is in flight at the freeze, because its code could rightly end as UNKNOWN.
	if err := f.sendCodes(ctx); err != nil {
		return fmt.Errorf("before the freeze: %w", err)
	}
	frozen, err := f.kannelsNode(ctx)
	if err != nil {
		return err
	}
	if err := f.sendWhileFrozen(ctx, frozen); err != nil {
		return fmt.Errorf("during the freeze: %w", err)
	}
	// Once the old session has ended, the thawed node has read its socket buffer.
	err = poll(ctx, func() bool {
		bound, err := frozen.hasBind(ctx)
		return err == nil && !bound
	})
	if err != nil {
		return fmt.Errorf("wait for the end of the old session: %w", err)
	}
	if err := awaitReady(ctx, frozen.HTTP); err != nil {
		return fmt.Errorf("wait for the thawed node: %w", err)
	}
	// A duplicate would be sent before these codes.
	if err := f.sendCodes(ctx); err != nil {
		return fmt.Errorf("after the thaw: %w", err)
	}
	return nil
}

// sendCodes gives Kannel some codes, and waits until all have reached the simulator.
func (f *failoverRun) sendCodes(ctx context.Context) error {
	for range 5 {
		code := codeFor(fmt.Sprintf("1390066%04d", len(f.codes)))
		if err := f.kannel.send(ctx, code, "bridge"); err != nil {
			return err
		}
		f.codes = append(f.codes, code)
	}
	var sent map[string][]string
	err := poll(ctx, func() bool {
		sent, _ = f.nodes[0].executed(ctx) // After a failed request the map is empty, so poll tries again.
		return len(sent) >= len(f.codes)
	})
	if err != nil {
		return fmt.Errorf("%d of %d codes reached the simulator: %w", len(sent), len(f.codes), err)
	}
	return nil
}

// kannelsNode returns the node to which HAProxy has connected Kannel.
func (f *failoverRun) kannelsNode(ctx context.Context) (*site, error) {
	for _, n := range f.nodes {
		bound, err := n.hasBind(ctx)
		if err != nil {
			return nil, err
		}
		if bound {
			return n, nil
		}
	}
	return nil, errors.New("no node has Kannel's bind")
}

// sendWhileFrozen freezes a node until further codes have reached the simulator, and prints the gap.
func (f *failoverRun) sendWhileFrozen(ctx context.Context, n *site) error {
	ctx, cancel := context.WithTimeout(ctx, failoverLimit)
	defer cancel()
	if err := n.node.freeze(); err != nil {
		return errors.Join(err, n.node.thaw())
	}
	began := time.Now()
	err := f.sendCodes(ctx)
	if err == nil {
		fmt.Printf("note  %-40s no code was sent for %.1fs\n", failoverName, time.Since(began).Seconds())
	}
	return errors.Join(err, n.node.thaw())
}

// hasBind reports whether the node has a bound session.
func (s *site) hasBind(ctx context.Context) (bool, error) {
	page, err := get(ctx, fmt.Sprintf("http://127.0.0.1:%d/metrics", s.HTTP))
	return boundMetric.MatchString(page), err
}

func (s *site) smppctl(ctx context.Context, args ...string) error {
	return smppctl(ctx, s.daemon, fmt.Sprint("127.0.0.1:", s.HTTP), args...)
}
