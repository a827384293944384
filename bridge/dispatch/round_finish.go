package dispatch

import (
	"context"
	"fmt"
	"sync"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	maxOutcomes = 256              // maximum number of outcomes per store.Finish command
	callMargin  = 10 * time.Second // time allowed for committing the outcome of an API call
)

// A recorder commits the outcomes of SMS API calls to the store. It also collects these calls
// for the planner.
type recorder struct {
	node     *state.Node
	results  *outcome.Outcomes
	routes   *routeStates
	outcomes chan endedCall

	// Only recorder.run uses these fields.
	finishRate commandRate
	retrying   map[series][]store.Number // messages with newest_only that wait for a retry

	mu    sync.Mutex
	ended []endedCall // API calls whose outcomes are committed, guarded by mu
}

// run commits outcomes in batches until r.outcomes is closed.
func (r *recorder) run(ctx context.Context) {
	for first := range r.outcomes {
		r.record(ctx, r.nextBatch(first))
	}
}

// record commits a batch of outcomes. It retries a failed commit, because an outcome may be the
// only evidence of a sent SMS. After callMargin, the retries continue in the background.
// Meanwhile, the leader treats the outcomes as unknown and asks the provider which messages
// were sent.
func (r *recorder) record(ctx context.Context, batch []endedCall) {
	ctx, cancel := context.WithTimeout(ctx, callMargin)
	defer cancel()
	cmd := &store.Finish{Outcomes: make([]store.Outcome, len(batch))}
	var bizIDs []string
	for i := range batch {
		cmd.Outcomes[i] = batch[i].outcome
		switch o := &cmd.Outcomes[i]; {
		case o.Kind == store.OutcomeAccepted:
			r.results.NoteAccepted(batch[i].call.route.Name, o.Attempt)
		// In the next case, the API has answered a batch request with an error. The request is
		// no longer running, so the provider can be asked for the outcome sooner.
		case o.Kind == store.OutcomeUncertain && o.Alone:
			o.DueAt = r.node.Now().Add(outcome.FirstBatchQuery).UnixMilli()
		}
		if id := batch[i].outcome.BizID; id != "" {
			bizIDs = append(bizIDs, id)
		}
	}
	if _, err := r.node.Commit(ctx, cmd); err != nil {
		r.node.Log.Error("outcomes not recorded; their attempts become uncertain", "count", len(batch), "err", err)
		r.recordLater(cmd.Outcomes)
		return
	}
	r.noteEnded(batch)
	if err := r.endSuperseded(ctx, batch); err != nil {
		r.node.Log.Warn("cannot end outdated messages", "err", err)
	}
	if err := r.results.Adopt(ctx, bizIDs); err != nil {
		r.node.Log.Error("cannot apply early delivery reports", "err", err)
	}
	if err := r.reportDry(ctx, batch); err != nil {
		r.node.Log.Error("report", "err", err)
	}
}

// noteEnded saves API calls for planner.learnEnded, and wakes leadership.loop.
func (r *recorder) noteEnded(batch []endedCall) {
	r.mu.Lock()
	r.ended = append(r.ended, batch...)
	r.mu.Unlock()
	state.Signal(r.routes.freed)
}

// takeEnded removes and returns the calls that noteEnded has saved.
func (r *recorder) takeEnded() []endedCall {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.ended
	r.ended = nil
	return list
}

// collect returns the given first value, followed by the values that are ready in ch. It
// returns at most n values.
func collect[T any](first T, ch <-chan T, n int) []T {
	list := []T{first}
	for len(list) < n {
		select {
		case v, ok := <-ch:
			if !ok {
				return list
			}
			list = append(list, v)
		default:
			return list
		}
	}
	return list
}

// reportDry commits simulated delivery reports for dry-run messages. These messages are never
// sent, so no real reports will arrive. If the commit fails, the bridge later polls for the
// state of these messages.
func (r *recorder) reportDry(ctx context.Context, batch []endedCall) error {
	cmd := &store.Report{}
	now := r.node.Now().UnixMilli()
	for i := range batch {
		e := &batch[i]
		if e.call.route.Name != configs.RouteDryRun || e.outcome.Kind != store.OutcomeAccepted {
			continue
		}
		for j := range e.call.members {
			m := &e.call.members[j]
			cmd.Reports = append(cmd.Reports, store.DeliveryReport{
				Number: m.Number, Attempt: e.outcome.Attempt, BizID: e.outcome.BizID, Phone: m.Message.Phone,
				Ending: store.EndDelivered, Err: provider.ErrCodeDelivered, Code: provider.CodeDryRun, DoneAt: now,
			})
		}
	}
	if len(cmd.Reports) == 0 {
		return nil
	}
	if err := r.results.CommitReports(ctx, cmd); err != nil {
		return fmt.Errorf("dry run: %w", err)
	}
	return nil
}
