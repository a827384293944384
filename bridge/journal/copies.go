package journal

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const (
	watchEvery = time.Second // how often Run checks whether a repair is needed
	// compareEvery is how often Run compares the journal with other members. It is also the
	// longest delay before a failed repair is retried.
	compareEvery  = 10 * time.Minute
	statusTimeout = 3 * time.Second // timeout for each of the two waits in Status
)

// Peers carries requests between nodes. *cluster.Node implements it.
type Peers interface {
	Ask(ctx context.Context, node, subject string, request []byte) ([]byte, error)
	Answer(subject string, h func(ctx context.Context, from string, request []byte) ([]byte, error))
}

// Copies repairs a node's journal, which is the searchable message history. The journal has one
// file per day. Copies renames damaged files. It fills gaps (missing periods) from other
// cluster members or from a backup. It also compares each day's message counts with those of
// the other members.
type Copies struct {
	j         *Journal
	cluster   Peers
	others    func() []string
	differing prometheus.Gauge
	exporting sync.Mutex // guards the temporary file of Export

	// Only Run uses these fields.
	tried     map[string]map[Day]string // days already copied from each member
	imported  bool                      // set after a successful Sync, cleared when damage is found
	restored  map[string]bool           // the subdirectories whose backups have been merged
	salvaged  map[Day]bool              // damaged files whose rows were read
	losses    int64                     // dayFiles.losses at the last repair
	turn      uint64                    // selects the day for the next check
	nextCheck time.Time
}

// NewCopies returns a Copies and registers its handlers for requests from other members. The
// function "others" returns the ids of these members.
func NewCopies(j *Journal, cluster Peers, others func() []string) *Copies {
	answerMembers(j, cluster)
	_ = os.Remove(filepath.Join(j.cfg.Dir, exportFile)) // a crash may have left this file behind
	with := promauto.With(j.cfg.Registerer)
	opts := func(name, help string) prometheus.GaugeOpts {
		return prometheus.GaugeOpts{Name: "smppbridge_journal_" + name, Help: help}
	}
	with.NewGaugeFunc(opts("damaged_files", "Damaged day files that are not repaired."), func() float64 { return float64(len(daysSetAside(j))) })
	with.NewGaugeFunc(opts("missing_seconds", "Total length of the periods that are missing from the journal."), func() (seconds float64) {
		for _, g := range j.Missing(time.Time{}, time.Time{}) {
			seconds += g.Until.Sub(g.From).Seconds()
		}
		return seconds
	})
	return &Copies{
		j: j, cluster: cluster, others: others, tried: map[string]map[Day]string{}, restored: map[string]bool{},
		salvaged: map[Day]bool{}, turn: uint64(time.Now().UnixNano() / int64(compareEvery)),
		differing: with.NewGauge(opts("differing_files", "Complete day files whose counts differ on another member.")),
	}
}

