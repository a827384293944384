package simulation

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"sync/atomic"
	"testing/synctest"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/kinds"
	"smppbridge/bridge/provider/tencent"
	"smppbridge/cluster"
	"smppbridge/cluster/testdata/memnet"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/store"
)

// These are the ports of a node. They exist only in the simulated network.
const (
	clusterPort = iota + 1001
	smppPort
	apiPort
	callbackPort
	adminPort
)

// outsideLatency is the latency of all connections except those between nodes.
const outsideLatency = time.Millisecond

const callbackSecret = "0123456789abcdef0123456789abcdef"

// A machine keeps a node's files and clock across restarts.
type machine struct {
	number int
	dir    string
	skew   atomic.Int64 // how far its clock is ahead, in ns
}

func (m *machine) id() string           { return fmt.Sprint("n", m.number) }
func (m *machine) ip() string           { return fmt.Sprint("127.0.1.", m.number) }
func (m *machine) addr(port int) string { return fmt.Sprint(m.ip(), ":", port) }
func (m *machine) now() time.Time       { return time.Now().Add(time.Duration(m.skew.Load())) }

// nodeAt returns the id of the node whose connection comes from addr.
func nodeAt(addr string) string {
	m := machine{number: int(netip.MustParseAddrPort(addr).Addr().As4()[3])}
	return m.id()
}

// A daemon is one run of a node on a machine.
type daemon struct {
	*machine
	*node.Node // Its Bridge may be used once it is ready.
	sim        *simulation
	process    *memnet.Process

	thaw         atomic.Pointer[chan struct{}] // set while the node is frozen, and closed afterwards
	frozenAtCall atomic.Bool                   // the node freezes before its calls, instead of after its commits

	ended  atomic.Bool // the node was killed or told to stop
	cancel context.CancelFunc
	exited chan struct{}
}

// startNode starts a node on a machine. It returns while the node still waits for its cluster.
func (s *simulation) startNode(m *machine) *daemon {
	ctx, cancel := context.WithCancel(context.Background())
	n := &daemon{machine: m, sim: s, process: s.newProcess(m.id(), m.ip()), cancel: cancel, exited: make(chan struct{})}
	opts, opened := n.options(), make(chan *node.Node)
	opts.Host.Opened = func(starting *node.Node) { opened <- starting }
	go n.run(ctx, opts)
	n.Node = <-opened
	return n
}

func (s *simulation) newProcess(machine, ip string) *memnet.Process {
	p := s.net.NewProcess(machine, ip)
	p.Latency = func(to netip.AddrPort) time.Duration {
		if to.Port() == clusterPort {
			return s.latency
		}
		return outsideLatency
	}
	return p
}

// options keeps the defaults of the daemon, except for its addresses, keys and retention.
func (n *daemon) options() node.Options {
	cfg := configs.DefaultNode()
	cfg.NodeID, cfg.DataDir, cfg.Retention = n.id(), n.dir, configs.Duration(retention)
	cfg.Cluster.Listen, cfg.Cluster.Advertise = n.addr(clusterPort), n.addr(clusterPort)
	cfg.SMPP.Listen, cfg.API.Listen = n.addr(smppPort), n.addr(apiPort)
	cfg.Callback.Listen, cfg.HTTP.Listen = n.addr(callbackPort), n.addr(adminPort)
	return node.Options{
		Node:           cfg,
		NoLogin:        true,
		CallbackSecret: callbackSecret,
		Credentials: map[string]aliyun.Credentials{
			mainRoute:   must(aliyun.Static(mainRoute, providerSecret, "")),
			secondRoute: must(aliyun.Static(secondRoute, providerSecret, "")),
		},
		TencentKeys: map[string]*tencent.KeyFile{tencentRoute: must(tencent.OpenKeyFile(n.sim.tencentKeyFile()))},
		Policy:      []byte(n.sim.policy(&n.sim.first)),
		Log:         n.sim.logger(n.id()),
		Now:         n.now,
		Host: node.Host{
			Listen:  n.process.Listen,
			Dial:    n.process.Dial,
			Store:   func(o *store.Options) { o.NoSync, o.MmapSize = true, 1<<26 },
			Cluster: n.adjustCluster,
			Bridge:  n.allowFreezes,
		},
	}
}

