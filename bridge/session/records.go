package session

import (
	"context"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// bindRecords keeps a record in the replicated state (store.Bind) for each bound session of
// this node. An account's bind limit applies to its records on all nodes together.
//
// An ESME that reconnects may find its account at the limit because of its own old sessions:
//   - The ESME has just disconnected, and the removal of the old record is not committed yet.
//     The new bind waits for that commit.
//   - The connection died, but a node still holds the old session. The new bind starts a probe,
//     which closes the account's dead sessions (probe.go).
//
// rebind.go corrects records that differ from the sessions.
type bindRecords struct {
	node     *state.Node
	registry *Registry
	closing  chan struct{} // semaphore for BindClose commands

	mu       sync.Mutex
	accounts map[string]*accountBinds // accounts that have bound to this process (guarded by mu)
	// A session enters this map before its store.BindOpen command is proposed. It leaves the
	// map after its store.BindClose command is committed.
	sessions    map[uint64]*Session // by session id (guarded by mu)
	comparisons uint64              // number of comparisons between records and sessions (guarded by mu)
}

// accountBinds holds the binds of one account on this node. Its fields are guarded by
// bindRecords.mu.
type accountBinds struct {
	bound    map[*Session]struct{} // sessions that have a record
	ended    []endedSession        // up to maxEndedSessions recently ended sessions, oldest first
	opening  int                   // number of BindOpen commands in flight
	changed  chan struct{}         // closed and replaced whenever a bind slot may have become free
	ownProbe probeRound            // probes the sessions on this node
	allProbe probeRound            // probes the sessions on all nodes
}

const (
	// bindSlotWait is how long a bind waits while its account is at the limit. A running probe
	// extends the wait.
	bindSlotWait   = 500 * time.Millisecond
	bindPoll       = 100 * time.Millisecond // interval at which a waiting bind checks for a free slot
	bindTries      = 2                      // maximum number of BindOpen commands per bind
	releaseTimeout = 2 * time.Second        // time that a probe allows for removing dead sessions' records
)

// maxClosing is the maximum number of BindClose commands in flight. Without this limit, a mass
// disconnect would fill the queue of Raft proposals. That would block submits.
const maxClosing = 256

func newBindRecords(r *Registry) *bindRecords {
	return &bindRecords{
		node: r.node, registry: r, closing: make(chan struct{}, maxClosing),
		accounts: make(map[string]*accountBinds), sessions: make(map[uint64]*Session),
	}
}

func (b *bindRecords) accountLocked(account string) *accountBinds {
	a := b.accounts[account]
	if a == nil {
		a = &accountBinds{bound: make(map[*Session]struct{}), changed: make(chan struct{})}
		b.accounts[account] = a
	}
	return a
}

// notifyLocked wakes the binds that wait until the account is below its limit.
func (a *accountBinds) notifyLocked() {
	close(a.changed)
	a.changed = make(chan struct{})
}

// open commits cmd, which records the bind of s. It returns policy.RefusedLimit if the account
// stays at its bind limit.
//
// Before the commit, open reserves one of the account's bind slots on this node. Without the
// reservation, all waiting binds would be proposed when a single slot becomes free.
func (b *bindRecords) open(ctx context.Context, s *Session, cmd *store.BindOpen) error {
	b.track(s)
	for try := range bindTries {
		if err := b.awaitRoom(ctx, cmd, try > 0); err != nil {
			b.untrack(s)
			return err
		}
		res, err := b.node.Commit(ctx, cmd)
		r, ok := res.(*store.BindResult)
		ok = ok && r.OK
		b.opened(s, ok)
		if err != nil {
			// Despite the error, the command may still be applied later. The background task
			// keepBinds then removes the stale record. Do not propose a BindClose here. While
			// there is no leader, such proposals would pile up, one for each failed bind.
			b.untrack(s)
			return err
		}
		if ok {
			return nil
		}
	}
	b.untrack(s)
	return policy.RefusedLimit
}

// track registers a session before its BindOpen is proposed. The order matters, because
// keepBinds removes the records of unregistered sessions.
func (b *bindRecords) track(s *Session) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sessions[s.ID()] = s
}

func (b *bindRecords) untrack(s *Session) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.sessions, s.ID())
}

// opened releases the slot that was reserved for a BindOpen. The parameter "recorded" is true
// if the command succeeded.
func (b *bindRecords) opened(s *Session, recorded bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := b.accountLocked(s.Account)
	a.opening--
	if recorded {
		a.bound[s] = struct{}{}
	}
	a.notifyLocked()
}

// awaitRoom waits until the account of cmd is below its bind limit, and reserves a slot.
//
// The parameter "refused" is true if the cluster has just refused cmd because of the limit.
// This node's store then lags and wrongly shows a free slot. So awaitRoom first waits until the
// probe ends or bindSlotWait has passed.
func (b *bindRecords) awaitRoom(ctx context.Context, cmd *store.BindOpen, refused bool) error {
	if !refused {
		if _, ok := b.reserve(cmd); ok {
			return nil
		}
	}
	patience, poll := time.NewTimer(bindSlotWait), time.NewTicker(bindPoll)
	defer patience.Stop()
	defer poll.Stop()
	probed := b.probe(cmd.Bind.Account)
	for over := false; ; {
		var changed <-chan struct{}
		if !refused {
			var ok bool
			if changed, ok = b.reserve(cmd); ok {
				return nil
			}
		}
		if over && probed == nil {
			return policy.RefusedLimit
		}
		select {
		case <-changed:
		case <-poll.C:
		case <-probed:
			probed, refused = nil, false
		case <-patience.C:
			over, refused = true, false
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// reserve reserves a slot if the account of cmd is below its limit. Otherwise it returns a
// channel that is closed when the caller should retry.
func (b *bindRecords) reserve(cmd *store.BindOpen) (changed <-chan struct{}, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := b.accountLocked(cmd.Bind.Account)
	if len(b.node.Store.Binds(cmd.Bind.Account))+a.opening < int(cmd.Limit) {
		a.opening++
		return nil, true
	}
	return a.changed, false
}

// release starts a background task that removes the record of an ended session. If this node
// crashes first, the record is removed when the node restarts. A delayed BindOpen can recreate
// the record. keepBinds then removes the record again.
func (b *bindRecords) release(s *Session) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := b.accountLocked(s.Account)
	if _, ok := a.bound[s]; !ok {
		return // the removal has already started
	}
	delete(a.bound, s)
	a.rememberLocked(s)
	b.node.Go(func(ctx context.Context) {
		// First wait until the ESME's acknowledgements of receipts are committed. Otherwise
		// another node could resend those receipts.
		_ = b.registry.receivers.Settled(ctx, s)
		s.bindLock <- struct{}{} // Keep b.rebind from recreating the record after the BindClose.
		cmd := &store.BindClose{Node: b.node.ID, Incarnation: b.node.Incarnation.Load(), Session: s.ID()}
		b.closing <- struct{}{}
		// Commit fails only if this node is stopping. The record is then removed when the node
		// restarts.
		_, _ = b.node.Commit(ctx, cmd)
		<-b.closing
		<-s.bindLock
		close(s.released)
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.sessions, s.ID())
		a.notifyLocked()
	})
}
