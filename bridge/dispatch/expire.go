package dispatch

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// These constants control the scan for expired messages.
const (
	expireEvery    = time.Second
	maxExpireReads = 5000            // approximate limit on the messages read by one call of expirer.round
	expireAge      = 2 * time.Second // messages that became due more recently are skipped, because most are about to be sent
)

// An expirer marks messages as expired. It scans all messages that are due to be sent, one
// account after another. The planner, which picks the messages to send, does not find all
// expired messages, because it skips those whose routes are busy or unusable.
type expirer struct {
	node    *state.Node
	current *policy.Current
	results *outcome.Outcomes
	paused  *atomic.Bool // see Dispatcher.Pause

	lane    int
	account string // account that is being scanned; "" at the start of a lane (a send queue, see Lanes)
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

// round reads about maxExpireReads messages and closes the expired ones. The next round
// continues after the last message read. If the policy changes during a round, that round
// closes nothing, because its decisions may be outdated.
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
