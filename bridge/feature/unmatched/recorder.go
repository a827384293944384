package unmatched

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/cluster/gather"
	"smppbridge/configs"
	"smppbridge/store"
)

const saveInterval = time.Minute

// Options configures a Recorder.
type Options struct {
	Dir   string // directory for the sample files, created on demand
	Nodes gather.Nodes
	Log   *slog.Logger
	Now   func() time.Time
}

// A Recorder keeps a random sample of the message texts that match no template. It has one
// sample per account, and covers only this node.
type Recorder struct {
	opts      Options
	list      *gather.List[string, entry]
	byAccount atomic.Pointer[map[string]*sample] // immutable map, nil until UsePolicy is called
	newPolicy chan struct{}
	saved     map[*sample]uint64 // each sample's change counter at the last save (owned by Run)
}

// New returns a Recorder. It keeps no texts until UsePolicy is called.
func New(opts Options) *Recorder {
	r := &Recorder{opts: opts, newPolicy: make(chan struct{}, 1)}
	r.list = gather.NewList(opts.Nodes, "unmatched", r.local)
	return r
}

func (r *Recorder) samples() map[string]*sample {
	if all := r.byAccount.Load(); all != nil {
		return *all
	}
	return nil
}

// UsePolicy starts sampling for the accounts that have the setting "learn", and stops sampling
// for all others. The first call also loads the saved samples. UsePolicy must not be called
// concurrently.
func (r *Recorder) UsePolicy(p *configs.Policy) {
	retentions := map[string]time.Duration{}
	for i := range p.Accounts {
		if a := &p.Accounts[i]; a.Learn > 0 {
			retentions[a.SystemID] = a.Learn.Std()
		}
	}
	old, next := r.samples(), map[string]*sample{}
	for account, retention := range retentions {
		s := old[account]
		if s == nil {
			s = &sample{ranks: map[uint64]bool{}}
			r.opts.Log.Info("keeping unmatched texts", "system_id", account, "learn", retention.String())
		}
		s.setLimits(retention, min(maxSampleBytes, maxNodeBytes/len(retentions)))
		if old == nil {
			if err := readFile(r.path(account), s); err != nil {
				r.opts.Log.Warn("unmatched texts not read", "system_id", account, "err", err)
			}
		}
		next[account] = s
	}
	r.byAccount.Store(&next)
	state.Signal(r.newPolicy)
}

// Add gives a text a random rank and adds it to the account's sample. A full sample keeps only
// the texts with the lowest ranks.
//
// The argument n is the message number, or 0 if the message was refused. If n is not 0, the
// rank is derived from n. The message then has the same rank on all nodes, so it is counted
// only once even if several leaders try to send it.
func (r *Recorder) Add(account, text string, n store.Number) {
	s := r.samples()[account]
	if s == nil || len(text) > maxTextBytes || strings.TrimSpace(text) == "" {
		return
	}
	rank := rand.Uint64()
	if n != 0 {
		rank = rand.NewPCG(0, uint64(n)).Uint64()
	}
	s.add(entry{Rank: rank, At: r.opts.Now().Unix(), Text: text})
}

// Run saves the samples periodically until ctx ends. It saves them once more before it returns.
func (r *Recorder) Run(ctx context.Context) error {
	defer r.save()
	return state.Every(ctx, saveInterval, r.newPolicy, r.save)
}

// save writes each changed sample to its file, and deletes all outdated files. If a write
// fails, the sample's old file is deleted too. Otherwise texts could stay on disk after their
// retention period.
func (r *Recorder) save() {
	samples := r.samples()
	if samples == nil {
		return
	}
	saved, upToDate := map[*sample]uint64{}, map[string]bool{}
	for account, s := range samples {
		entries, changes := s.unexpired(r.opts.Now())
		if len(entries) == 0 {
			continue
		}
		if changes != r.saved[s] {
			if err := writeFile(r.path(account), entries); err != nil {
				r.opts.Log.Warn("unmatched texts not written", "system_id", account, "err", err)
				continue
			}
		}
		saved[s], upToDate[r.path(account)] = changes, true
	}
	r.saved = saved
	if err := r.deleteFilesExcept(upToDate); err != nil {
		r.opts.Log.Warn("unmatched texts not deleted", "err", err)
	}
}
