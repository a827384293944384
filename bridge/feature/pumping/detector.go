// Package pumping detects SMS pumping. In this fraud, an attacker triggers many messages to
// certain phone numbers and receives part of the fees.
//
// The leader counts accepted messages in the background by reading them from the store, so
// counting does not slow down submits. The leader saves the counts and its read position in the
// registry, the replicated key-value store. A new leader continues from the saved position.
//
// A prefix's limit is a sum. A fixed margin ignores small amounts. A multiple of the prefix's
// earlier peak allows monthly bills, sales and backlogs. For a block of numbers, a multiple of
// another busy block's count allows regional campaigns.
//
// A submit to a paused prefix gets ESME_RSUBMITFAIL. After ESME_RTHROTTLED, a client might delay
// its other messages too.
//
//	detector.go  reads messages, pauses phone number prefixes and saves the counts
//	traffic.go   counts an account's messages by prefix, and learns the usual traffic (the baseline)
//	limits.go    decides which prefixes have too much traffic
//	expect.go    lets operators announce traffic to a country
package pumping

import (
	"context"
	"encoding/json"
	"math"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/feature/kept"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	spaceTraffic  = "pumping"          // registry namespace with one record per account
	spacePosition = "pumping_position" // registry namespace for the read position
	keyPosition   = "last"

	checkEvery = 5 * time.Second
	saveEvery  = 10 * time.Minute
	readSize   = 1000 // messages per read transaction

	maxSuspects = 100 // maximum number of reported prefixes per account
	// The detector stops pausing prefixes when maxPauses pauses exist. The total number of
	// pauses is limited, and operators must still be able to add their own.
	maxPauses = 5000
)

// A Detector looks for SMS pumping in the traffic of ESME accounts. The policy setting
// "pumping" enables detection for an account.
type Detector struct {
	node   *state.Node
	policy *policy.Current
	gauge  *prometheus.GaugeVec

	// Only Lead uses these fields.
	accounts map[string]*traffic // nil until the saved message counts are loaded
	last     store.Number        // the read position: the last message that was read
	saved    time.Time
	reported map[series]bool
}

// A series identifies a suspected prefix of an account.
type series struct{ account, digits string }

// masked returns the prefix as logs and metrics show it.
func (s series) masked() string { return provider.MaskPrefixes("+" + s.digits) }

// NewDetector returns a Detector. The registerer may be nil.
func NewDetector(node *state.Node, current *policy.Current, reg prometheus.Registerer) *Detector {
	return &Detector{node: node, policy: current, gauge: promauto.With(reg).NewGaugeVec(prometheus.GaugeOpts{
		Name: "smppbridge_pumping_suspected",
		Help: "1 while an account's traffic to a prefix is far above its usual level, or is paused for that reason. Leader only.",
	}, []string{"account", "prefix"})}
}

// Lead checks the traffic until ctx ends.
func (d *Detector) Lead(ctx context.Context) error {
	defer func() { d.accounts = nil; d.report(nil) }()
	return state.Every(ctx, checkEvery, nil, func() {
		if err := d.round(ctx); err != nil && ctx.Err() == nil {
			d.node.Log.ErrorContext(ctx, "cannot check for SMS pumping", "err", err)
			d.accounts = nil // The next round starts from the saved counts.
		}
	})
}

func (d *Detector) round(ctx context.Context) error {
	p := d.policy.Load()
	if p == nil {
		return nil
	}
	if d.accounts == nil {
		if err := d.load(); err != nil {
			return err
		}
	}
	if err := d.selectAccounts(ctx, p); err != nil {
		return err
	}
	if err := d.applyAnnouncements(ctx); err != nil {
		return err
	}
	if len(d.accounts) == 0 {
		d.last = d.node.Store.LastNumber()
		d.report(nil)
		return nil
	}
	if err := d.read(ctx, p); err != nil {
		return err
	}
	found := map[series]bool{}
	for id, t := range d.accounts {
		if err := d.check(ctx, p.Accounts[id], t, found); err != nil {
			return err
		}
	}
	d.report(found)
	if d.node.Steady().Sub(d.saved) < saveEvery {
		return nil
	}
	return d.saveAll(ctx)
}

// load reads the saved message counts and the read position.
func (d *Detector) load() error {
	records, err := d.node.Store.Records(spaceTraffic, "", math.MaxInt)
	d.accounts, d.last = map[string]*traffic{}, d.node.Store.LastNumber()
	for _, r := range records {
		// An invalid record is skipped, so counting for its account restarts at zero.
		if t := new(traffic); json.Unmarshal(r.Value, t) == nil {
			d.accounts[r.Key] = t
		}
	}
	position, _ := d.node.Store.Record(spacePosition, keyPosition)
	if n, err := strconv.ParseUint(string(position.Value), 10, 64); err == nil && len(records) > 0 {
		d.last = store.Number(n)
	}
	return err
}

func enabled(a *policy.Account) bool {
	return a != nil && (a.Pumping == configs.PumpingAlert || a.Pumping == configs.PumpingPause)
}

