// Package kept finds the texts that an account with keep_unmatched has kept, for the warning and for
// the button that sends them.
//
// The state has no list of them: they are failed messages that still have their texts. So each node
// reads the new messages of such accounts. Package again alone decides which texts are sent.
package kept

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/journal/forget"
)

const (
	errNoTemplate = "031"

	scheduleSlack = 30_000 // ms by which equal schedules may differ, as in package again

	readSize       = 4096 // messages in one transaction
	readsPerScrape = 25   // After a start, the next scrape continues where this one has stopped.
)

// An Index holds the kept texts of all accounts. It is a prometheus.Collector.
type Index struct {
	store     *store.Store
	policy    func() *configs.Policy
	retention time.Duration
	seed      maphash.Seed

	count, deletion *prometheus.Desc

	mu       sync.Mutex
	accounts map[string]*account // guarded by mu, with all that they hold
}

type account struct {
	last   store.Number       // the last message that was read
	texts  []*text            // in the order of acceptance
	unsent map[uint64][]*text // by the hash of phone and text
}

// A text is a kept text, or a long one that the dispatcher has not matched yet. Its times are in Unix ms.
type text struct {
	number                       store.Number
	hash                         uint64
	phone                        string
	acceptedAt, sendAt, failedAt int64 // failedAt is 0 until it is kept
	sent                         bool  // a copy or the client's repeat stands for it
}

// New returns an Index. The function returns the policy in force, or nil.
func New(s *store.Store, inForce func() *configs.Policy, retention time.Duration) *Index {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("smppbridge_bridge_"+name, help, []string{"account"}, nil)
	}
	return &Index{
		store: s, policy: inForce, retention: retention, seed: maphash.MakeSeed(), accounts: map[string]*account{},
		count: desc("kept_texts", "Texts without a template that are kept and not yet sent, for each account with keep_unmatched."),
		deletion: desc("kept_texts_deletion_timestamp_seconds",
			"Time at which the oldest of the account's kept texts is deleted, or 0 if it has none."),
	}
}

// A Summary describes the kept texts of an account that are not yet sent.
type Summary struct {
	Unsent    int
	DeletedAt time.Time // of the oldest one
}

