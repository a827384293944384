package refusalcount

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"smppbridge/cluster/gather"
)

// retention is how long package refusallog keeps the records.
const retention = 7 * 24 * time.Hour

// A resolution is a length of time for which a Tally has sums.
type resolution int

const (
	minutes resolution = iota
	hours
)

func (r resolution) step() time.Duration { return [...]time.Duration{time.Minute, time.Hour}[r] }
func (r resolution) kept() time.Duration { return [...]time.Duration{2 * time.Hour, retention}[r] }

// A Tally holds the sums of one node's refusals. It is a refusallog.Counter.
type Tally struct {
	// PolicySince returns when the policy in force was stored, in Unix ms. New sums begin then, so
	// that a count can tell its refusals from those of the policy before. Set it before the first use.
	PolicySince func() int64

	silent func(node string) bool
	now    func() time.Time
	nodes  *gather.List[search, item]

	// A count takes mu for one history at a time, so that it never holds up a refusal.
	mu        sync.Mutex
	loaded    bool                 // guarded by mu
	histories []*history           // only grows; guarded by mu, like the cells of each history
	byKind    map[kind]*history    // guarded by mu
	dropped   map[string]time.Time // each account's newest dropped record, guarded by mu
}

type kind struct{ account, reason string }

// A history holds the refusals of one account and reason.
type history struct {
	kind
	cells [2][]cell // for each resolution, the oldest first
}

// A cell sums up the refusals of one minute or hour. Times are in Unix ms.
type cell struct{ count, first, last int64 }

func (c cell) plus(other cell) cell {
	if c.count == 0 {
		return other
	}
	return cell{c.count + other.count, min(c.first, other.first), max(c.last, other.last)}
}

// New makes a Tally, and registers its handler for the counts of other nodes. The count for a page
// does not ask a node that is silent.
func New(nodes gather.Nodes, silent func(node string) bool, now func() time.Time) *Tally {
	t := &Tally{silent: silent, now: now, byKind: map[kind]*history{}, dropped: map[string]time.Time{}}
	t.PolicySince = func() int64 { return 0 }
	nodes.Transport = pageTransport{nodes.Transport, t}
	t.nodes = gather.NewList(nodes, "refusal-sums", t.countLocal)
	return t
}

// Add counts a refusal.
func (t *Tally) Add(account, reason string, at time.Time) {
	now, one := t.now(), cell{1, at.UnixMilli(), at.UnixMilli()}
	split := t.PolicySince()
	t.mu.Lock()
	defer t.mu.Unlock()
	h := t.history(kind{account, reason})
	h.add(minutes, one, now, split)
	h.add(hours, one, now, split)
}

func (t *Tally) history(k kind) *history {
	h := t.byKind[k]
	if h == nil {
		h = &history{kind: k}
		t.byKind[k], t.histories = h, append(t.histories, h)
	}
	return h
}

// add merges c into the cell of its time, on the same side of split. It forgets the cells that have
// expired.
func (h *history) add(r resolution, c cell, now time.Time, split int64) {
	oldest := now.Add(-r.kept()).UnixMilli()
	if c.last < oldest {
		return
	}
	cells, step := h.cells[r], r.step().Milliseconds()
	for len(cells) > 0 && cells[0].last < oldest {
		cells = cells[1:]
	}
	start := func(c cell) int64 {
		at := c.first - c.first%step
		if c.first >= split {
			return max(at, split)
		}
		return at
	}
	i, found := slices.BinarySearchFunc(cells, c, func(a, b cell) int { return cmp.Compare(start(a), start(b)) })
	if !found {
		cells = slices.Insert(cells, i, cell{})
	}
	cells[i] = cells[i].plus(c)
	h.cells[r] = cells
}

// Dropped notes that records of an account were dropped, up to a time. The account "" means all.
func (t *Tally) Dropped(account string, until time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if until.After(t.dropped[account]) {
		t.dropped[account] = until
	}
}

// Load adds the refusals that were stored before the node started. The function read passes them to
// add. After an error, nothing is added, and Load can be called again. After a success, it does
// nothing. Until then, this node answers no count. Calls must not overlap.
func (t *Tally) Load(read func(add func(account, reason string, at time.Time)) error) error {
	if t.isLoaded() {
		return nil
	}
	now, split := t.now(), t.PolicySince()
	stored := &Tally{now: func() time.Time { return now }, byKind: map[kind]*history{}}
	stored.PolicySince = func() int64 { return split }
	if err := read(stored.Add); err != nil {
		return err
	}
	for _, from := range stored.histories {
		t.mu.Lock()
		h := t.history(from.kind)
		for r, cells := range from.cells {
			for _, c := range cells {
				h.add(resolution(r), c, now, split)
			}
		}
		t.mu.Unlock()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.loaded = true
	return nil
}

func (t *Tally) isLoaded() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.loaded
}
