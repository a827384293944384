package store

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// A sceneGenerator plays the client and the nodes of one scene. It knows how those behave, but
// nothing about how the store matches parts. Like a real node, it learns only whether the store
// has accepted a part.
type sceneGenerator struct {
	*scene
	*sceneCluster
	rnd     *rand.Rand
	nodes   []*sceneNode
	faults  int   // that are still to come
	warmUp  int64 // the time in which a bind gets four texts for other phones
	turn    int
	turnOf  map[byte]int // by a text's name
	retries int64
	spreads bool // the current text
	lastRef uint16
}

// beginScene returns a scene that is complete once the cluster has run.
func beginScene(c *sceneCluster, seed uint64) *scene {
	rnd := rand.New(rand.NewPCG(seed, 14))
	g := &sceneGenerator{
		scene:        newScene(seed, rnd),
		sceneCluster: c,
		rnd:          rnd,
		faults:       1 + rnd.IntN(3),
		warmUp:       pickOne[int64](rnd, 0, 500, 30_000, 3_600_000),
		turnOf:       map[byte]int{},
	}
	for range pickOne(rnd, 1, 3, 3) {
		g.nodes = append(g.nodes, &sceneNode{})
	}
	for i := range g.client.binds {
		// A bind lacks the flag if it has had few first parts, or has just retried another text's.
		flaggedFrom := pickOne(rnd, 0, 0, 0, 0, g.warmUp)
		g.addBind(&sceneBind{node: g.nodes[i%len(g.nodes)], opened: 1, flaggedFrom: flaggedFrom})
	}
	names := "A" // Other texts have other references, and cannot meet it.
	if g.references != ownReferences {
		names = pickOne(rnd, "AB", "AC", "ABC")
	}
	g.at(1000, func() { g.sendTexts(names) })
	return g.scene
}

// duration returns a duration from one of the spans.
func (g *sceneGenerator) duration(spans ...span) int64 {
	s := pickOne(g.rnd, spans...)
	return s.min + g.rnd.Int64N(s.max-s.min+1)
}

func (g *sceneGenerator) addBind(b *sceneBind) {
	b.id = len(g.binds) + 1
	g.binds = append(g.binds, b)
	g.at(b.opened, func() { g.openBind(g.scene, b) })
}

// sendTexts sends one text after the other.
func (g *sceneGenerator) sendTexts(names string) {
	if names == "" {
		return
	}
	isAnotherSender := names == "C" // It keeps its text on one bind.
	g.spreads = g.client.spreads && !isAnotherSender
	sendNext := func() { g.sendTexts(names[1:]) }
	if g.client.overlaps {
		g.sendText(sceneText{name: names[0]}, func() {})
		g.after(g.duration(span{0, 20}, span{0, 3000}), sendNext)
		return
	}
	g.sendText(sceneText{name: names[0]}, func() {
		g.after(g.duration(span{1, 50}, span{1000, 10_000}, span{10_000, 120_000}), sendNext)
	})
}

// sendText submits the parts of a text, and recovers from failures. It calls next as soon as the
// client would turn to its next text.
func (g *sceneGenerator) sendText(text sceneText, next func()) {
	g.takeNextBind(text)
	pending := g.total
	failed := false
	var sendPart func(seq int)
	settle := func(seq int, accepted bool) {
		pending--
		failed = failed || !accepted
		switch {
		case !g.client.pipelines && !failed && pending > 0:
			g.after(g.duration(span{0, 5}, span{0, 5}, span{500, 3000}), func() { sendPart(seq + 1) })
		case g.client.pipelines && pending > 0:
		case !failed || g.client.recovery == givesUp:
			next()
		default:
			g.resubmit(text, next)
		}
	}
	sendPart = func(seq int) {
		g.submit(text, seq, func(p *sceneSubmit) {
			switch {
			case p.gotStatusZero() || g.client.recovery != retriesPart:
				settle(seq, p.gotStatusZero())
			case g.client.pipelines: // The part returns to the queue, and the client goes on.
				g.requeue(p)
				settle(seq, true)
			default:
				g.after(g.pause(), func() { sendPart(seq) })
			}
		})
	}
	if !g.client.pipelines {
		sendPart(1)
		return
	}
	var delay int64
	for i := range g.total {
		g.after(delay, func() { sendPart(i + 1) })
		delay += 1 + g.queueTime()
	}
}