// selectAccounts starts tracking the accounts that have detection enabled. It deletes the
// message counts of all other accounts.
func (d *Detector) selectAccounts(ctx context.Context, p *policy.Policy) error {
	for id, a := range p.Accounts {
		if enabled(a) && d.accounts[id] == nil {
			d.accounts[id], d.saved = &traffic{unsaved: true}, time.Time{}
		}
	}
	for id := range d.accounts {
		if !enabled(p.Accounts[id]) {
			delete(d.accounts, id)
			if _, err := d.node.PutRecord(ctx, store.PutItem{Space: spaceTraffic, Key: id}); err != nil {
				return err
			}
		}
	}
	return nil
}

// read counts the messages that were accepted after the read position.
func (d *Detector) read(ctx context.Context, p *policy.Policy) error {
	wants := func(account []byte) bool { return d.accounts[string(account)] != nil }
	for end := d.node.Store.LastNumber(); d.last < end && ctx.Err() == nil; {
		items, last, err := store.ReadAccepted(d.node.Store, d.last, readSize, wants)
		if err != nil || last == d.last {
			return err
		}
		for i := range items {
			it := &items[i]
			// A kept text costs nothing. Its copy counts.
			if t := d.accounts[it.Message.Account]; it.Number > t.Last && !kept.IsSingle(&it.Message) {
				t.advance(it.Status.AcceptedAt / 60_000)
				t.add(p.Accounts[it.Message.Account].InternationalNumber(&it.Message))
				t.Last, t.unsaved = it.Number, true
			}
		}
		d.last = last
	}
	return ctx.Err()
}

// check finds the phone number prefixes that get too many messages from an account. Depending
// on the policy, it pauses sending to these prefixes. It also notices when an operator has
// lifted such a pause. All paused or suspected prefixes are added to the map "found".
func (d *Detector) check(ctx context.Context, a *policy.Account, t *traffic, found map[series]bool) error {
	pauses, err := d.policy.LoadPauses()
	if err != nil {
		return err
	}
	t.advance(d.node.Clock().Unix() / 60)
	resumed, limit := false, len(found)+maxSuspects
	for _, p := range t.Prefixes {
		if p.Paused && pauses.Has(policy.PausePrefix, policy.PrefixName(a.SystemID, p.Digits)) {
			found[series{a.SystemID, p.Digits}] = true
		} else if p.Paused {
			t.resume(p, a.CountryCode)
			resumed = true
		}
	}
	var items []store.PutItem
	suspects := t.suspects(a.CountryCode)
	for _, s := range suspects[:min(len(suspects), max(0, limit-len(found)))] {
		labels := series{a.SystemID, s.Digits}
		pause := a.Pumping == configs.PumpingPause && len(pauses.List) < maxPauses
		if found[labels] = true; !d.reported[labels] {
			d.node.Log.WarnContext(ctx, "suspected SMS pumping", "system_id", a.SystemID, "prefix", labels.masked(), "reason", s.reason, "paused", pause)
		}
		if !pause {
			continue
		}
		x := policy.Pause{Kind: policy.PausePrefix, Name: policy.PrefixName(a.SystemID, s.Digits), Mode: policy.PauseRefuse,
			By: "smppbridged", Reason: "suspected SMS pumping: " + s.reason, At: d.node.Now()}
		item, err := x.PutItem()
		if err != nil {
			return err
		}
		// An operator may have paused this prefix already. Do not overwrite that pause.
		item.Absent = true
		items = append(items, item)
		t.pause(s.prefix)
	}
	if !resumed && len(items) == 0 {
		return nil
	}
	return d.save(ctx, a.SystemID, t, items)
}

// save commits an account's message counts and new pauses in one command. So a prefix's Paused
// flag is always stored together with the pause itself. Detector.check relies on this: a flag
// without a pause means that an operator has lifted the pause.
func (d *Detector) save(ctx context.Context, account string, t *traffic, pauses []store.PutItem) error {
	value, err := t.encode()
	if err != nil {
		return err
	}
	if _, err := d.node.Commit(ctx, &store.Put{Items: append(pauses, store.PutItem{Space: spaceTraffic, Key: account, Value: value})}); err != nil {
		return err
	}
	if t.unsaved = false; len(pauses) == 0 {
		return nil
	}
	return d.node.CatchUp(ctx)
}

// saveAll first saves all changed message counts and then saves the read position. If the node
// crashes between these steps, some messages are read again. The field traffic.Last ensures
// that no message is counted twice.
func (d *Detector) saveAll(ctx context.Context) error {
	for id, t := range d.accounts {
		if t.unsaved {
			if err := d.save(ctx, id, t, nil); err != nil {
				return err
			}
		}
	}
	d.saved = d.node.Steady()
	_, err := d.node.PutRecord(ctx, store.PutItem{Space: spacePosition, Key: keyPosition, Value: strconv.AppendUint(nil, uint64(d.last), 10)})
	return err
}

// report sets the gauge to 1 for the given prefixes. It deletes the series of all other
// prefixes.
func (d *Detector) report(found map[series]bool) {
	for s := range d.reported {
		if !found[s] {
			d.gauge.DeleteLabelValues(s.account, s.masked())
		}
	}
	// Several blocks can have the same masked label, so the deletions must come first.
	for s := range found {
		d.gauge.WithLabelValues(s.account, s.masked()).Set(1)
	}
	d.reported = found
}
