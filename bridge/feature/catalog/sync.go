package catalog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/counterpart"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// These are the values of the "result" label in the metric that counts syncs.
const (
	syncOK     = "ok"
	syncDenied = "denied" // no permission to list templates and SMS signatures (sender names)
	syncFailed = "failed"
)

// syncTimeout is the timeout for syncing one provider account. The timeout is long because the
// API serves only a few pages per second.
const syncTimeout = 10 * time.Minute

// minSyncInterval is the minimum time between a leader's syncs for a missing approval.
const minSyncInterval = 10 * time.Second

// rejectionSyncInterval is the time between the first two syncs after rejections.
const rejectionSyncInterval = time.Minute

// A syncSchedule holds the monotonic times that determine a leader's next syncs.
type syncSchedule struct {
	tried         map[string]time.Time // end of each account's last sync attempt
	policyVersion uint64
	policySince   time.Time             // when this leader first saw policyVersion
	rejected      map[string]rejections // by account
}

// rejections is a period in which a provider account rejected templates or signatures. A whole
// regular interval without any ends it.
type rejections struct {
	latest   time.Time
	interval time.Duration // from the last sync to the next early one
}

// needSync reports whether an early sync is due.
func (r rejections) needSync(lastSync, now time.Time) bool {
	return r.latest.After(lastSync) && now.Sub(lastSync) >= r.interval
}

// noteSync records an attempt to sync. Approved templates and signatures are rejected too, so each
// attempt that follows a rejection doubles the interval.
func (s *syncSchedule) noteSync(account string, now time.Time, every time.Duration) {
	r := s.rejected[account]
	if r.latest.After(s.tried[account]) {
		r.interval = min(max(2*r.interval, rejectionSyncInterval), every)
		s.rejected[account] = r
	}
	s.tried[account] = now
}

// NoteAnswer brings the next sync forward if a route's provider has rejected a template or signature.
// Messages with a withdrawn one fail until the catalog shows the withdrawal, and then wait.
func (a *Accounts) NoteAnswer(route string, answer provider.Answer) {
	if errcode.Has(answer.Err, errcode.BlocksTemplate) {
		a.rejecting.Store(route, true)
	}
}

// Sync periodically fetches the catalog of each provider account in the policy. A catalog lists
// the account's templates and SMS signatures. Sync stores the catalogs in the replicated state.
// It runs on the leader until ctx ends.
func (a *Accounts) Sync(ctx context.Context, current *policy.Current) error {
	s := &syncSchedule{tried: map[string]time.Time{}, rejected: map[string]rejections{}}
	return state.Every(ctx, state.IdleScanInterval, nil, func() {
		if pol, ok := current.LoadLatest(); ok && pol.Doc != nil && a.source != nil {
			a.syncDue(ctx, pol, s)
		}
	})
}

func (a *Accounts) syncDue(ctx context.Context, pol *policy.Policy, s *syncSchedule) {
	if pol.Doc.Sync.Every <= 0 {
		return
	}
	if s.policyVersion != pol.Version {
		s.policyVersion, s.policySince = pol.Version, a.node.Steady()
	}
	a.takeRejections(pol, s)
	for _, account := range catalogAccounts(pol.Doc) {
		if ctx.Err() == nil && a.isDue(pol, account, s) {
			_ = a.syncAccount(ctx, pol.Doc, account) // It logs its error.
			s.noteSync(account, a.node.Steady(), pol.Doc.Sync.Every.Std())
		}
	}
}

// takeRejections moves the routes that NoteAnswer has noted into the schedule.
func (a *Accounts) takeRejections(pol *policy.Policy, s *syncSchedule) {
	now := a.node.Steady()
	for name := range a.rejecting.Range {
		a.rejecting.Delete(name)
		route := pol.Routes[name.(string)]
		if route == nil || !route.HasCatalog() {
			continue
		}
		r := s.rejected[route.Account]
		if now.Sub(r.latest) >= pol.Doc.Sync.Every.Std() {
			r.interval = 0
		}
		r.latest = now
		s.rejected[route.Account] = r
	}
}

