package simulation

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/cluster/testdata/memnet"
	"smppbridge/store"
)

// A simulation is one run of a world.
type simulation struct {
	*world
	t         *testing.T
	dir       string
	log       *slog.Logger
	net       *memnet.Network
	outside   *memnet.Process // the clients and the providers
	transport *http.Transport
	providers *providers
	traffic   *traffic
	storm     atomic.Bool    // faults are being injected
	calmSince moment         // the end of the traffic
	actors    sync.WaitGroup // the goroutines that outlive a blackout
	dying     sync.WaitGroup // the remains of killed nodes

	mu    sync.Mutex // guards the fields below, and all records of the history
	nodes [3]*daemon
	history
	faultsInStreams int
	powerLosses     int
	exports         exportCounts
}

// A coverage tells what a run has tested.
type coverage struct {
	Reach              reach
	APICuts, Handovers int // the cuts from the API, and those after which another node has sent
	FaultsInStreams    int // the faults that struck a leader while it postponed its commits
	Exports            exportCounts
}

func simulate(t *testing.T, w *world, dir string) coverage {
	time.Sleep(time.Until(w.start.Add(-otherProgramLead))) // A bubble begins in the year 2000.
	s := &simulation{world: w, t: t, dir: dir, net: memnet.New()}
	s.byToken, s.bySource, s.reports = map[recipient]*message{}, map[recipient]*message{}, map[reportKey]*push{}
	s.outside = s.newProcess("outside", "127.0.0.1")
	s.transport = &http.Transport{DialContext: s.outside.Dial, MaxIdleConnsPerHost: 16}
	defer s.openLog()()
	ctx, cancel := context.WithCancel(context.Background())
	s.providers, s.traffic = s.startProviders(ctx), newTraffic(s)
	s.providers.sendEarlierSMS()
	time.Sleep(time.Until(w.start))
	s.found()

	d := newDice(w.seed, "faults")
	if s.has(blackout) {
		var recovered func()
		s.withClients(func() {
			s.traffic.runDuring(func() { s.firstStorm(d) })
			recovered = s.beginBlackout(d)
		})
		time.Sleep(pick(d, 3*sec, 10*time.Minute, day, 2*day))
		s.startAll()
		recovered()
	}
	s.withClients(func() {
		s.traffic.runDuring(func() {
			if !s.has(blackout) {
				s.firstStorm(d)
			}
			s.runCalm()
			s.runStorm(d)
			if s.has(slowRoutes) {
				s.traffic.flood(d)
			}
			s.runCalm()
		})
		if s.has(apiCut) {
			s.cutLeaderFromAPI(d)
		}
		if s.has(longOutage) {
			s.runLongOutage(d)
		}
		s.calmSince = s.now()
		s.settle(!s.has(longCalm))
		s.locked(s.checkTextsErased)
		s.checkMetrics()
	})
	if !s.settled(false) { // Idle nodes cost more than a restart.
		recovered := s.noteFault(blackout, s.nodeIDs(), "all nodes rest until the missing reports and parts are overdue")
		s.rest(partsTimeout)
		recovered()
		s.withClients(func() { s.settle(false) })
	}
	s.locked(s.checkTextsErased)
	s.checkExports()
	s.checkNothingStays()

	cancel()
	s.actors.Wait()
	s.outside.Kill()
	s.dying.Wait()
	time.Sleep(time.Minute) // Timeouts end. The bubble then fails if a goroutine is left.
	s.providers.readLedgers()
	j := newJudge(s)
	j.run()
	t.Log(s.summary())
	return coverage{
		Reach:           j.measureReach(),
		APICuts:         len(j.apiCuts()),
		Handovers:       count(j.apiCuts(), j.successorSends),
		FaultsInStreams: s.faultsInStreams,
		Exports:         s.exports,
	}
}

// found starts the cluster, which takes its first policy from the nodes' options.
func (s *simulation) found() {
	for i := range s.nodes {
		s.setNode(i, s.startNode(s.newMachine(i+1)))
	}
	s.locked(func() { s.versions = []*version{{span{0, never}, s.first}} })
	s.awaitRecovery()
	if a := &s.first.accounts[0]; a.webhook {
		must(bridge.NewAccountKey(context.Background(), s.nodes[0].Bridge, a.name))
	}
}

func (s *simulation) newMachine(number int) *machine {
	return &machine{number: number, dir: filepath.Join(s.dir, fmt.Sprint("n", number))}
}

// withClients runs the actors that poll while f runs.
func (s *simulation) withClients(f func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { s.providers.runTencent(ctx) })
	running.Go(func() { s.traffic.runClients(ctx) })
	running.Go(func() { s.watchLeaders(ctx) })
	f()
	cancel()
	running.Wait()
}

// watchLeaders records the terms of the leaders, as an operator's monitoring sees them.
func (s *simulation) watchLeaders(ctx context.Context) {
	const interval = 100 * ms
	current := map[*daemon]*term{}
	for ok := true; ok; ok = sleep(ctx, interval) {
		for _, n := range s.members() {
			if n.ended.Load() || !n.Cluster.IsLeader() {
				delete(current, n)
				continue
			}
			s.locked(func() {
				if current[n] == nil {
					current[n] = &term{at(s.now()), n.id()}
					s.terms = append(s.terms, current[n])
				}
				current[n].to = s.now() + interval
			})
		}
	}
}

