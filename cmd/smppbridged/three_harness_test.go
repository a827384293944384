package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/daemontest"
	"smppbridge/cmd/smppbridged/internal/node"
)

// A testCluster holds three nodes that share one simulated Alibaba Cloud API.
type testCluster struct {
	t     *testing.T
	sim   *aliyunsim.Server
	nodes []*system // n1, n2, n3
}

// prepareThree configures three nodes without starting them. The first node will bootstrap the
// cluster. Cluster and admin addresses stay the same across restarts.
func prepareThree(t *testing.T, change ...func(*node.Options)) *testCluster {
	t.Helper()
	sim, addr := newSimulator(t)
	return prepareThreeAt(t, sim, addr, change...)
}

// prepareThreeAt is like prepareThree, but uses an existing simulator.
func prepareThreeAt(t *testing.T, sim *aliyunsim.Server, addr string, change ...func(*node.Options)) *testCluster {
	t.Helper()
	daemontest.SkipIfShort(t, "TestThreeNodes", "TestAllStopAndStart", "TestLimitsHoldOnAllNodes")
	f := &testCluster{t: t, sim: sim}
	for i := range 3 {
		s := newSystem(t, sim, addr, change...)
		s.opts.NodeID = fmt.Sprintf("n%d", i+1)
		s.opts.Cluster.Listen, s.opts.HTTP.Listen = freeAddr(t), freeAddr(t)
		// The node advertises a host name, but listens on an IP address.
		s.opts.Cluster.Advertise = strings.Replace(s.opts.Cluster.Listen, "127.0.0.1", "localhost", 1)
		s.opts.Cluster.Bootstrap = i == 0
		if current.Load() == nil {
			s.opts.RaftTimeout = 2 * time.Second // In real time, the tests that run in parallel can stall a node.
		}
		s.endWithTest()
		f.nodes = append(f.nodes, s)
	}
	return f
}

// startThree starts a three-node cluster.
func startThree(t *testing.T, change ...func(*node.Options)) *testCluster {
	t.Helper()
	f := prepareThree(t, change...)
	f.start()
	return f
}

// start starts the first node, and then adds the other two to its cluster.
func (f *testCluster) start() {
	f.t.Helper()
	f.nodes[0].start()
	for _, s := range f.nodes[1:] {
		started := s.startLater()
		f.nodes[0].join(s)
		f.awaitStart(s, started)
	}
}

// startWithProcess is like start, but n1 runs as a separate process. The result makes n1 the leader,
// and kills it.
func (f *testCluster) startWithProcess() (killLeader func()) {
	t, dir, first, s := f.t, f.t.TempDir(), f.nodes[0], f.nodes[1]
	daemon := &crashRig{binary: buildDaemon(t), config: filepath.Join(dir, "node.yaml")}
	write(t, filepath.Join(dir, "policy.yaml"), string(first.opts.Policy))
	write(t, filepath.Join(dir, "key"), "sim-key\n"+simSecret+"\n")
	write(t, daemon.config, fmt.Sprintf(hookNodeConfig, dir, freeAddr(t), first.opts.HTTP.Listen, first.opts.Cluster.Listen, freeAddr(t)))
	process := daemon.startNode(t)
	admin := adminapi.Client{Addr: first.opts.HTTP.Listen}
	s.eventually("n1 is ready", func() bool {
		_, err := adminapi.GetReady.Call(t.Context(), admin, adminapi.Empty{}, nil)
		return err == nil
	})
	for _, n := range f.nodes[1:] {
		started := n.startLater()
		first.join(n)
		f.awaitStart(n, started)
	}
	return func() {
		s.moveLeadershipTo("n1")
		want(t, "kill error", process.Process.Kill(), nil)
		_ = process.Wait()
	}
}

// moveLeadershipTo prepares a fault of the leader in real time, where any node may have been elected.
func (s *system) moveLeadershipTo(id string) {
	s.t.Helper()
	s.eventually(id+" is the leader", func() bool {
		if s.Cluster.LeaderID() != id {
			s.ask(http.MethodPost, "/v1/cluster/transfer", fmt.Sprintf(`{"node":%q}`, id))
		}
		return s.Cluster.LeaderID() == id
	})
}

// A result holds the return values of the function start.
type result struct {
	node *node.Node
	err  error
}

// startLater starts a node in a goroutine, because startup can block until other nodes are
// running.
func (s *system) startLater() <-chan result {
	started := make(chan result, 1)
	go func() { // This goroutine exits when startup finishes or the test ends.
		n, err := node.Start(s.t.Context(), s.opts)
		started <- result{n, err}
	}()
	return started
}

// awaitStart waits until a node has finished starting.
func (f *testCluster) awaitStart(s *system, started <-chan result) {
	f.t.Helper()
	r := mustReceive(f.t, started, "start of "+s.opts.NodeID)
	if r.err != nil {
		f.t.Fatalf("%s: %v", s.opts.NodeID, r.err)
	}
	s.runInBackground(r.node)
}

// ask sends a request to the admin listener. Unlike s.admin, it also works while the node is
// starting.
func (s *system) ask(method, path, body string) (int, string) {
	s.t.Helper()
	return request(s.t, method, "http://"+s.opts.HTTP.Listen+path, body)
}

// join adds a node to the cluster that s belongs to. It waits until the new node is a Raft
// voter.
func (s *system) join(other *system) {
	s.t.Helper()
	body := fmt.Sprintf(`{"node":%q,"addr":%q}`, other.opts.NodeID, other.opts.Cluster.Advertise)
	last := ""
	// The new node's port might not be open yet, so retry the request.
	s.eventually("a successful join request for "+other.opts.NodeID, func() bool {
		code, answer := s.ask(http.MethodPost, "/v1/cluster/join", body)
		last = answer
		return code == http.StatusOK
	})
	s.eventually("voter status of "+other.opts.NodeID+": "+last, func() bool {
		for _, m := range s.clusterDoc().Members {
			if m.ID == other.opts.NodeID {
				return m.Voter
			}
		}
		return false
	})
}

// clusterDoc returns the node's response to /v1/cluster.
func (s *system) clusterDoc() (d adminapi.Cluster) {
	s.t.Helper()
	code, body := s.ask(http.MethodGet, "/v1/cluster", "")
	if code != http.StatusOK {
		s.t.Fatalf("GET /v1/cluster = %d %s, want 200", code, body)
	}
	if err := json.Unmarshal([]byte(body), &d); err != nil {
		s.t.Fatal(err)
	}
	return d
}

// awaitLeader waits until there is a leader, and returns it.
func (f *testCluster) awaitLeader() (leader *system) {
	f.t.Helper()
	f.nodes[0].eventually("a leader", func() bool {
		i := slices.IndexFunc(f.nodes, func(s *system) bool { return s.Cluster.IsLeader() })
		if i >= 0 {
			leader = f.nodes[i]
		}
		return i >= 0
	})
	return leader
}

// leader waits until the cluster has a leader. It returns the leader and one follower.
func (f *testCluster) leader() (leader, other *system) {
	f.t.Helper()
	leader = f.awaitLeader()
	for _, s := range f.nodes {
		if s != leader {
			other = s
		}
	}
	return leader, other
}

// withoutBatching turns off batching for the message class "notice". Each such message gets a
// separate API call.
func withoutBatching(o *node.Options) {
	o.Policy = bytes.Replace(o.Policy, []byte("  notice: {"), []byte("  notice: {batch: 1, "), 1)
}
