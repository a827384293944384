package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/memnet"
)

// disturbNodes injects one fault of the nodes after the other, so a majority always survives.
func (s *simulation) disturbNodes(ctx context.Context, d *dice) {
	faults := map[feature]func(*dice, int){
		kills: s.killNode, restarts: s.restartNode, freezes: s.freezeNode, cuts: s.cutLinks, transfers: s.transfer,
		clockSteps: s.stepClock, drains: s.drainNode, newMember: s.replaceMember,
	}
	kinds := []feature{kills, kills, kills, cuts, cuts, freezes, freezes, restarts, transfers, clockSteps, drains, newMember}
	kinds = slices.DeleteFunc(kinds, func(f feature) bool { return !s.has(f) })
	for len(kinds) > 0 && sleep(ctx, d.duration(200*ms, pick(d, sec, 3*sec))) {
		kind, victim := pick(d, kinds...), d.number(0, 2)
		if nodes := s.members(); d.percent(50) {
			victim = slices.Index(nodes[:], s.leader())
		}
		// The fault strikes while these messages are between their steps.
		if s.has(slowDisks) {
			s.traffic.begin(d, s.traffic.sendList)
			time.Sleep(d.duration(600*ms, sec))
		} else {
			s.traffic.burst(d)
		}
		time.Sleep(d.duration(0, pick(d, 4*s.latency, 4*s.latency, 8*s.latency+100*ms)))
		if s.members()[victim].Cluster.StreamGap() > 0 {
			s.locked(func() { s.faultsInStreams++ })
		}
		faults[kind](d, victim)
	}
	<-ctx.Done()
}

// noteFault records the beginning of a fault of the nodes. The returned function awaits their recovery.
func (s *simulation) noteFault(kind feature, victims []string, format string, args ...any) (end func()) {
	over := s.record(&fault{kind: kind, victims: victims, what: fmt.Sprintf(format, args...)})
	return func() {
		s.awaitRecovery()
		over()
	}
}

// record adds a fault that begins now to the history, and returns a function that records its end.
func (s *simulation) record(f *fault) (end func()) {
	f.span = span{s.now(), never}
	s.log.Warn("FAULT " + f.what)
	s.locked(func() { s.faults = append(s.faults, f) })
	return func() { s.locked(func() { f.to = s.now() }) }
}

// awaitRecovery waits until all nodes have been ready for half a second, under one leader.
func (s *simulation) awaitRecovery() {
	var since moment
	var leader *daemon
	var why error
	recovered := func() bool {
		for _, n := range s.members() {
			ctx, cancel := context.WithTimeout(context.Background(), 250*ms)
			err := n.ready()
			if err == nil {
				err = n.Cluster.Sync(ctx)
			}
			cancel()
			if err != nil || leader != s.leader() {
				since, leader, why = s.now(), s.leader(), err
			}
		}
		return s.now()-since >= 500*ms
	}
	if !await(time.Minute, 100*ms, recovered) {
		for _, n := range s.members() {
			why = errors.Join(why, fmt.Errorf("%s: leader: %q, obstacle: %v", n.id(), n.Cluster.LeaderID(), n.ready()))
		}
		panic(fmt.Sprintf("at %v, the cluster has not recovered for a minute: %v", s.now(), why))
	}
}

func (s *simulation) killNode(d *dice, i int) {
	n := s.nodes[i]
	defer s.noteFault(kills, []string{n.id()}, "%s is killed", n.id())()
	losesPower := d.percent(30)
	if losesPower { // Its peers see no connection end.
		s.net.Cut(s.linksOf(i)...)
	}
	n.kill()
	if losesPower {
		s.loseUnsyncedNotes(n)
	}
	time.Sleep(d.duration(0, 4*sec))
	s.net.Heal()
	s.setNode(i, s.startNode(n.machine))
}

func (s *simulation) restartNode(d *dice, i int) {
	n := s.nodes[i]
	defer s.noteFault(restarts, []string{n.id()}, "%s restarts", n.id())()
	n.stop()
	time.Sleep(d.duration(0, 2*sec))
	s.setNode(i, s.startNode(n.machine))
}

// freezeNode suspends a node between a commit and what follows it. The others then lose the node.
func (s *simulation) freezeNode(d *dice, i int) {
	n, thaw := s.nodes[i], make(chan struct{})
	defer s.noteFault(freezes, []string{n.id()}, "%s is frozen", n.id())()
	n.thaw.Store(&thaw)
	n.frozenAtCall.Store(d.percent(80) && n.Cluster.IsLeader())
	time.Sleep(8*s.latency + 100*ms)
	s.net.Cut(s.linksOf(i)...)
	time.Sleep(pick(d, d.duration(sec, 5*sec), 5*sec, 14*sec))
	n.thaw.Store(nil)
	close(thaw)
	s.net.Heal()
}

// linksOf returns the two links from a node, and then the two links to it.
func (s *simulation) linksOf(i int) []memnet.Link {
	a, b, c := s.nodes[i].id(), s.nodes[(i+1)%3].id(), s.nodes[(i+2)%3].id()
	return []memnet.Link{{From: a, To: b}, {From: a, To: c}, {From: b, To: a}, {From: c, To: a}}
}

