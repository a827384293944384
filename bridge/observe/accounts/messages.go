package accounts

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"smppbridge/bridge/journal"
)

// countMessages counts an account's messages that were accepted at the given time or later.
func (r *Reporter) countMessages(ctx context.Context, account string, since time.Time) (*Messages, error) {
	if r.opts.Journal == nil {
		return nil, errors.New("the journal is disabled")
	}
	counts, err := r.opts.Journal.Count(ctx, journal.CountQuery{Filter: journal.Filter{Account: account, Since: since}, By: []string{"err", "reason"}})
	if err != nil {
		return nil, err
	}
	t := counts.Total
	m := &Messages{Accepted: t.Accepted, Delivered: t.Delivered, Failed: t.Failed, Unknown: t.Unknown, Incomplete: len(counts.Missing) > 0}
	for _, g := range counts.Groups {
		if g.Failed > 0 {
			m.Failures = append(m.Failures, Failure{Err: g.Key["err"], Reason: g.Key["reason"], Count: g.Failed, ForeignErrs: min(g.ForeignErrs, g.Failed)})
		}
	}
	slices.SortStableFunc(m.Failures, func(a, b Failure) int { return cmp.Compare(b.Count, a.Count) })
	return m, nil
}