func (g *sceneGenerator) resubmit(text sceneText, next func()) {
	if g.client.recovery == resubmitsWithNewReference && g.references != fixedReference {
		g.lastRef++
		text.ref = g.lastRef
	}
	g.after(g.pause(), func() { g.sendText(text, next) })
}

func (g *sceneGenerator) takeNextBind(text sceneText) {
	g.turn++
	g.turnOf[text.name] = g.turn
}

// pause returns the time before a retry. It grows if the failures go on.
func (g *sceneGenerator) pause() int64 {
	g.retries++
	excess := max(0, g.retries-4)
	return g.duration(g.client.pause) + 500*excess*excess
}

// queueTime returns the time that a part spends behind newer messages.
func (g *sceneGenerator) queueTime() int64 {
	if g.client.backlog && g.rnd.IntN(4) == 0 {
		return g.duration(span{100, 10_000}, span{10_000, 100_000})
	}
	return 0
}

// requeue submits a failed part until it is accepted.
func (g *sceneGenerator) requeue(failed *sceneSubmit) {
	wait := g.queueTime()
	isUnanswered := failed.fault == killed || failed.fault == frozen
	if !isUnanswered || !g.client.backlog { // Kannel requeues an unanswered part without its pause.
		wait += g.pause()
	}
	g.after(wait, func() {
		g.submit(failed.sceneText, failed.seq, func(p *sceneSubmit) {
			if !p.gotStatusZero() {
				g.requeue(p)
			}
		})
	})
}

// submit submits one part as soon as a bind is open. It calls done when the client has the response,
// or has lost the bind.
func (g *sceneGenerator) submit(text sceneText, seq int, done func(*sceneSubmit)) {
	open := slices.DeleteFunc(slices.Clone(g.binds), func(b *sceneBind) bool {
		isLost := b.lost != 0 && b.lost <= g.now
		return isLost || b.opened > g.now
	})
	if len(open) == 0 {
		g.at(g.binds[len(g.binds)-1].opened, func() { g.submit(text, seq, done) })
		return
	}
	if g.spreads {
		g.takeNextBind(text)
	}
	b := open[g.turnOf[text.name]%len(open)]
	g.maybeStrike(b.node)
	p := &sceneSubmit{sceneText: text, seq: seq, bind: b, fault: b.node.fault, at: g.now, received: g.now}
	p.flagged = g.flags(p)
	g.submits = append(g.submits, p)
	g.at(g.receive(p), func() { done(p) })
}

// flags reports whether the node sets Message.OwnReference. A part 1 that is repeated on its bind
// looks like a reused reference, unless four other texts came between.
func (g *sceneGenerator) flags(p *sceneSubmit) bool {
	hasReference := func(q *sceneSubmit) bool {
		return q.bind == p.bind && q.seq == 1 && q.ref == p.ref && p.at-q.at < g.warmUp
	}
	if p.seq == 1 && slices.ContainsFunc(g.submits, hasReference) {
		p.bind.flaggedFrom = g.now + g.warmUp
	}
	return g.references != fixedReference && g.now >= p.bind.flaggedFrom
}

// receive plays the node of p. It returns the time at which the client learns the result.
func (g *sceneGenerator) receive(p *sceneSubmit) (answered int64) {
	n := p.bind.node
	switch p.fault {
	case healthy:
		g.commitAfter(g.now, p)
		return p.committed + 1
	case refusing:
		g.commitAfter(g.now, p)
	case stalled:
		n.unreported = append(n.unreported, p)
		return min(n.until, g.now+8000)
	case draining:
		if p.flagged && g.rnd.IntN(10) > 0 {
			g.commitAfter(g.now+g.duration(span{0, 0}, span{0, 0}, span{0, 2000}), p)
		}
	case killed:
		if g.now < n.diesAt {
			g.commitAfter(g.now, p)
		}
		return cmp.Or(p.bind.lost, n.until)
	case frozen:
		p.received = n.until
		g.commitAfter(n.until, p)
		return cmp.Or(p.bind.lost, n.until)
	}
	return g.now + 1
}