// isDue reports whether it is time to fetch an account's catalog.
func (a *Accounts) isDue(pol *policy.Policy, account string, s *syncSchedule) bool {
	every := pol.Doc.Sync.Every.Std()
	last, tried := s.tried[account]
	if s.rejected[account].needSync(last, a.node.Steady()) {
		return true
	}
	if pol.Missing[account] != nil {
		// A new policy often has templates that were approved after the last sync, so sync
		// early. The interval equals the policy's age at the last attempt. It therefore doubles
		// with each attempt.
		interval := min(max(last.Sub(s.policySince), minSyncInterval), every)
		return !tried || a.node.Steady().Sub(last) >= interval
	}
	if tried && a.node.Steady().Sub(last) < every {
		return false
	}
	// Use the stored sync time, so that a new leader does not query all accounts again. A time
	// far in the future comes from a wrong clock and does not count as recent.
	return a.node.Clock().Sub(a.lastSync(account)).Abs() >= every
}

// syncAccount fetches and stores the catalog of one account. It updates the metrics and logs
// failures. A missing permission is logged only at info level, because messages can be sent
// without a catalog.
func (a *Accounts) syncAccount(ctx context.Context, doc *configs.Policy, account string) error {
	syncing, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	found, err := a.fetch(syncing, doc, account)
	if err == nil {
		err = a.record(syncing, doc, found)
	}
	switch {
	case err == nil:
		a.metrics.count(account, syncOK)
	case ctx.Err() != nil: // this node is no longer the leader
	case errors.Is(err, provider.ErrCatalogDenied):
		a.metrics.count(account, syncDenied)
		a.node.Log.InfoContext(ctx, "templates and signatures not synced", "account", account, "err", err)
	default:
		a.metrics.count(account, syncFailed)
		a.node.Log.WarnContext(ctx, "templates and signatures not synced", "account", account, "err", err)
	}
	return err
}

// Refresh fetches the catalogs and carrier registrations of the Alibaba Cloud accounts at once, and
// waits until this node uses them. Any node can call it.
func (a *Accounts) Refresh(ctx context.Context, current *policy.Current) error {
	doc := current.Load().Doc
	if a.source == nil || doc == nil {
		return nil
	}
	a.refreshing.Lock()
	defer a.refreshing.Unlock()
	var failures error
	var fetched []string
	for _, account := range aliyunAccounts(doc) {
		err := a.syncAccount(ctx, doc, account)
		if err == nil {
			fetched = append(fetched, account)
		}
		failures = errors.Join(failures, err)
	}
	if err := a.awaitCatalogs(ctx, current); err != nil {
		return errors.Join(failures, err)
	}
	a.refreshRegistrations(ctx, doc, fetched)
	return failures
}

// awaitCatalogs waits until this node uses the committed catalogs.
func (a *Accounts) awaitCatalogs(ctx context.Context, current *policy.Current) error {
	if err := a.node.CatchUp(ctx); err != nil {
		return err
	}
	const poll = 10 * time.Millisecond
	for {
		if done, err := current.RecheckMissing(); done || err != nil {
			return err
		}
		if !state.Sleep(ctx, poll) {
			return ctx.Err()
		}
	}
}

// fetch reads an account's catalog from the API.
func (a *Accounts) fetch(ctx context.Context, doc *configs.Policy, account string) (*provider.Catalog, error) {
	var found provider.Catalog
	err := tryRoutes(doc, account, func(route string) (err error) {
		found, err = a.source.Catalog(ctx, route)
		return err
	})
	found.Account, found.Kind = account, kindOf(doc, account)
	return &found, err
}

// tryRoutes tries a query on each route of a provider account. It stops at the first success or
// permission error.
func tryRoutes(doc *configs.Policy, account string, query func(route string) error) error {
	err := policy.ErrNoRoute
	for i := range doc.Routes {
		r := &doc.Routes[i]
		if r.Account != account || !r.HasCatalog() {
			continue
		}
		if err = query(r.Name); err == nil || errors.Is(err, provider.ErrCatalogDenied) {
			break
		}
	}
	return err
}

// record commits a catalog and its sync time to the replicated state.
func (a *Accounts) record(ctx context.Context, doc *configs.Policy, found *provider.Catalog) error {
	inPolicy := make(map[string]bool, len(doc.Templates))
	for i := range doc.Templates {
		inPolicy[counterpart.ID(found.Kind, &doc.Templates[i])] = true
	}
	value, err := encodeCatalog(found, func(code string) bool { return inPolicy[code] })
	if err != nil {
		return err
	}
	now := []byte(a.node.Clock().UTC().Format(time.RFC3339))
	for _, it := range []store.PutItem{
		{Space: spaceCatalog, Key: found.Account, Value: value},
		{Space: spaceCatalog, Key: found.Account + seenSuffix, Value: now},
	} {
		if _, err := a.node.PutRecord(ctx, it); err != nil {
			return fmt.Errorf("record the catalog: %w", err)
		}
	}
	return nil
}
