package problems

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"smppbridge/store"
)

const (
	// In this space of the registry, each lasting problem has a record. The metrics that raised the
	// problem do not survive a restart.
	space = "problems"

	rewriteAfter = time.Hour // how far a record's time of the last failure may lag
	saveWithin   = 10 * time.Second
)

type record struct {
	Rule   string    `json:"rule"`
	Object string    `json:"object"`
	Value  float64   `json:"value"`
	Since  time.Time `json:"since"`
	Failed time.Time `json:"failed"`
}

func (k problemKey) String() string { return k.kind + "/" + k.object + "/" + k.name }

// recorded returns the stored problems. It skips the records that only another release can read.
func (m *Monitor) recorded() (map[problemKey]finding, error) {
	count := m.opts.Store.RecordCount(space)
	if count == 0 {
		return nil, nil
	}
	records, err := m.opts.Store.Records(space, "", count)
	if err != nil {
		return nil, fmt.Errorf("read the lasting problems: %w", err)
	}
	found := map[problemKey]finding{}
	for _, stored := range records {
		var x record
		if json.Unmarshal(stored.Value, &x) != nil {
			continue
		}
		if r := ruleByID(x.Rule); r != nil {
			f := newFinding(r, x.Object, x.Value, x.Since)
			f.failed = x.Failed
			found[f.key()] = f
		}
	}
	return found, nil
}

// adopt adds the stored problems to m.active, and marks those that the leader has ended.
func (m *Monitor) adopt(stored map[problemKey]finding) {
	for key, f := range m.active {
		_, was := m.stored[key]
		_, is := stored[key]
		f.withdrawn = was && !is
		m.active[key] = f
	}
	for key, f := range stored {
		if _, known := m.active[key]; !known {
			m.active[key] = f
		}
	}
	m.stored = stored
}

// offerChanges hands the differences between m.active and the registry to Lead. They replace an
// earlier offer.
func (m *Monitor) offerChanges() {
	open := func(f finding) bool {
		return f.rule != nil && f.lasts() && f.RecoveredAt.IsZero() && inPolicy(f, m.opts.Policy())
	}
	var items []store.PutItem
	for key := range m.stored {
		if !open(m.active[key]) {
			items = append(items, store.PutItem{Space: space, Key: key.String()})
		}
	}
	for key, f := range m.active {
		stored := m.stored[key]
		if outdated := stored.rule != f.rule || f.failed.Sub(stored.failed) > rewriteAfter; outdated && open(f) {
			value, _ := json.Marshal(record{f.rule.ID(), f.Object, f.Value, f.Since, f.failed}) // The value is finite.
			items = append(items, store.PutItem{Space: space, Key: key.String(), Value: value})
		}
	}
	select {
	case <-m.changes:
	default:
	}
	if len(items) > 0 {
		m.changes <- &store.Put{Items: items}
	}
}

// Lead stores the lasting problems until ctx ends. Only the leader calls it.
func (m *Monitor) Lead(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case put := <-m.changes:
			if m.opts.Store.ClusterVersion() >= store.Since(put) {
				ctx, cancel := context.WithTimeout(ctx, saveWithin)
				_, _ = m.opts.Cluster.Propose(ctx, put) // After an error, the next evaluation offers the changes again.
				cancel()
			}
		}
	}
}
