package session

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	compareEvery  = 500 * time.Millisecond // interval for comparing sessions with their stored bind records
	maxRebinds    = 64                     // maximum number of concurrent corrections of bind records
	rebindTimeout = 2 * time.Second        // timeout of one correction
)

// ErrSuperseded means that this process has a successor: another process has started with the
// same node id. This process can no longer accept binds or messages. Do not restart this
// process while the successor runs, because the restart would stop the successor.
var ErrSuperseded = errors.New("another process has started with this node's id")

// keepBinds reconciles the sessions of this node with their bind records in the replicated
// store, until ctx ends. It returns ErrSuperseded if a newer process has started with this
// node's id.
//
// A session can lose its record. The leader removes the records of an unreachable node, but
// that node keeps its sessions. When the node reconnects, it records each session again. If the
// account has reached its bind limit, the node unbinds the session instead.
//
// A record can also exist without a session. The BindOpen command that creates the record can
// time out and still be applied later, for example when a frozen leader resumes.
//
// The comparison needs no I/O. A lagging node can see false differences, so the node catches up
// before it corrects anything.
func (r *Registry) keepBinds(ctx context.Context) error {
	tick := time.NewTicker(compareEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.node.Superseded:
			return ErrSuperseded
		case <-tick.C:
		}
		own := r.node.Incarnation.Load()
		switch {
		case own == 0: // This process has not yet registered its start with the cluster.
		case r.node.Store.Incarnation(r.node.ID) > own:
			return ErrSuperseded
		default:
			r.records.correct(ctx)
		}
	}
}

// correct compares the sessions with their records and fixes the differences.
func (b *bindRecords) correct(ctx context.Context) {
	if lost, outdated, orphans := b.compare(); len(lost)+len(outdated)+len(orphans) == 0 {
		return
	}
	syncing, cancel := context.WithTimeout(ctx, state.CatchUpTimeout)
	defer cancel()
	if err := b.node.Cluster.Sync(syncing); err != nil {
		return // This node's copy of the records may be stale, so correct nothing.
	}
	lost, outdated, orphans := b.compare()
	if len(lost) > 0 {
		b.node.Log.WarnContext(ctx, "sessions have lost their bind records, recording them again", "sessions", len(lost))
	}
	var g errgroup.Group
	g.SetLimit(maxRebinds)
	for _, s := range lost {
		g.Go(func() error { b.rebind(ctx, s, true); return nil })
	}
	for _, s := range outdated {
		g.Go(func() error { b.rebind(ctx, s, false); return nil })
	}
	for _, v := range orphans {
		g.Go(func() error { b.removeOrphan(ctx, v); return nil })
	}
	_ = g.Wait()
}

// compare finds the differences between sessions and records. It returns three lists:
//
//   - lost: sessions without a record
//   - outdated: sessions whose record has the wrong Receives flag (see SuspendReceiving)
//   - orphans: records without a session
//
// compare reads the records before the sessions. A session is tracked before its record exists,
// so this order never reports a new record as an orphan.
func (b *bindRecords) compare() (lost, outdated []*Session, orphans []store.Bind) {
	own, records := b.node.Incarnation.Load(), b.node.Store.AllBinds()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.comparisons++
	for _, v := range records {
		if v.Node != b.node.ID || v.Incarnation != own {
			continue
		}
		s := b.sessions[v.Session]
		if s == nil {
			orphans = append(orphans, v)
			continue
		}
		s.recordSeen = b.comparisons
		if v.Receives != s.receives() && b.isBoundLocked(s) {
			outdated = append(outdated, s)
		}
	}
	for _, s := range b.sessions {
		if s.recordSeen != b.comparisons && !s.evicted && b.isBoundLocked(s) {
			lost = append(lost, s)
		}
	}
	return lost, outdated, orphans
}

// rebind replaces the lost or outdated record of a session. If the account has reached its bind
// limit, rebind unbinds the session instead.
func (b *bindRecords) rebind(ctx context.Context, s *Session, lost bool) {
	// The session may end at any time. Holding this lock makes the removal of its record wait
	// for the commit below.
	s.bindLock <- struct{}{}
	defer func() { <-s.bindLock }()
	acct := b.registry.policy.Load().Accounts[s.Account]
	if acct == nil || !b.isBound(s) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, rebindTimeout)
	defer cancel()
	res, err := b.node.Commit(ctx, b.registry.bindOpen(acct, s))
	r, ok := res.(*store.BindResult)
	switch {
	case err != nil || !ok:
		return // retried at the next comparison
	case r.OK && !lost:
		return
	case r.OK:
		b.registry.metrics.rebinds.WithLabelValues(rebindKept).Inc()
		return
	}
	b.mu.Lock()
	s.evicted = true
	b.mu.Unlock()
	b.registry.metrics.rebinds.WithLabelValues(rebindClosed).Inc()
	b.node.Log.InfoContext(ctx, "session unbound: its bind record was lost and the account is at its bind limit", "system_id", s.Account, "session", s.ID(),
		"remote", s.RemoteAddr().String())
	s.Drain()
}

// isBound reports whether a session is bound and has not been released.
func (b *bindRecords) isBound(s *Session) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.isBoundLocked(s)
}

func (b *bindRecords) isBoundLocked(s *Session) bool {
	_, ok := b.accountLocked(s.Account).bound[s]
	return ok
}

// removeOrphan removes a record that has no session.
func (b *bindRecords) removeOrphan(ctx context.Context, v store.Bind) {
	ctx, cancel := context.WithTimeout(ctx, rebindTimeout)
	defer cancel()
	cmd := &store.BindClose{Node: v.Node, Incarnation: v.Incarnation, Session: v.Session}
	if _, err := b.node.Commit(ctx, cmd); err != nil {
		return // retried at the next comparison
	}
	b.registry.metrics.rebinds.WithLabelValues(rebindSwept).Inc()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.accountLocked(v.Account).notifyLocked()
}
