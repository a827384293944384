package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

var errCut = errors.New("the node is unreachable")

// A fleetCluster implements Cluster for one node of the simulated cluster (see fleet). A
// restarted node gets a new fleetCluster.
type fleetCluster struct {
	m           *member
	incarnation uint64
}

// aliveLocked reports whether the node is running and has not restarted since s was created.
// The caller must hold fleet.mu.
func (s *fleetCluster) aliveLocked() bool { return !s.m.down && s.m.incarnation == s.incarnation }

// Propose implements Cluster. It waits up to two seconds for a leader.
func (s *fleetCluster) Propose(ctx context.Context, cmd store.Command) (store.Result, error) {
	f := s.m.f
	waiting, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	what := applied
	var decide func(*member, store.Command) fate
	err := f.await(waiting, func() bool {
		switch {
		case !s.aliveLocked():
			what = lost
		case s.m.cutOff:
			what = s.m.cutFate
		case f.leader == nil:
			return false
		default:
			decide = f.fate
		}
		return true
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", store.ErrNotProposed, err)
	}
	f.mu.Lock()
	f.log = append(f.log, proposal{s.m, cmd})
	f.mu.Unlock()
	if decide != nil {
		what = decide(s.m, cmd)
	}
	switch what {
	case refused:
		return nil, store.ErrNotProposed
	case noRoom:
		return nil, fmt.Errorf("%w: %w", store.ErrNotProposed, store.ErrFull)
	case lost:
		return nil, statetest.ErrOutcomeUnknown
	}
	res, err := f.commit(cmd)
	if err == nil && what == hidden {
		return nil, statetest.ErrOutcomeUnknown
	}
	return res, err
}

// Lead implements Cluster.
func (s *fleetCluster) Lead(ctx context.Context, work func(context.Context) error) error {
	f := s.m.f
	leads := func() bool { return f.leader == s.m && s.aliveLocked() }
	for {
		if err := f.await(ctx, leads); err != nil {
			return err
		}
		if _, err := f.commit(&store.Lead{Node: s.m.id, DueAt: s.m.node.Now().UnixMilli()}); err != nil {
			return err
		}
		term, cancel := context.WithCancel(ctx)
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			defer cancel()
			_ = f.await(term, func() bool { return !leads() })
		}()
		err := work(term)
		deposed := term.Err() != nil && ctx.Err() == nil
		cancel()
		<-ended
		if !deposed {
			return err
		}
	}
}

// Sync implements Cluster.
func (s *fleetCluster) Sync(ctx context.Context) error {
	f, want := s.m.f, 0
	if err := ctx.Err(); err != nil {
		return err
	}
	err := f.await(ctx, func() bool {
		if f.leader == nil || s.m.cutOff || !s.aliveLocked() {
			return false
		}
		want = len(f.entries)
		return true
	})
	if err != nil {
		return err
	}
	return f.await(ctx, func() bool { return s.m.applied >= want })
}

// InTouch implements Cluster.
func (s *fleetCluster) InTouch() bool {
	f := s.m.f
	f.mu.Lock()
	defer f.mu.Unlock()
	f.touchLocked()
	return s.aliveLocked() && time.Since(s.m.touched) < reapAfter/3
}

// LeaderID implements Cluster.
func (s *fleetCluster) LeaderID() string {
	f := s.m.f
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.leader == nil || s.m.cutOff {
		return ""
	}
	return f.leader.id
}

// Ask implements Cluster.
func (s *fleetCluster) Ask(ctx context.Context, node, subject string, request []byte) ([]byte, error) {
	f := s.m.f
	to, link := s.m, (func(from, to *member, subject string) (time.Duration, error))(nil)
	f.mu.Lock()
	for _, m := range f.members {
		if m.id == node {
			to = m
		}
	}
	if to != s.m {
		link = f.link
	}
	f.mu.Unlock()
	if to.id != node {
		return nil, errors.New("no such node")
	}
	if link != nil {
		delay, err := link(s.m, to, subject)
		if delay > 0 && !state.Sleep(ctx, delay) {
			return nil, ctx.Err()
		}
		if err != nil {
			return nil, err
		}
	}
	f.mu.Lock()
	reached := s.aliveLocked() && !to.down && (to == s.m || !s.m.cutOff && !to.cutOff)
	answer := to.handlers[subject]
	f.mu.Unlock()
	if !reached {
		state.Sleep(ctx, askWithin)
		return nil, errCut
	}
	if answer == nil {
		return nil, errors.New("no handler for the subject")
	}
	return answer(ctx, s.m.id, request)
}

// Answer implements Cluster.
func (s *fleetCluster) Answer(subject string, h func(context.Context, string, []byte) ([]byte, error)) {
	s.m.f.mu.Lock()
	defer s.m.f.mu.Unlock()
	s.m.handlers[subject] = h
}