func (s *simulation) cutLinks(d *dice, i int) {
	all := s.linksOf(i)
	links := pick(d, all, all, all[:2], all[2:], all[:1], all[2:3], all[1:3])
	victims := []string{s.nodes[i].id()}
	if len(links) == 1 { // Either end can be the one that loses its leader.
		victims = []string{links[0].From, links[0].To}
	}
	defer s.noteFault(cuts, victims, "the links %v are cut", links)()
	s.net.Cut(links...)
	time.Sleep(pick(d, d.duration(300*ms, 2*sec), d.duration(300*ms, 2*sec), d.duration(4*sec, 7*sec), d.duration(8*sec, 10*sec)))
	s.net.Heal()
}

func (s *simulation) transfer(_ *dice, i int) {
	defer s.noteFault(transfers, nil, "the leadership is transferred")()
	_ = s.nodes[i].Cluster.Transfer(context.Background(), "") // It may fail, like any command of an operator.
}

func (s *simulation) stepClock(d *dice, i int) {
	n, step := s.nodes[i], pick(d, 5*sec, 10*time.Minute, 2*day)*time.Duration(pick(d, -1, 1))
	defer s.noteFault(clockSteps, []string{n.id()}, "the clock of %s is off by %v", n.id(), step)()
	n.skew.Store(int64(step))
	time.Sleep(d.duration(sec, 5*sec))
	n.skew.Store(0)
	// The others know the wrong time until their next poll. Another step before that would leave
	// them no majority of right clocks.
	time.Sleep(cluster.DefaultPulseInterval)
}

func (s *simulation) drainNode(d *dice, i int) {
	n := s.nodes[i]
	defer s.noteFault(drains, []string{n.id()}, "%s is drained", n.id())()
	if n.Drainer.Start(context.Background(), d.duration(0, sec), false) != nil {
		return
	}
	if !await(time.Minute, 100*ms, func() bool { return n.Drainer.Status().Empty }) {
		s.t.Errorf("at %v, the drain has not ended: %+v", s.now(), n.Drainer.Status())
	}
	check(n.Drainer.Undo())
}

// replaceMember follows the manual's steps for a dead node.
func (s *simulation) replaceMember(_ *dice, i int) {
	old, survivor := s.nodes[i], s.nodes[(i+1)%3]
	number := 1 + max(s.nodes[0].number, s.nodes[1].number, s.nodes[2].number)
	next := s.newMachine(number)
	defer s.noteFault(newMember, []string{old.id(), next.id()}, "%s dies, and %s replaces it", old.id(), next.id())()
	old.kill()
	n := s.startNode(next)
	s.setNode(i, n)
	insist(func(ctx context.Context) error { return survivor.Cluster.Join(ctx, n.id(), n.addr(clusterPort)) })
	insist(func(ctx context.Context) error { return survivor.Cluster.Remove(ctx, old.id()) })
	// Until the new member votes, the cluster survives no further fault.
	allVote := func() bool {
		return count(survivor.Cluster.Members(), func(m cluster.Member) bool { return m.Voter }) == len(s.nodes)
	}
	if !await(time.Minute, 100*ms, allVote) {
		s.t.Errorf("at %v, %s has not become a voter: %+v", s.now(), n.id(), survivor.Cluster.Members())
	}
}

// cutLeaderFromAPI loses all of the leader's requests to the providers, as a firewall of its machine
// would. For the messages, that is an outage of all routes until another node leads.
func (s *simulation) cutLeaderFromAPI(d *dice) {
	s.transfer(d, 0) // A leader that has sent through Tencent Cloud would stay.
	n := s.leader()
	defer s.noteFault(apiCut, nil, "%s is cut off from the providers", n.id())()
	s.locked(func() { s.providers.cutOff = n.id() })
	defer s.locked(func() { s.providers.cutOff = "" })

	routes := []string{mainRoute, secondRoute, tencentRoute}
	endOutage := s.record(&fault{kind: outages, victims: routes, outage: answerLost, onlyFor: n.id(), what: "no route answers " + n.id()})
	for end := s.now() + 2*handoverWithin; n.Cluster.IsLeader() && s.now() < end; {
		s.submitPlain(d, pick(d, otp, notice), 1)
		await(500*ms, ms, func() bool { return !n.Cluster.IsLeader() })
	}
	endOutage()
	if !n.Cluster.IsLeader() { // The successor must send while the cut lasts.
		s.submitPlain(d, otp, circuitFailures)
		time.Sleep(2 * patience)
	}
}

// beginBlackout ends all nodes while they have work.
func (s *simulation) beginBlackout(d *dice) (recovered func()) {
	s.traffic.burst(d)
	time.Sleep(d.duration(0, 200*ms))
	recovered = s.noteFault(blackout, s.nodeIDs(), "all nodes are down")
	if d.percent(30) {
		s.stopAll()
		return recovered
	}
	for _, n := range s.nodes {
		n.kill()
		s.loseUnsyncedNotes(n)
	}
	return recovered
}

func (s *simulation) stopAll() {
	var stopping sync.WaitGroup
	for _, n := range s.nodes {
		stopping.Go(n.stop)
	}
	stopping.Wait()
}

func (s *simulation) startAll() {
	for i, n := range s.nodes {
		s.setNode(i, s.startNode(n.machine))
	}
}