// Run repairs the journal and compares it with the other members until ctx ends. Errors are
// logged, and the repair is retried. Call Run only after the node has committed a Raft entry.
// The journal cannot detect a gap until it receives an entry that is newer than the gap.
func (c *Copies) Run(ctx context.Context) error {
	watch, compare := time.NewTicker(watchEvery), time.NewTicker(compareEvery)
	defer watch.Stop()
	defer compare.Stop()
	seen, backoff, due := "", watchEvery, true
	var retry <-chan time.Time
	for {
		if now := c.situation(); now != seen {
			seen, backoff, due = now, watchEvery, true
		}
		if due {
			due, retry = false, nil
			if err := c.round(ctx); err != nil && ctx.Err() == nil {
				c.j.log.InfoContext(ctx, "journal repair will be tried again", "err", err)
				retry, backoff = time.After(backoff), min(2*backoff, compareEvery)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-watch.C:
		case <-retry:
			due = true
		case <-compare.C:
			c.checkOneDay(ctx)
			due = true
		}
	}
}

// situation summarizes the state that repairs depend on. Run starts a repair whenever the
// returned string changes.
func (c *Copies) situation() string {
	return fmt.Sprint(c.j.progress.get().Gaps, len(knownDamage(c.j)), c.j.losses.Load(), c.j.has(restoreDir), c.others())
}

// checkOneDay checks the file of one day. This finds damage in files that no query reads. The
// first day depends on the time, so a restart does not begin with the same days again. The
// checks take at most 5% of the time.
func (c *Copies) checkOneDay(ctx context.Context) {
	if days, began := c.j.Days(), time.Now(); len(days) > 0 && !began.Before(c.nextCheck) {
		c.turn++
		_ = checkFile(ctx, c.j, days[c.turn%uint64(len(days))])
		c.nextCheck = time.Now().Add(pauseFactor * time.Since(began))
	}
}

// Check reads each day file. A day that has lost rows or is damaged becomes a gap, which Run then
// repairs.
func (c *Copies) Check(ctx context.Context) error {
	for _, d := range c.j.Days() {
		_ = checkFile(ctx, c.j, d) // Status names a day that cannot be read.
	}
	return setDamagedAside(ctx, c.j)
}

func (c *Copies) round(ctx context.Context) error {
	if len(knownDamage(c.j)) > 0 {
		if err := setDamagedAside(ctx, c.j); err != nil {
			return err
		}
	}
	if losses := c.j.losses.Load(); losses != c.losses {
		c.j.log.WarnContext(ctx, "journal has lost rows and records a gap", "gaps", c.j.Missing(time.Time{}, time.Time{}))
		c.losses = losses
		c.imported = false
		clear(c.restored)
		clear(c.tried)
		clear(c.salvaged)
	}
	if !c.imported {
		if err := c.j.Sync(ctx); err != nil {
			return err
		}
		c.imported = true
	}
	restoreErr, err := c.restore(ctx), c.copyFromMembers(ctx)
	err = errors.Join(err, removeRepaired(c.j))
	for _, d := range daysSetAside(c.j) {
		if err == nil && !c.salvaged[d] { // no member has the whole day
			err = salvage(ctx, c.j, d)
			c.salvaged[d] = err == nil
		}
	}
	return errors.Join(restoreErr, err)
}

// copyFromMembers fills gaps with data from the other members. It also counts the days on which
// the journals differ. It ignores errors if no gap remains afterwards.
func (c *Copies) copyFromMembers(ctx context.Context) (err error) {
	others, differing := c.others(), map[Day]bool{}
	maps.DeleteFunc(c.tried, func(node string, _ map[Day]string) bool { return !slices.Contains(others, node) })
	for _, node := range others {
		if c.tried[node] == nil {
			c.tried[node] = map[Day]string{}
		}
		r := copyRun{j: c.j, name: node, source: memberSource{c.cluster, node}, tried: c.tried[node]}
		if failure := r.run(ctx); failure != nil {
			err = errors.Join(err, fmt.Errorf("copy from %s: %w", node, failure))
		}
		_, days := r.own.compare(&r.theirs)
		for _, d := range days {
			differing[d] = true
		}
	}
	c.differing.Set(float64(len(differing)))
	if len(c.j.Missing(time.Time{}, time.Time{})) == 0 {
		return nil
	}
	return err
}

// Status describes a node's journal.
type Status struct {
	Inventory
	BacklogBytes int64        `json:"backlog_bytes"` // size of the message updates not yet in the journal
	Damaged      []Day        `json:"damaged"`       // days whose damaged files are not repaired yet
	Members      []Comparison `json:"members"`
	Behind       float64      `json:"behind_seconds,omitempty"` // see Page.Behind
}

// A Comparison compares this node's journal with the journal of another member. It covers only
// days that are complete on both nodes.
type Comparison struct {
	Node      string `json:"node"`
	Same      int    `json:"same"` // number of days on which both journals agree
	Different []Day  `json:"different,omitempty"`
	Missing   []Gap  `json:"missing,omitempty"` // periods that the member's journal lacks
	Error     string `json:"error,omitempty"`   // why the member could not be queried
}

// Status first brings the journal up to date. It then lists the journal's days and compares
// them with those of the other members.
func (c *Copies) Status(ctx context.Context) (Status, error) {
	importing, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var behind float64
	if c.j.Sync(importing) != nil {
		behind = c.j.behind()
	}
	own, err := takeInventory(ctx, c.j)
	others := c.others()
	s := Status{Inventory: own, Behind: behind, BacklogBytes: c.j.Backlog(), Damaged: daysSetAside(c.j), Members: make([]Comparison, len(others))}
	asking, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var all sync.WaitGroup
	for i, node := range others {
		all.Go(func() {
			theirs, err := memberSource{c.cluster, node}.inventory(asking, copyRequest{AtLeast: own.Position})
			m := Comparison{Node: node, Missing: theirs.Missing}
			if m.Same, m.Different = own.compare(&theirs); err != nil {
				m.Error = err.Error()
			}
			s.Members[i] = m
		})
	}
	all.Wait()
	return s, err
}