// firstStorm lets the nodes collect some work, and then runs a storm.
func (s *simulation) firstStorm(d *dice) {
	time.Sleep(3 * sec)
	s.runStorm(d)
}

// runStorm runs the faults and the operator together. All have ended when it returns.
func (s *simulation) runStorm(d *dice) {
	ctx, cancel := context.WithTimeout(context.Background(), stormLength)
	defer cancel()
	s.storm.Store(true)
	s.providers.setFaults(true)
	operator, outage := d.fork("operator"), d.fork("outage")
	var running sync.WaitGroup
	running.Go(func() { s.operate(ctx, operator) })
	running.Go(func() {
		if s.has(outages) && outage.percent(80) {
			time.Sleep(outage.duration(0, stormLength/2))
			route, how := pick(outage, mainRoute, mainRoute, mainRoute, tencentRoute), pick(outage, refusedConnections, answerLost, answerBlocked)
			if route == mainRoute && s.has(internalErrors) && outage.percent(50) {
				how = answerInternal
			}
			s.providers.fail(route, how, pick(outage, outage.duration(sec, 4*sec), 8*sec))
		}
	})
	s.disturbNodes(ctx, d)
	running.Wait()
	s.providers.setFaults(false)
	s.storm.Store(false)
	s.resumeAll()
}

// runCalm lets time pass without a fault. Whatever the storm has delayed must move now.
func (s *simulation) runCalm() {
	time.Sleep(calmLength)
	s.locked(s.checkTextsErased)
}

// runLongOutage lets the main route fail all calls while the only traffic is a few codes. Their first
// calls open the circuit, and only the later codes could be its probes. Mostly, the leader changes meanwhile.
func (s *simulation) runLongOutage(d *dice) {
	length := d.duration(10*sec, 24*sec)
	end := s.now() + length
	how := answerLost
	if s.has(internalErrors) {
		how = answerInternal
	}
	s.actors.Go(func() { s.providers.fail(mainRoute, how, length) })
	var changing sync.WaitGroup
	defer changing.Wait()
	if change := d.fork("change of leader"); change.percent(80) {
		changing.Go(func() { s.changeLeaderInOutage(change) })
	}
	for i := 0; s.now() < end; i++ {
		if time.Sleep(100 * ms); i > 2*circuitFailures {
			time.Sleep(d.duration(sec, 3*sec))
		}
		s.submitPlain(d, otp, 1)
	}
}

// changeLeaderInOutage ends the leader's term while codes wait behind its open circuit. Further codes
// follow, because a spare route may have taken the first ones.
func (s *simulation) changeLeaderInOutage(d *dice) {
	time.Sleep(2 * callTimeout)
	s.submitPlain(d, otp, 2*circuitFailures)
	time.Sleep(sec)
	nodes := s.members()
	pick(d, s.restartNode, s.killNode, s.transfer)(d, slices.Index(nodes[:], s.leader()))
	s.submitPlain(d, otp, 2*circuitFailures)
}

func (s *simulation) submitPlain(d *dice, c class, n int) {
	for range n {
		m := s.traffic.plain(s.traffic.anyAccount(d), c, s.traffic.newPhone(goodSuffix))
		s.traffic.begin(d, func(d *dice) { s.traffic.clients[m.account].submit(d, m) })
	}
}

// settleWithin covers the query for a lost report after 2 minutes, and the next after 10.
const settleWithin = 12 * time.Minute

// settle waits until the nodes have no work left.
func (s *simulation) settle(exceptTimeouts bool) {
	if !await(settleWithin, sec, func() bool { return s.settled(exceptTimeouts) }) {
		s.t.Errorf("%v after the last fault, work is left: %+v", settleWithin, s.leader().Store.Figures())
	}
}

// settled reports whether every message is final and every receipt is delivered. The exception
// is for messages that only wait for a report or a missing part.
func (s *simulation) settled(exceptTimeouts bool) bool {
	f := s.leader().Store.Figures()
	open := f.Messages
	open[store.StateFinal] = 0
	if exceptTimeouts && s.now() > s.calmSince+10*sec {
		open[store.StateSent], open[store.StatePart], open[store.StateJoined] = 0, 0, 0
	}
	return slices.Max(open[:]) == 0 && f.Outbox+f.Incoming == 0 && s.traffic.idle() && !s.replyMayCome()
}

// replyMayCome reports whether the provider may still repeat the push of a reply.
func (s *simulation) replyMayCome() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.replies, func(r *reply) bool { return r.taken == 0 && s.now() < r.offered+retention })
}

// rest lets time pass with all nodes stopped, which costs no processor time.
func (s *simulation) rest(d time.Duration) {
	s.stopAll()
	time.Sleep(d)
	s.startAll()
}

