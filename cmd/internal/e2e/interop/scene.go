package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/alexedwards/argon2id"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/tencentsim"
)

// sceneLimit is the timeout for one scene. The longest scene needs up to two minutes.
const sceneLimit = 5 * time.Minute

// A scene tests a real client with default timers. Scenes mostly wait, so they run concurrently
// with each other and with the other clients.
type scene struct {
	name, promise string
	tencent       bool // the provider is Tencent Cloud instead of Alibaba Cloud
	balanced      bool // the node expects the PROXY headers of a load balancer
	play          func(context.Context, *site) error
}

func scenes() []scene {
	return []scene{
		{name: "Kannel with a backlog and a restart", promise: "each text is sent once", play: playKannelBacklog},
		{name: failoverName, promise: "codes flow again, and each is sent once", play: playKannelFailover, balanced: true},
		{name: "Kannel and replies from Alibaba Cloud", promise: "the application gets one", play: playKannelReply},
		{name: "Kannel and replies from Tencent Cloud", promise: "the application gets one", play: playKannelReply, tencent: true},
		{name: "npm smpp that ignores replies", promise: "a receipt overtakes them", play: playIgnoredReplies},
	}
}

// runningScenes holds the scenes that run in the background.
type runningScenes struct {
	cancel  context.CancelFunc
	running sync.WaitGroup
	results []*sceneResult // complete when running is done
}

type sceneResult struct {
	scene
	took time.Duration
	err  error
}

// startScenes starts the scenes that the flag --only selects.
func startScenes(ctx context.Context, o options, t tools, dir string) *runningScenes {
	ctx, cancel := context.WithTimeout(ctx, sceneLimit)
	all := &runningScenes{cancel: cancel}
	for _, sc := range scenes() {
		if !strings.Contains(sc.name, o.only) {
			continue
		}
		result := &sceneResult{scene: sc}
		all.results = append(all.results, result)
		all.running.Go(func() {
			began := time.Now()
			s := &site{NodeID: "n1", Tencent: sc.tencent, Balanced: sc.balanced, tools: t, daemon: o.daemon}
			result.err = sc.run(ctx, s, dir)
			result.took = time.Since(began)
		})
	}
	return all
}

// wait waits for all scenes, and reports their results.
func (all *runningScenes) wait(r *report) {
	all.running.Wait()
	for _, result := range all.results {
		r.check(result.name, fmt.Sprintf("%s (%.1fs)", result.promise, result.took.Seconds()), result.err)
	}
}

// stop ends the scenes that still run.
func (all *runningScenes) stop() {
	all.cancel()
	all.running.Wait()
}

// run plays the scene while the site's simulator and node are running.
func (sc scene) run(ctx context.Context, s *site, dir string) error {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer ln.Close()
	s.Simulator = ln.Addr().String()
	if err := s.configure(dir); err != nil {
		return err
	}
	stopSimulator, err := s.startSimulator(ctx, ln)
	if err != nil {
		return err
	}
	err = s.startNode(ctx)
	if err == nil {
		err = sc.play(ctx, s)
	}
	return errors.Join(err, s.stopNode(ctx), stopSimulator())
}

// A site is the node and the simulator of one scene. The simulator runs inside this process, so
// it outlasts a restart of the node. The exported fields fill in the node's files.
type site struct {
	NodeID                                       string
	Dir, Simulator, PasswordHash, CallbackSecret string
	SMPP, HTTP, Callback, Cluster                int // ports
	Tencent, Balanced                            bool
	Joins                                        bool // the node waits to be joined to another site's node

	tools  tools
	daemon string  // path of the binary
	node   *server // nil while the node is down

	// reply lets the simulator push an SMS from a phone.
	reply func(phone, text string) error
}

// configure writes the node's files into a new directory below dir.
func (s *site) configure(dir string) (err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	if s.Dir, err = os.MkdirTemp(dir, "scene-"); err != nil {
		return err
	}
	// On a busy machine, checking a strong hash can outlast the timeout of a bind.
	cheap := &argon2id.Params{Memory: 8, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32}
	if s.PasswordHash, err = argon2id.CreateHash(password, cheap); err != nil {
		return err
	}
	if err := freePorts(&s.SMPP, &s.HTTP, &s.Callback, &s.Cluster); err != nil {
		return err
	}
	s.CallbackSecret = "interop-callback-secret"
	for _, name := range []string{"scene_node.yaml", "scene_policy.yaml", "scene_tencent.key"} {
		if _, err := render(name, s.Dir, s); err != nil {
			return err
		}
	}
	return nil
}

