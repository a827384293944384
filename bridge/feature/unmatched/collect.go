package unmatched

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"smppbridge/cluster/gather"
)

// Collect returns a sample of the SMS texts that matched no template. It merges the samples of
// all nodes, and lists the nodes that did not answer. An empty account name selects all ESME
// accounts. Texts are kept only for accounts with the option "learn". Collect fails if no
// selected account has that option.
func (r *Recorder) Collect(ctx context.Context, account string) ([]string, []gather.Unanswered, error) {
	switch samples := r.samples(); {
	case account != "" && samples[account] == nil:
		return nil, nil, fmt.Errorf(`account %q keeps no texts: check its name, and set "learn: 24h" for it in the policy`, account)
	case len(samples) == 0:
		return nil, nil, errors.New(`no account keeps texts: set "learn: 24h" for an account in the policy`)
	}
	entries, unanswered := r.list.Collect(ctx, account)
	texts := []string{}
	for _, e := range lowestRanks(entries) {
		texts = append(texts, e.Text)
	}
	return texts, unanswered, nil
}

// local returns this node's entries for Collect.
func (r *Recorder) local(_ context.Context, account string) (all []entry, _ error) {
	for name, s := range r.samples() {
		if account == "" || account == name {
			entries, _ := s.unexpired(r.opts.Now())
			all = append(all, entries...)
		}
	}
	return lowestRanks(all), nil
}

// lowestRanks removes duplicates and keeps as many entries as fit into one sample. Each entry's
// rank is a random number, so keeping the lowest ranks gives a random selection. The size limit
// applies to the JSON encoding, because the sample must fit into an API response.
func lowestRanks(entries []entry) []entry {
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.Rank, b.Rank) })
	entries = slices.CompactFunc(entries, func(a, b entry) bool { return a.Rank == b.Rank })
	size := 0
	for i, e := range entries {
		encoded, _ := json.Marshal(e.Text) // Encoding a string cannot fail.
		if size += len(encoded) + entryOverhead; i == maxTexts || size > maxSampleBytes {
			return entries[:i]
		}
	}
	return entries
}