// checkTextsErased checks the part of promise 7 that only the state can show.
func (s *simulation) checkTextsErased() {
	for _, m := range s.messages {
		base := 16
		if s.first.accounts[m.account].idFormat == "dec10" {
			base = 10
		}
		for _, id := range m.ids() {
			stored, status, err := s.nodes[0].Store.Lookup(store.Number(must(strconv.ParseUint(id, base, 64))))
			if err != nil || status.State != store.StateFinal {
				continue
			}
			if m.kept && stored.Text != m.text(m.token) {
				s.t.Errorf("the state has lost the text of this kept %s", s.story(m))
			}
			if s.first.accounts[m.account].keep {
				continue
			}
			if stored.Text+stored.Params != "" {
				s.t.Errorf("the state still has the text of this final %s", s.story(m))
				return
			}
			m.erased = true
		}
	}
}

// checkNothingStays lets the retention pass. The nodes must then purge all messages, and agree.
func (s *simulation) checkNothingStays() {
	s.rest(2 * retention)
	var left []string
	clean := func() bool {
		left = nil
		index, hash := s.leader().Store.Marked()
		for _, n := range s.members() {
			f := n.Store.Figures()
			if i, h := n.Store.Marked(); i != index || h != hash {
				left = append(left, fmt.Sprintf("%s has the hash %x at %d, and the leader %x at %d", n.id(), h, i, hash, index))
			}
			if slices.Max(f.Messages[:])+slices.Max(f.Due[:]) > 0 || f.Outbox+f.Incoming+f.OpenAttempts+f.Binds > 0 {
				left = append(left, fmt.Sprintf("%s has %+v", n.id(), f))
			}
		}
		return len(left) == 0
	}
	if !await(time.Minute, sec, clean) {
		s.t.Errorf("after the retention: %q", left)
	}
	s.stopAll()
}

// await polls a condition, and returns false if the time is over first.
func await(limit, every time.Duration, done func() bool) bool {
	for until := time.Now().Add(limit); !done(); time.Sleep(every) {
		if time.Now().After(until) {
			return false
		}
	}
	return true
}

func (s *simulation) now() moment  { return time.Since(s.start) }
func (s *simulation) stormy() bool { return s.storm.Load() }

func (s *simulation) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *simulation) setNode(i int, n *daemon) { s.locked(func() { s.nodes[i] = n }) }

func (s *simulation) members() (nodes [3]*daemon) {
	s.locked(func() { nodes = s.nodes })
	return nodes
}

func (s *simulation) nodeIDs() (ids []string) {
	for _, n := range s.members() {
		ids = append(ids, n.id())
	}
	return ids
}

// leader returns the leader, or the first node if there is none.
func (s *simulation) leader() *daemon {
	nodes := s.members()
	i := slices.IndexFunc(nodes[:], func(n *daemon) bool { return !n.ended.Load() && n.Cluster.IsLeader() })
	return nodes[max(i, 0)]
}

// anyNode returns a node for a client. It prefers a ready one, as a load balancer does.
func (s *simulation) anyNode(d *dice) *daemon {
	nodes, first := s.members(), d.number(0, 2)
	for i := range nodes {
		if n := nodes[(first+i)%len(nodes)]; n.ready() == nil {
			return n
		}
	}
	return nodes[first]
}

// fetch makes an HTTP request. The status is 0 if there is no whole answer.
func (s *simulation) fetch(r *http.Request) (status int, body []byte) {
	resp, err := s.transport.RoundTrip(r)
	if err != nil {
		return 0, nil
	}
	defer resp.Body.Close()
	if body, err = io.ReadAll(resp.Body); err != nil {
		return 0, nil
	}
	return resp.StatusCode, body
}

func (s *simulation) logger(node string) *slog.Logger { return s.log.With("at", node) }

func (s *simulation) openLog() (closeLog func()) {
	out, closeLog := io.Writer(privacyCheck{s.t}), func() {}
	if *logFile != "" {
		file := must(os.Create(*logFile))
		out, closeLog = io.MultiWriter(out, file), func() { file.Close() }
	}
	sinceStart := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Duration(a.Key, s.now().Round(ms))
		}
		return a
	}
	s.log = slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: slog.LevelDebug, ReplaceAttr: sinceStart}))
	return closeLog
}

// private matches the simulation's phones, texts and keys.
var private = regexp.MustCompile(phonePrefix + `\d{6}|您的|` + providerSecret)

// checkMetrics checks promise 7 for the labels of the metrics.
func (s *simulation) checkMetrics() {
	for _, n := range s.members() {
		for _, family := range must(n.Registry.Gather()) {
			for _, metric := range family.Metric {
				for _, label := range metric.Label {
					if private.MatchString(label.GetValue()) {
						s.t.Errorf("private data in the metric %s: %v", family.GetName(), label)
					}
				}
			}
		}
	}
}

// A privacyCheck reads the lines of the log for promise 7.
type privacyCheck struct{ t *testing.T }

func (c privacyCheck) Write(line []byte) (int, error) {
	if private.Match(line) {
		c.t.Errorf("private data in the log: %s", line)
	}
	return len(line), nil
}