// startSimulator serves the provider's API on ln until stop is called.
func (s *site) startSimulator(ctx context.Context, ln net.Listener) (stop func() error, err error) {
	newSimulator := s.newAliyun
	if s.Tencent {
		newSimulator = s.newTencent
	}
	serve, err := newSimulator()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan error)
	go func() { ended <- serve(ctx, ln) }()
	return func() error {
		cancel()
		return <-ended
	}, nil
}

// A simulator serves a provider's API until the context ends.
type simulator func(context.Context, net.Listener) error

// newAliyun also sets s.reply. Alibaba Cloud's replies have a number, but no signature.
func (s *site) newAliyun() (simulator, error) {
	cfg := aliyunsim.DevConfig()
	cfg.ReportURL = s.callbackURL("smsreport")
	cfg.IncomingURL = s.callbackURL("smsup")
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		return nil, err
	}
	s.reply = func(phone, text string) error {
		_, err := sim.Receive(aliyunsim.SmsUp{Phone: phone, Content: text})
		return err
	}
	return func(ctx context.Context, ln net.Listener) error { return sim.Run(ctx, ln) }, nil
}

// newTencent also sets s.reply. Tencent Cloud's replies have a signature, but no number.
func (s *site) newTencent() (simulator, error) {
	cfg := tencentsim.DevConfig()
	cfg.CallbackURL = s.callbackURL("tencent")
	sim := tencentsim.New(cfg)
	s.reply = func(phone, text string) error {
		return sim.Receive(tencentsim.Reply{Phone: "+86" + phone, Text: text, SignName: "速通银行"})
	}
	return sim.Run, nil
}

func (s *site) callbackURL(kind string) string {
	return fmt.Sprintf("http://127.0.0.1:%d/callback/%s/%s", s.Callback, s.CallbackSecret, kind)
}

// startNode starts the node. Unless the node waits to be joined, it is ready afterwards.
func (s *site) startNode(ctx context.Context) error {
	log, err := os.OpenFile(filepath.Join(s.Dir, "run.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	start := startNode
	if s.Joins {
		start = launchNode
	}
	s.node, err = start(ctx, s.daemon, filepath.Join(s.Dir, "scene_node.yaml"), log, s.HTTP)
	return err
}

// stopNode stops the node if it runs, and checks its exit status. The status means nothing after
// the end of ctx, which kills the node.
func (s *site) stopNode(ctx context.Context) error {
	if s.node == nil {
		return nil
	}
	err := s.node.stop()
	s.node = nil
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("stop the node: %w", err)
	}
	return nil
}

// job returns the instructions for a transceiver.
func (s *site) job(list ...message) job {
	return job{
		Host: "127.0.0.1", Port: s.SMPP, SystemID: account, Password: password, Source: source,
		Binds: []string{"transceiver"}, Version: "34", Messages: list,
	}
}

// executed is like [daemon.executed], for the site's simulator.
func (s *site) executed(ctx context.Context) (map[string][]string, error) {
	return readLedger(ctx, "http://"+s.Simulator+"/sim/ledger")
}

// checkSentOnce checks that each phone got its own text exactly once.
func (s *site) checkSentOnce(ctx context.Context, texts []message) error {
	sent, err := s.executed(ctx)
	if err != nil {
		return err
	}
	var lost, wrong []string
	for _, m := range texts {
		switch got := sent[m.To]; {
		case len(got) == 0:
			lost = append(lost, m.Name)
		case !slices.Equal(got, []string{cmp.Or(m.sms, m.Text)}):
			wrong = append(wrong, m.Name)
		}
	}
	if len(lost)+len(wrong) > 0 {
		return fmt.Errorf("of %d texts, %v are lost, and %v are duplicated or changed", len(texts), lost, wrong)
	}
	return nil
}
