package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
)

// subjectProbe is the name of a request between nodes. The receiving node closes an account's
// dead (unresponsive) sessions, to make room for a new bind. It responds after it has removed
// these sessions from the store's list of binds. The request is a format byte followed by the
// account name. The response is only the format byte.
const (
	subjectProbe = "probe"
	probeFormat  = 1
)

const (
	probeTimeout       = time.Second                 // timeout for the enquire_link_resp
	probePause         = time.Second                 // minimum interval between two probeRounds for one account
	maxProbes          = 256                         // maximum number of sessions probed in one round
	remoteProbeTimeout = probeTimeout + bindSlotWait // timeout for the other nodes, which may be unreachable
)

var (
	errDead  = errors.New("unresponsive session closed to make room for a new bind")
	errProbe = errors.New("unknown request format")
)

// A probeRound sends an enquire_link to each idle session of an account, and closes the
// sessions that do not respond. Its fields are guarded by bindRecords.mu.
type probeRound struct {
	ended     chan struct{} // closed at the end of the round, and nil between rounds
	notBefore time.Time     // earliest start of the next round
}

// beginLocked starts a round that runs the given function, unless a round is already running.
// The returned channel is closed when the round ends. If the last round ended less than
// probePause ago, beginLocked starts nothing and returns nil.
func (b *bindRecords) beginLocked(r *probeRound, work func(context.Context)) (ended <-chan struct{}) {
	switch {
	case r.ended != nil:
		return r.ended
	case b.node.Now().Before(r.notBefore):
		return nil
	}
	end := make(chan struct{})
	r.ended = end
	b.node.Go(func(ctx context.Context) {
		work(ctx)
		b.mu.Lock()
		defer b.mu.Unlock()
		r.ended, r.notBefore = nil, b.node.Now().Add(probePause)
		close(end)
	})
	return end
}

// probe starts to probe an account's sessions on all nodes. See beginLocked for the result.
func (b *bindRecords) probe(account string) (ended <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.beginLocked(&b.accountLocked(account).allProbe, func(ctx context.Context) { b.probeNodes(ctx, account) })
}

// probeOwn starts to probe an account's sessions on this node. See beginLocked for the result.
func (b *bindRecords) probeOwn(account string) (ended <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := b.accounts[account]
	if a == nil { // the account has never bound to this node
		return nil
	}
	sessions := make([]*Session, 0, len(a.bound))
	for s := range a.bound {
		sessions = append(sessions, s)
	}
	return b.beginLocked(&a.ownProbe, func(ctx context.Context) { b.closeDead(ctx, sessions) })
}

// probeNodes asks the nodes in parallel to close an account's dead sessions. It waits for their
// responses.
func (b *bindRecords) probeNodes(ctx context.Context, account string) {
	own, others := b.probeOwn(account), b.otherNodes(account)
	asking, cancel := context.WithTimeout(ctx, remoteProbeTimeout)
	defer cancel()
	var asked sync.WaitGroup
	for _, node := range others {
		asked.Go(func() {
			request := append([]byte{probeFormat}, account...)
			if _, err := b.node.Cluster.Ask(asking, node, subjectProbe, request); err != nil {
				b.node.Log.DebugContext(ctx, "cannot probe the sessions of another node", "system_id", account, "node", node, "err", err)
			}
		})
	}
	if own != nil {
		select {
		case <-own:
		case <-ctx.Done():
		}
	}
	asked.Wait()
	if len(others) > 0 {
		// The other nodes have removed their dead binds from the store. Wait until this node
		// has applied those removals. Otherwise the new bind would still be over the account's
		// limit.
		_ = b.node.Cluster.Sync(asking)
	}
}

// otherNodes returns the other nodes where an account has binds.
func (b *bindRecords) otherNodes(account string) (nodes []string) {
	for _, v := range b.node.Store.Binds(account) { // the binds are sorted by node, so duplicates are adjacent
		if v.Node != b.node.ID && (len(nodes) == 0 || nodes[len(nodes)-1] != v.Node) {
			nodes = append(nodes, v.Node)
		}
	}
	return nodes
}

