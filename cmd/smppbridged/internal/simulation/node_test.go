package simulation

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/aliyun"
	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/kinds"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/tencent"
	"smppbridge/cluster"
	"smppbridge/cmd/smppbridged/internal/drain"
	"smppbridge/cmd/smppbridged/internal/service"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// These are the ports of a node. They exist only in the simulated network.
const (
	clusterPort = iota + 1
	smppPort
	apiPort
	callbackPort
	dialPort
)

const callbackSecret = "0123456789abcdef0123456789abcdef"

// A machine keeps a node's files and clock across restarts.
type machine struct {
	number int
	dir    string
	skew   atomic.Int64 // how far its clock is ahead, in ns
}

func (m *machine) id() string           { return fmt.Sprint("n", m.number) }
func (m *machine) addr(port int) string { return fmt.Sprintf("127.0.1.%d:%d", m.number, port) }
func (m *machine) now() time.Time       { return time.Now().Add(time.Duration(m.skew.Load())) }

// A node is one run of the daemon. It is wired like package main, without the journal, the spool
// and the admin API.
type node struct {
	*machine
	sim     *simulation
	process *process
	store   *store.Store
	cluster *cluster.Node
	drainer *drain.Drainer

	// These fields may be read once serving is true.
	bridge  *bridge.Bridge
	server  *smpp.Server
	serving atomic.Bool

	thaw         atomic.Pointer[chan struct{}] // set while the node is frozen, and closed afterwards
	frozenAtCall atomic.Bool                   // the node freezes before its calls, instead of after its commits

	ended   atomic.Bool // the node was killed or told to stop
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// startNode starts the daemon on a machine. The first three machines found the cluster.
func (s *simulation) startNode(m *machine) *node {
	n := &node{machine: m, sim: s, process: s.net.newProcess(m.id(), m.addr(dialPort))}
	log := s.logger(m.id())
	check(os.MkdirAll(m.dir, 0o700))
	n.store = must(store.Open(filepath.Join(m.dir, "state.db"), store.Options{NoSync: true, MmapSize: 1 << 26, Log: log}))
	var client atomic.Pointer[aliyun.Client]
	cfg := cluster.Config{
		NodeID: m.id(), Dir: filepath.Join(m.dir, "raft"), Listener: n.process.listen(m.addr(clusterPort)), Dial: n.dialPeer,
		SegmentBytes: 1 << 20, MinFreeBytes: 1, Log: log, Now: m.now, Fatal: n.fatal,
		APITime: func(ctx context.Context) (time.Time, error) { return client.Load().Time(ctx) },
	}
	if s.has(shortLog) { // A node that was down then catches up by a snapshot.
		cfg.SegmentBytes, cfg.MaxLogAge = 64<<10, 2*sec
	}
	if cfg.Bootstrap = m.number <= 3; cfg.Bootstrap {
		for number := 1; number <= 3; number++ {
			peer := machine{number: number}
			cfg.Peers = append(cfg.Peers, cluster.Peer{ID: peer.id(), Addr: peer.addr(clusterPort)})
		}
	}
	n.cluster = must(cluster.Start(cfg, n.store))
	n.drainer = drain.New(drain.Config{Cluster: n.cluster, Store: n.store, Ready: n.ready, Log: log})
	client.Store(must(aliyun.New(aliyun.Config{
		UniqueOutIDs: true, Log: log, Dial: n.process.dialContext, Dated: n.cluster.NoteAPIDate, Corrected: n.cluster.CorrectedTime})))

	ctx, cancel := context.WithCancel(context.Background())
	n.cancel = cancel
	n.running.Go(func() { n.run(ctx, client.Load()) })
	return n
}

func (n *node) dialPeer(addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return n.process.dial(ctx, addr, n.sim.latency)
}

func (n *node) fatal(err error) {
	if !n.ended.Load() {
		n.sim.t.Errorf("%s has stopped at %v: %v", n.id(), n.sim.now(), err)
	}
}

func (n *node) run(ctx context.Context, client *aliyun.Client) {
	if !retry(ctx, n.isMember) {
		return
	}
	log, table := n.sim.logger(n.id()), n.kinds(client)
	n.bridge = must(bridge.New(bridge.Config{
		NodeID: n.id(), Cluster: freezingCluster{n.cluster, n}, Store: n.store, Sender: freezingSender{table, n},
		QuerierOf: table.QuerierOf, AskEarly: true,
		StatusOf: func(err string) smpp.Status { return smpp.Status(client.Outcomes().StatusOfErr(err)) },
		OnPolicy: func(p *configs.Policy) error { return table.SetRoutes(p.Routes) },
		HandOver: n.cluster.Transfer, DialWebhook: n.process.dialContext, Retention: retention, Log: log, Now: n.cluster.Now,
	}))
	n.running.Go(func() {
		if err := n.bridge.Run(ctx); err != nil {
			n.fatal(err)
		}
	})
	if !retry(ctx, n.bridge.Announce) {
		return
	}
	pushes := aliyun.PushHandler(n.bridge, callbackSecret, log, nil)
	defer serveHTTP(n.process, n.addr(callbackPort), table.Callbacks(n.bridge, callbackSecret, pushes))()
	clockCheck, cancel := context.WithTimeout(ctx, 5*sec)
	defer cancel()
	n.cluster.AwaitClock(clockCheck)

	guard := bridge.NewHTTPGuard(n.bridge, configs.API{})
	api := bridge.NewHTTPHandler(n.bridge, httpapi.Config{Authenticate: guard.Authenticate, Ready: n.ready})
	defer serveHTTP(n.process, n.addr(apiPort), api)()
	n.server = smpp.NewServer(smpp.Config{SystemID: n.id(), Congestion: n.bridge.Congestion, Log: log}, n.bridge)
	n.drainer.Attach(drain.Clients{SMPP: n.server, Ports: new(service.Listeners)})
	port := n.process.listen(n.addr(smppPort))
	n.serving.Store(true)
	_ = n.server.Serve(ctx, port) // It fails when a kill closes the port.
}

func (n *node) isMember(ctx context.Context) error {
	if err := cmp.Or(n.cluster.Ready(), n.cluster.Sync(ctx)); err != nil {
		return err
	}
	if n.store.Policy().Version == 0 {
		return os.ErrNotExist
	}
	return nil
}

func (n *node) kinds(client *aliyun.Client) *kinds.Table {
	setRoutes := func(list []configs.Route) error {
		var routes []aliyun.Route
		for _, r := range list {
			keys := must(aliyun.Static(r.Credentials, providerSecret, ""))
			routes = append(routes, aliyun.Route{
				Name: r.Name, Endpoint: r.Endpoint, Plain: r.Plain, Credentials: keys, Workers: r.Workers, Timeout: r.Timeout.Std()})
		}
		return client.SetRoutes(routes)
	}
	keys := map[string]*tencent.KeyFile{tencentRoute: must(tencent.OpenKeyFile(n.sim.tencentKeyFile()))}
	other := tencent.New(tencent.Config{Keys: keys, Log: n.sim.logger(n.id()), Dial: n.process.dialContext, Corrected: n.cluster.CorrectedTime})
	return kinds.NewTable(
		kinds.Kind{Name: configs.KindDysmsapi, Client: client, HasCredentials: func(string) bool { return true }, SetRoutes: setRoutes},
		kinds.Kind{Name: configs.KindTencent, Client: other, HasCredentials: other.HasCredentials, SetRoutes: other.SetRoutes, Callback: other.Callback},
	)
}

// A freezingCluster and a freezingSender are the places at which a node can freeze.
type (
	freezingCluster struct {
		*cluster.Node
		node *node
	}
	freezingSender struct {
		*kinds.Table
		node *node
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

func (n *node) awaitThaw() (waited bool) {
	thaw := n.thaw.Load()
	if thaw != nil {
		<-*thaw
	}
	return thaw != nil
}

// ready is the node's answer to /readyz.
func (n *node) ready() error {
	if !n.serving.Load() || n.ended.Load() {
		return cluster.ErrShutdown
	}
	return cmp.Or(n.drainer.Err(), n.cluster.Ready(), n.bridge.Ready())
}

// kill ends the node like kill -9. Go cannot stop its goroutines, so the node loses its sockets,
// and the machine keeps a copy of the files from that instant. All that the node had only in
// memory, and all that it writes while it shuts down, is lost. Only the simulation's main
// goroutine may call kill.
func (n *node) kill() {
	synctest.Wait() // No write is half done.
	old := n.dir
	n.dir += "+"
	check(os.CopyFS(n.dir, os.DirFS(old)))
	n.ended.Store(true)
	n.process.kill() // It wakes goroutines, whose writes would tear the copy.
	n.sim.dying.Go(func() {
		n.shutDown(0)
		check(os.RemoveAll(old))
	})
}

// stepDownWithin is how long a stopping leader goes on while it looks for a successor.
const stepDownWithin = 3 * sec

// stop ends the node like SIGTERM.
func (n *node) stop() {
	n.ended.Store(true)
	if n.cluster.IsLeader() {
		ctx, cancel := context.WithTimeout(context.Background(), stepDownWithin)
		defer cancel()
		_ = n.cluster.StepDown(ctx) // Otherwise the others elect a leader.
	}
	if n.serving.Load() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*sec)
		defer cancel()
		_ = n.server.Drain(ctx) // Otherwise the sessions are closed.
	}
	n.shutDown(3 * sec)
	n.process.kill()
}

func (n *node) shutDown(patience time.Duration) {
	n.drainer.Close()
	n.cancel()
	n.running.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_ = n.cluster.Shutdown(ctx) // Pending proposals may stay unanswered.
	check(n.store.Close())
}

func serveHTTP(p *process, addr string, h http.Handler) (stop func()) {
	server, port := &http.Server{Handler: h}, p.listen(addr)
	go server.Serve(port) // It ends with stop or with the process.
	return func() { server.Close() }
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
