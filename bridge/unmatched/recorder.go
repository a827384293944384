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
	Dir   string // folder of the files; it is created when needed
	Nodes gather.Nodes
	Log   *slog.Logger
	Now   func() time.Time
}

// A Recorder holds the samples of one node.
type Recorder struct {
	opts      Options
	list      *gather.List[string, entry]
	byAccount atomic.Pointer[map[string]*sample] // nil until the first policy; the map is immutable
	newPolicy chan struct{}
	saved     map[*sample]uint64 // sample.changes at the last write; only Run uses the map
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

// UsePolicy starts and ends the sampling of accounts. The first call reads their files. Calls must
// not be concurrent.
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

// Add offers a text to the account's sample. The message number is 0 for a refused text. Any other
// number determines the rank, so a message counts once even if several leaders try to send it.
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

// Run updates the files until ctx ends, and once more before it returns.
func (r *Recorder) Run(ctx context.Context) error {
	defer r.save()
	return state.Every(ctx, saveInterval, r.newPolicy, r.save)
}

// save writes the changed samples and deletes all files that are not up to date. So expired texts
// are deleted even if the disk is full.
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