// answerProbe handles a subjectProbe request from another node.
func (b *bindRecords) answerProbe(ctx context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) < 2 || request[0] != probeFormat {
		return nil, fmt.Errorf("probe request of %d bytes: %w", len(request), errProbe)
	}
	if ended := b.probeOwn(string(request[1:])); ended != nil {
		select {
		case <-ended:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return []byte{probeFormat}, nil
}

// closeDead sends an enquire_link to all idle sessions in parallel. It closes the sessions that
// do not respond, and waits until their bind records are removed.
func (b *bindRecords) closeDead(ctx context.Context, sessions []*Session) {
	probing, cancel := b.whileRunning(ctx, probeTimeout)
	defer cancel()
	silent := idleSessions(sessions)
	dead := make([]bool, len(silent))
	var asked sync.WaitGroup
	for i, s := range silent {
		asked.Go(func() { dead[i] = !alive(probing, s.Session) })
	}
	asked.Wait()
	waiting, cancel := context.WithTimeout(ctx, releaseTimeout)
	defer cancel()
	for i, s := range silent {
		if !dead[i] {
			continue
		}
		b.node.Log.InfoContext(ctx, "closing an unresponsive session to make room for a new bind", "system_id", s.Account, "session", s.ID(),
			"remote", s.RemoteAddr().String())
		b.registry.metrics.replaced.Inc()
		s.Close(errDead)
		// Remove the bind record now. Registry.Closed would also remove it, but a blocked write
		// to the ESME can delay that callback.
		b.release(s)
	}
	for i, s := range silent {
		if dead[i] {
			select {
			case <-s.released:
			case <-waiting.Done():
			}
		}
	}
}

// runningSteps is the number of steps into which whileRunning divides its wait.
const runningSteps = 20

// whileRunning is like context.WithTimeout, but ignores time during which this process is
// frozen. A virtual machine can freeze for seconds. Responses are then read late, and healthy
// sessions would appear dead.
//
// The wait is divided into steps. A step does not count if it takes twice its planned time. If
// the machine keeps freezing, the context ends after 5*runningSteps steps.
func (b *bindRecords) whileRunning(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		step := d / runningSteps
		for left, most := runningSteps, 5*runningSteps; left > 0 && most > 0; most-- {
			began := b.node.Steady()
			if !state.Sleep(ctx, step) {
				return
			}
			if b.node.Steady().Sub(began) < 2*step {
				left--
			}
		}
	}()
	return ctx, cancel
}

// idleSessions returns up to maxProbes idle sessions, longest idle time first.
func idleSessions(sessions []*Session) []*Session {
	type heard struct {
		s   *Session
		ago time.Duration
	}
	var list []heard
	for _, s := range sessions {
		if ago := s.Silent(); ago > 0 {
			list = append(list, heard{s, ago})
		}
	}
	slices.SortFunc(list, func(a, b heard) int { return cmp.Compare(b.ago, a.ago) })
	silent := make([]*Session, 0, min(len(list), maxProbes))
	for _, h := range list[:cap(silent)] {
		silent = append(silent, h.s)
	}
	return silent
}

// alive sends an enquire_link and reports whether any PDU arrives before ctx ends.
//
// A session with a full window also counts as alive. The node does not read from such a
// session, so it could not see the response. This case needs no special code, because
// s.Silent() does not increase while the window is full.
func alive(ctx context.Context, s *smpp.Session) bool {
	before := s.Silent()
	if err := s.Probe(ctx); err == nil || errors.Is(err, smpp.ErrClosed) {
		// A session that is already closed removes its own bind record. Report it as alive, so
		// that the caller leaves it alone.
		return true
	}
	// Give the ESME the full probeTimeout. Probe may have failed sooner, because the account
	// can have a shorter response_timeout.
	<-ctx.Done()
	// Huawei's SMProxy never answers, and sends its own ACTIVE_TEST too seldom for this wait.
	if cmpp := policy.LayerOf(s); cmpp != nil && cmpp.Acknowledged() {
		return true
	}
	return s.Silent()-before < probeTimeout/2
}