// Find returns the account's kept texts that were accepted since the given time, also the sent ones.
func (x *Index) Find(ctx context.Context, settings *configs.Account, since time.Time) (numbers []store.Number, s Summary, err error) {
	for more := true; more; {
		x.mu.Lock() // A scrape can run between two reads.
		more, err = x.read(settings)
		x.mu.Unlock()
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, s, err
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	a := x.of(settings)
	s, err = x.review(a)
	for _, t := range a.texts {
		if t.failedAt != 0 && t.acceptedAt >= since.UnixMilli() {
			numbers = append(numbers, t.number)
		}
	}
	return numbers, s, err
}

// Describe implements prometheus.Collector.
func (x *Index) Describe(ch chan<- *prometheus.Desc) {
	ch <- x.count
	ch <- x.deletion
}

// Collect implements prometheus.Collector. It ignores errors of the store, which Store.Figures logs
// in the same scrape.
func (x *Index) Collect(ch chan<- prometheus.Metric) {
	x.mu.Lock()
	defer x.mu.Unlock()
	accounts, exists := cmp.Or(x.policy(), &configs.Policy{}).Accounts, map[string]bool{}
	for i := range accounts {
		settings := &accounts[i]
		if exists[settings.SystemID] = true; !settings.KeepUnmatched {
			continue
		}
		for reads, more := 0, true; more && reads < readsPerScrape; reads++ {
			more, _ = x.read(settings)
		}
		s, _ := x.review(x.of(settings))
		ch <- prometheus.MustNewConstMetric(x.count, prometheus.GaugeValue, float64(s.Unsent), settings.SystemID)
		ch <- prometheus.MustNewConstMetric(x.deletion, prometheus.GaugeValue, float64(max(0, s.DeletedAt.Unix())), settings.SystemID)
	}
	maps.DeleteFunc(x.accounts, func(name string, _ *account) bool { return !exists[name] })
}

func (x *Index) of(settings *configs.Account) *account {
	if x.accounts[settings.SystemID] == nil {
		x.accounts[settings.SystemID] = &account{unsent: map[uint64][]*text{}}
	}
	return x.accounts[settings.SystemID]
}

// read reads the next messages of an account, and reports whether there may be more.
func (x *Index) read(settings *configs.Account) (more bool, err error) {
	a := x.of(settings)
	items, last, err := store.ReadAccepted(x.store, a.last, readSize, func(name []byte) bool { return string(name) == settings.SystemID })
	if err != nil {
		return false, err
	}
	for i := range items {
		x.add(a, settings, &items[i])
	}
	more, a.last = last-a.last >= readSize, last
	return more, nil
}

// add notes that a message stands for earlier texts, and may be kept itself.
func (x *Index) add(a *account, settings *configs.Account, it *store.DueItem) {
	m := &it.Message
	unmatched := m.KeepText && m.TemplateCode == "" && mayBeKept(&it.Status)
	if !unmatched && len(a.unsent) == 0 {
		return
	}
	words := m.Text
	if len(m.Parts) > 0 {
		words, _ = policy.DecodeJoined(m.DataCoding, policy.AlphabetNamed(settings.DefaultAlphabet), m.Text)
	}
	hash := maphash.String(x.seed, m.Phone+" "+words)
	for _, t := range a.unsent[hash] {
		t.sent = t.sent || t.isRepeatedBy(it)
	}
	if unmatched && !template.MentionsCode(words) {
		t := &text{number: it.Number, hash: hash, phone: strings.Clone(m.Phone), acceptedAt: it.Status.AcceptedAt, sendAt: m.SendAt}
		a.texts, a.unsent[hash] = append(a.texts, t), append(a.unsent[hash], t)
	}
	a.dropUnsent(hash, func(t *text) bool { return t.sent })
}

// mayBeKept reports whether a message without a template has failed for that reason, or still can.
func mayBeKept(s *store.Status) bool {
	return s.Attempt == 0 && (s.State != store.StateFinal || s.Err == errNoTemplate)
}

// isRepeatedBy reports whether a later message with the same phone and text stands for t. While the
// schedule of t is ahead, a message for another time is another reminder.
func (t *text) isRepeatedBy(later *store.DueItem) bool {
	m := &later.Message
	switch {
	case t.sendAt <= later.Status.AcceptedAt:
		return true
	case m.Resends != 0:
		return m.Resends == t.number
	}
	// A relative schedule moves with its submit.
	moved, waited := m.SendAt-t.sendAt, later.Status.AcceptedAt-t.acceptedAt
	return m.SendAt == 0 || max(moved, -moved) <= scheduleSlack || max(moved-waited, waited-moved) <= scheduleSlack
}

func (a *account) dropUnsent(hash uint64, drop func(*text) bool) {
	if a.unsent[hash] = slices.DeleteFunc(a.unsent[hash], drop); len(a.unsent[hash]) == 0 {
		delete(a.unsent, hash)
	}
}

// review drops the texts that are deleted or have found a template, and sums up the others.
func (x *Index) review(a *account) (s Summary, err error) {
	forgotten, now := forget.Hidden(x.store), store.FromMillis(x.store.Clock())
	a.texts = slices.DeleteFunc(a.texts, func(t *text) bool {
		if t.failedAt != 0 && now.Before(x.deletedAt(t)) {
			return false
		}
		_, status, failed := x.store.Lookup(t.number)
		if failed != nil && !errors.Is(failed, store.ErrNotFound) {
			err = failed
			return false
		}
		if failed != nil || !mayBeKept(&status) {
			a.dropUnsent(t.hash, func(other *text) bool { return other == t })
			return true
		}
		if status.State == store.StateFinal {
			t.failedAt = status.ChangedAt
		}
		return false
	})
	for _, t := range a.texts {
		if t.failedAt == 0 || t.sent || forgotten(t.phone, store.FromMillis(t.acceptedAt)) {
			continue
		}
		if s.Unsent++; s.Unsent == 1 || x.deletedAt(t).Before(s.DeletedAt) {
			s.DeletedAt = x.deletedAt(t)
		}
	}
	return s, err
}

// deletedAt returns the earliest time at which the leader purges t.
func (x *Index) deletedAt(t *text) time.Time { return store.FromMillis(t.failedAt).Add(x.retention) }
