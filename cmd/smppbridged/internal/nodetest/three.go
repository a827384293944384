package nodetest

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppbridged/internal/node"
)

// A Three holds three nodes that share one simulated Alibaba Cloud API.
type Three struct {
	T     *testing.T
	Sim   *aliyunsim.Server
	Nodes []*System // n1, n2, n3
}

// PrepareThree configures three nodes without starting them. The first node will bootstrap the
// cluster. Cluster and admin addresses stay the same across restarts.
func PrepareThree(t *testing.T, change ...func(*node.Options)) *Three {
	t.Helper()
	sim, addr := NewSimulator(t)
	return PrepareThreeAt(t, sim, addr, change...)
}

// PrepareThreeAt is like PrepareThree, but uses an existing simulator.
func PrepareThreeAt(t *testing.T, sim *aliyunsim.Server, addr string, change ...func(*node.Options)) *Three {
	t.Helper()
	daemontest.SkipIfShort(t, "TestThreeNodes", "TestAllStopAndStart", "TestLimitsHoldOnAllNodes")
	f := &Three{T: t, Sim: sim}
	for i := range 3 {
		s := NewSystem(t, sim, addr, change...)
		s.Opts.NodeID = fmt.Sprintf("n%d", i+1)
		s.Opts.Cluster.Listen, s.Opts.HTTP.Listen = FreeAddr(t), FreeAddr(t)
		// The node advertises a host name, but listens on an IP address.
		s.Opts.Cluster.Advertise = strings.Replace(s.Opts.Cluster.Listen, "127.0.0.1", "localhost", 1)
		s.Opts.Cluster.Bootstrap = i == 0
		if CurrentBubble.Load() == nil {
			s.Opts.RaftTimeout = 2 * time.Second // In real time, the tests that run in parallel can stall a node.
		}
		s.EndWithTest()
		f.Nodes = append(f.Nodes, s)
	}
	return f
}

// StartThree starts a three-node cluster.
func StartThree(t *testing.T, change ...func(*node.Options)) *Three {
	t.Helper()
	f := PrepareThree(t, change...)
	f.Start()
	return f
}

// Start starts the first node, and then adds the other two to its cluster.
func (f *Three) Start() {
	f.T.Helper()
	f.Nodes[0].Start()
	for _, s := range f.Nodes[1:] {
		started := s.StartLater()
		f.Nodes[0].Join(s)
		f.AwaitStart(s, started)
	}
}

// MoveLeadershipTo prepares a fault of the leader in real time, where any node may have been elected.
func (s *System) MoveLeadershipTo(id string) {
	s.T.Helper()
	s.Eventually(id+" is the leader", func() bool {
		if s.Cluster.LeaderID() != id {
			s.Ask(http.MethodPost, "/v1/cluster/transfer", fmt.Sprintf(`{"node":%q}`, id))
		}
		return s.Cluster.LeaderID() == id
	})
}

// A result holds the return values of node.Start.
type result struct {
	node *node.Node
	Err  error
}

// StartLater starts a node in a goroutine, because startup can block until other nodes are
// running.
func (s *System) StartLater() <-chan result {
	started := make(chan result, 1)
	go func() { // This goroutine exits when startup finishes or the test ends.
		n, err := node.Start(s.T.Context(), s.Opts)
		started <- result{n, err}
	}()
	return started
}

// AwaitStart waits until a node has finished starting.
func (f *Three) AwaitStart(s *System, started <-chan result) {
	f.T.Helper()
	r := MustReceive(f.T, started, "start of "+s.Opts.NodeID)
	if r.Err != nil {
		f.T.Fatalf("%s: %v", s.Opts.NodeID, r.Err)
	}
	s.runInBackground(r.node)
}

// Join adds a node to the cluster that s belongs to. It waits until the new node is a Raft
// voter.
func (s *System) Join(other *System) {
	s.T.Helper()
	body := fmt.Sprintf(`{"node":%q,"addr":%q}`, other.Opts.NodeID, other.Opts.Cluster.Advertise)
	last := ""
	// The new node's port might not be open yet, so retry the request.
	s.Eventually("a successful join request for "+other.Opts.NodeID, func() bool {
		code, answer := s.Ask(http.MethodPost, "/v1/cluster/join", body)
		last = answer
		return code == http.StatusOK
	})
	s.Eventually("voter status of "+other.Opts.NodeID+": "+last, func() bool {
		for _, m := range s.ClusterDoc().Members {
			if m.ID == other.Opts.NodeID {
				return m.Voter
			}
		}
		return false
	})
}

// AwaitLeader waits until there is a leader, and returns it.
func (f *Three) AwaitLeader() (leader *System) {
	f.T.Helper()
	f.Nodes[0].Eventually("a leader", func() bool {
		i := slices.IndexFunc(f.Nodes, func(s *System) bool { return s.Cluster.IsLeader() })
		if i >= 0 {
			leader = f.Nodes[i]
		}
		return i >= 0
	})
	return leader
}

// Leader waits until the cluster has a leader. It returns the leader and one follower.
func (f *Three) Leader() (leader, other *System) {
	f.T.Helper()
	leader = f.AwaitLeader()
	for _, s := range f.Nodes {
		if s != leader {
			other = s
		}
	}
	return leader, other
}

// WithoutBatching turns off batching for the message class "notice". Each such message gets a
// separate API call.
func WithoutBatching(o *node.Options) {
	o.Policy = bytes.Replace(o.Policy, []byte("  notice: {"), []byte("  notice: {batch: 1, "), 1)
}

// StartAll starts the stopped nodes concurrently, and waits until all have started.
func StartAll(t *testing.T, nodes []*System) {
	var started []<-chan result
	for _, s := range nodes {
		started = append(started, s.StartLater())
	}
	for i, s := range nodes {
		(&Three{T: t}).AwaitStart(s, started[i])
	}
}

// StopAll stops the nodes concurrently.
func StopAll(nodes []*System) {
	var stopped sync.WaitGroup
	for _, s := range nodes {
		s.HangUp()
		stopped.Go(s.Stop)
	}
	stopped.Wait()
}

// HandOver transfers leadership to another node.
func (f *Three) HandOver() {
	f.T.Helper()
	f.HandOverTo(f.Nodes[(slices.Index(f.Nodes, f.AwaitLeader())+1)%len(f.Nodes)])
}

// HandOverTo makes the given node the leader.
func (f *Three) HandOverTo(other *System) {
	f.T.Helper()
	if f.AwaitLeader() == other {
		return
	}
	other.MustRequest(http.MethodPost, "/v1/cluster/transfer", fmt.Sprintf(`{"node":%q}`, other.Opts.NodeID), http.StatusOK, nil)
	other.Eventually("the chosen node is the leader", other.Cluster.IsLeader)
}

// HangUp calls [System.HangUp] for each node.
func (f *Three) HangUp() {
	for _, s := range f.Nodes {
		s.HangUp()
	}
}
