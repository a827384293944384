package bridge

import (
	"context"
	"errors"
	"fmt"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A codeEraser is the cluster as the parts of a Bridge see it. It keeps one-time codes from staying in
// the state as failed messages. The test of a message's words is too slow for each submit, and Apply
// cannot make it, because releases differ in it. So it precedes each command that lets messages fail.
type codeEraser struct {
	state.Cluster
	bridge *Bridge
}

// Propose first takes back store.Message.KeepFailed for the codes that cmd lets fail. After a crash
// between the two commands, these messages are unfinished, and can still be sent.
func (c codeEraser) Propose(ctx context.Context, cmd store.Command) (store.Result, error) {
	codes, err := c.failingCodes(cmd)
	if err == nil && len(codes) > 0 {
		_, err = c.Cluster.Propose(ctx, &store.EraseTexts{Numbers: codes})
	}
	if err != nil {
		return nil, fmt.Errorf("%w: erase the texts of failed codes: %w", store.ErrNotProposed, err)
	}
	return c.Cluster.Propose(ctx, cmd)
}

// failingCodes returns the messages that may be codes, and that would keep their texts after cmd.
func (c codeEraser) failingCodes(cmd store.Command) (codes []store.Number, err error) {
	st := c.bridge.cfg.Store
	failing, err := failingMessages(st, cmd)
	if err != nil {
		return nil, err
	}
	for _, n := range failing {
		m, _, err := st.Lookup(n)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if !m.KeepFailed || m.Segment.Total > 0 {
			continue
		}
		p := c.bridge.policy.Load()
		cannotTell := p == nil || p.Accounts[m.Account] == nil
		if cannotTell || p.MayBeCode(m) {
			codes = append(codes, n)
		}
	}
	return codes, nil
}

// failingMessages returns the messages that cmd lets fail.
func failingMessages(st *store.Store, cmd store.Command) (numbers []store.Number, err error) {
	switch cmd := cmd.(type) {
	case *store.Close:
		for _, it := range cmd.Items {
			if it.Ending.HasFailed() {
				numbers = append(numbers, it.Number)
			}
		}
	case *store.Report:
		for i := range cmd.Reports {
			if r := &cmd.Reports[i]; r.Ending.HasFailed() {
				numbers = append(numbers, r.Number)
			}
		}
	case *store.Finish:
		for i := range cmd.Outcomes {
			if cmd.Outcomes[i].Kind != store.OutcomeRejected {
				continue
			}
			a, err := st.Attempt(cmd.Outcomes[i].Attempt)
			if err != nil && !errors.Is(err, store.ErrNotFound) {
				return nil, err
			}
			for _, m := range a.Members {
				numbers = append(numbers, m.Number)
			}
		}
	}
	return numbers, nil
}