// commitAfter lets the node of p commit it. A node commits in order, and first its pending reports.
func (g *sceneGenerator) commitAfter(from int64, p *sceneSubmit) {
	n := p.bind.node
	g.report(from, n)
	n.lastCommit = max(n.lastCommit, from+g.duration(span{1, 20}))
	p.committed = n.lastCommit
	g.at(p.committed, func() { g.commitPart(g.scene, p) })
	if g.window > 0 {
		reportAfter := g.duration(span{100, 1000}, span{1000, 30_000})
		g.at(p.committed, func() { g.send(g.scene, reportAfter) })
	}
}

// report commits the reports of a stall, except those that are older than parts_timeout.
func (g *sceneGenerator) report(from int64, n *sceneNode) {
	reports := n.unreported
	n.unreported = nil
	for _, p := range reports {
		if from-p.at < g.timeout {
			g.commitAfter(from, p)
		}
	}
}

// maybeStrike can give a healthy node a fault, or let other traffic use up the account's limits.
func (g *sceneGenerator) maybeStrike(n *sceneNode) {
	if g.now >= n.until {
		n.fault = healthy
	}
	if n.fault != healthy || g.faults == 0 || g.rnd.IntN(3) > 0 {
		return
	}
	g.faults--
	if g.hasLimits() && g.rnd.IntN(2) == 0 {
		g.useUpLimits()
		return
	}
	n.fault = pickOne(g.rnd, healthy, refusing, stalled, draining, draining, killed, frozen)
	n.until = g.now + g.duration(span{30, 1000}, span{1000, 30_000})
	switch n.fault {
	case healthy: // An election delays its commits.
		n.lastCommit = max(n.lastCommit, min(n.until, g.now+8000))
	case refusing:
		n.until = g.now + g.duration(span{1, 2}, span{100, 1000})
	case stalled: // At a quiet site, the node's next commit can take minutes.
		nextCommit := n.until + g.duration(span{0, 0}, span{0, 10_000}, span{10_000, 300_000})
		g.at(nextCommit, func() { g.report(g.now, n) })
	case draining:
		g.replaceBinds(n, n.until, n.until)
	case killed:
		n.diesAt = g.now + g.duration(span{0, 0}, span{1, 4})
		n.unreported = nil
		g.replaceBinds(n, n.until, n.until+g.duration(span{1000, 30_000}))
	case frozen:
		lost := g.now + g.duration(span{6000, 10_000}, span{10_000, 70_000})
		n.until = lost + g.duration(span{0, 5000}, span{5000, 120_000})
		g.replaceBinds(n, lost, g.now+g.duration(span{1000, 30_000}))
	}
}

// useUpLimits submits short messages to other phones. Each holds a slot of the window for a while.
func (g *sceneGenerator) useUpLimits() {
	for range max(g.window, sceneBurst) {
		g.commitShortMessage(g.scene, g.duration(span{1, 100}, span{100, 20_000}))
	}
}

// replaceBinds ends the node's binds, and opens new ones. The client and the store notice the end
// at different times.
func (g *sceneGenerator) replaceBinds(n *sceneNode, lost, closed int64) {
	for _, b := range g.binds {
		if b.node != n || b.lost != 0 || b.opened > g.now {
			continue
		}
		b.lost = lost
		b.closed = closed
		g.at(closed, func() { g.closeBind(g.scene, b) })
		opened := lost + g.duration(span{100, 1000}, span{10_000, 10_000}, span{10_000, 75_000})
		next := pickOne(g.rnd, g.nodes...)
		if next.fault == frozen {
			opened = max(opened, next.until)
		}
		g.addBind(&sceneBind{node: next, opened: opened, flaggedFrom: opened + g.warmUp})
	}
}
