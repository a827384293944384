package again

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	spanSpace = "resend-spans"
	// spanLease is how long a cancel waits for a resend whose node has stopped.
	spanLease = 30 * time.Second
	// spanRetention is how long an operator may take between the count of a cancel and its confirmation.
	spanRetention = 24 * time.Hour
)

// A span is the period in which one request queues its copies, in Unix ms. The registry has it,
// so that a cancel through any node finds the later batches too. Until is a lease while the request runs.
type span struct {
	Accounts []string `json:"accounts"`
	Began    int64    `json:"began"`
	Until    int64    `json:"until"`
	key      string
}

// QueuedUntil returns the time by which an account's resends that began by the given time have queued all
// their copies. It is in the future while one of them runs, and can then change.
func (r *Repeater) QueuedUntil(account string, begunBy time.Time) (time.Time, error) {
	spans, err := r.spans()
	until := begunBy.UnixMilli()
	for _, s := range spans {
		if slices.Contains(s.Accounts, account) && s.Began <= begunBy.UnixMilli() {
			until = max(until, s.Until)
		}
	}
	return store.FromMillis(until), err
}

func (r *Repeater) spans() ([]span, error) {
	records, err := r.Node.Store.Records(spanSpace, "", math.MaxInt)
	spans := make([]span, len(records))
	for i, record := range records {
		spans[i].key = record.Key
		err = errors.Join(err, json.Unmarshal(record.Value, &spans[i]))
	}
	if err != nil {
		return nil, fmt.Errorf("read the periods of resends: %w", err)
	}
	return spans, nil
}

// renewSpan extends the lease of s, if a third of it has passed. s may be nil.
func (r *Repeater) renewSpan(ctx context.Context, s *span) error {
	if s == nil || store.FromMillis(s.Until).Sub(r.Node.Clock()) > spanLease*2/3 {
		return nil
	}
	return r.putSpan(ctx, s, spanLease)
}

// putSpan stores that s ends after the given time, and deletes the old spans.
func (r *Repeater) putSpan(ctx context.Context, s *span, remaining time.Duration) error {
	spans, err := r.spans()
	if err != nil {
		return err
	}
	now := r.Node.Clock()
	s.Until = now.Add(remaining).UnixMilli()
	value, _ := json.Marshal(s) // Strings and numbers cannot fail.
	put := &store.Put{Items: []store.PutItem{{Space: spanSpace, Key: s.key, Value: value}}}
	for _, old := range spans {
		if now.Sub(store.FromMillis(old.Until)) > spanRetention {
			put.Items = append(put.Items, store.PutItem{Space: spanSpace, Key: old.key})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, state.AcceptTimeout)
	defer cancel()
	_, err = r.Node.Commit(ctx, put)
	return err
}