// adjustCluster keeps the Raft log small, and lets the first three machines found the cluster.
func (n *daemon) adjustCluster(cfg *cluster.Config) {
	cfg.SegmentBytes, cfg.MinFreeBytes = 1<<20, 1
	if n.sim.has(shortLog) { // A node that was down then catches up by a snapshot.
		cfg.SegmentBytes, cfg.MaxLogAge = 64<<10, 2*sec
	}
	if n.sim.has(slowDisks) {
		cfg.SyncDelay = slowSync
	}
	if cfg.Bootstrap = n.number <= 3; cfg.Bootstrap {
		for number := 1; number <= 3; number++ {
			peer := machine{number: number}
			cfg.Peers = append(cfg.Peers, cluster.Peer{ID: peer.id(), Addr: peer.addr(clusterPort)})
		}
	}
}

func (n *daemon) run(ctx context.Context, opts node.Options) {
	defer close(n.exited)
	started, err := node.Start(ctx, opts)
	if err == nil {
		err = started.Wait(ctx)
	}
	if !n.ended.Load() {
		panic(fmt.Sprintf("%s has stopped at %v: %v", n.id(), n.sim.now(), err))
	}
}

func (n *daemon) allowFreezes(cfg *bridge.Config) {
	cfg.Cluster = freezingCluster{cfg.Cluster.(*cluster.Node), n}
	cfg.Sender = freezingSender{cfg.Sender.(*kinds.Table), n}
}

// A freezingCluster and a freezingSender are the places at which a node can freeze.
type (
	freezingCluster struct {
		*cluster.Node
		node *daemon
	}
	freezingSender struct {
		*kinds.Table
		node *daemon
	}
)

func (c freezingCluster) Propose(ctx context.Context, cmd store.Command) (store.Result, error) {
	result, err := c.Node.Propose(ctx, cmd)
	if !c.node.frozenAtCall.Load() {
		c.node.awaitThaw()
	}
	return result, err
}

// Send ignores an end of the leadership, because a node that thaws has not heard of it yet.
func (s freezingSender) Send(ctx context.Context, c provider.Call) provider.Answer {
	if s.node.awaitThaw() {
		ctx = context.WithoutCancel(ctx)
	}
	return s.Table.Send(ctx, c)
}

func (n *daemon) awaitThaw() (waited bool) {
	thaw := n.thaw.Load()
	if thaw != nil {
		<-*thaw
	}
	return thaw != nil
}

// ready is the node's answer to /readyz.
func (n *daemon) ready() error {
	if n.ended.Load() {
		return cluster.ErrShutdown
	}
	return n.Ready()
}

// kill ends the node like kill -9. Go cannot stop its goroutines, so the node loses its sockets,
// and the machine keeps a copy of the files from that instant. All that the node had only in
// memory, and all that it writes while it shuts down, is lost. Only the simulation's main
// goroutine may call kill.
func (n *daemon) kill() {
	synctest.Wait() // No write is half done.
	old := n.dir
	n.dir += "+"
	check(os.CopyFS(n.dir, os.DirFS(old)))
	n.ended.Store(true)
	n.process.Kill() // It wakes goroutines, whose writes would tear the copy.
	n.sim.dying.Go(func() {
		n.stop()
		check(os.RemoveAll(old))
	})
}

// stop ends the node like SIGTERM.
func (n *daemon) stop() {
	n.ended.Store(true)
	n.cancel()
	<-n.exited
	n.process.Kill()
}

func serveHTTP(p *memnet.Process, addr string, h http.Handler) {
	go http.Serve(must(p.Listen("tcp", addr)), h)
}

// retry repeats an attempt until it succeeds. It returns false if ctx ends first.
func retry(ctx context.Context, try func(context.Context) error) bool {
	for ctx.Err() == nil {
		attempt, cancel := context.WithTimeout(ctx, 5*sec)
		err := try(attempt)
		cancel()
		if err == nil {
			return true
		}
		sleep(ctx, 100*ms)
	}
	return false
}

// sleep returns false if ctx ends before the time has passed.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// check ends the seed's process after an error that no injected fault explains.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
