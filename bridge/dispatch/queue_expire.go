package dispatch

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// These constants control the scan for expired messages.
const (
	expireEvery    = time.Second
	maxExpireReads = 5000 // approximate limit on the messages read per round
	// The scan skips messages that have been due for less than expireAge. Most of them are
	// about to be sent.
	expireAge = 2 * time.Second
)

// An expirer marks messages as expired. It scans all messages that are due to be sent, one
// account after another.
//
// The planner also finds expired messages while it picks the messages to send. But the planner
// skips messages whose routes are busy or unusable, so this separate scan is needed.
type expirer struct {
	node    *state.Node
	current *policy.Current
	results *outcome.Outcomes
	paused  *policy.GlobalPause // see Dispatcher.Pause

	lane int
	// account is the account that is being scanned. It is "" when the scan enters a new lane (a
	// send queue, see Lanes).
	account string
	at      store.DueCursor
}

// run scans for expired messages once per second until ctx ends.
func (s *expirer) run(ctx context.Context) error {
	tick := time.NewTicker(expireEvery)
	defer tick.Stop()
	for {
		if !s.paused.Load() && s.results.UncheckedBefore() == 0 {
			if err := s.round(ctx); err != nil && ctx.Err() == nil {
				s.node.Log.WarnContext(ctx, "cannot end expired messages", "err", err)
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}

// round reads about maxExpireReads messages and gives the expired ones their final state. The
// next round continues after the last message read. If the policy changes during a round, the
// round's decisions may be outdated and are discarded.
func (s *expirer) round(ctx context.Context) error {
	pol, now := s.current.Load(), s.node.Clock()
	var closing []store.CloseItem
	for looks := 0; looks < maxExpireReads; {
		items, err := s.read(now)
		if err != nil {
			return err
		}
		looks += len(items)
		for i := range items {
			if _, end, ok := examine(s.current, pol, &items[i], now); !ok {
				closing = append(closing, end)
			}
		}
		if len(items) < maxRead && !s.nextAccount() {
			break
		}
	}
	if cur, ok := s.current.LoadLatest(); len(closing) == 0 || !ok || cur != pol {
		return nil
	}
	if _, err := s.node.Cluster.Propose(ctx, &store.Close{Items: closing}); err != nil {
		return fmt.Errorf("%d messages: %w", len(closing), err)
	}
	return nil
}

// read returns the next messages of the current account.
func (s *expirer) read(now time.Time) (items []store.DueItem, err error) {
	if s.account == "" {
		return nil, nil
	}
	items, s.at, err = s.node.Store.DueOf(Lanes[s.lane], s.account, s.at, now.Add(-expireAge).UnixMilli(), maxRead)
	return items, err
}

// nextAccount advances to the next account with due messages. It returns false after the last
// account. The next round then starts with the first account.
func (s *expirer) nextAccount() bool {
	s.at = store.DueCursor{}
	for ; s.lane < len(Lanes); s.lane++ {
		for _, a := range s.node.Store.DueAccounts(Lanes[s.lane]) {
			if a.Account > s.account {
				s.account = a.Account
				return true
			}
		}
		s.account = ""
	}
	s.lane = 0
	return false
}
