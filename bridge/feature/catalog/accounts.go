package catalog

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	// maxCatalogAge is how long a catalog (see Accounts) stays in use without being fetched
	// again. After that time, the bridge treats all templates and SMS signatures (sender names)
	// as approved. The provider's API still rejects any message that uses an unapproved one.
	maxCatalogAge = 24 * time.Hour

	// recheckInterval is how often a node checks whether a catalog has become older than maxCatalogAge.
	recheckInterval = time.Minute
)

// Accounts holds a catalog for each provider account in the policy. A catalog lists the
// templates and SMS signatures that are registered with the provider. On the leader,
// [Accounts.Sync] fetches the catalogs from the API and writes them to the replicated store. On
// every node, [Accounts.Follow] reads them from that store.
type Accounts struct {
	node    *state.Node
	source  provider.CatalogSource // nil disables the sync
	metrics *syncMetrics
	known   atomic.Pointer[knownCatalogs]

	refreshing sync.Mutex // keeps operators' requests within the API's rate limit

	// rejecting holds the names of the routes that NoteAnswer has noted since Sync last looked.
	rejecting sync.Map
}

// knownCatalogs holds the catalogs that this node has read from its store. It is immutable, and
// is replaced when the records change.
type knownCatalogs struct {
	byAccount map[string]*KnownCatalog
	records   map[string][]byte // the encoded catalog of each account

	approved map[string]func() *template.Set // keyed by account; see compileOnDemand
}

// NewAccounts returns an Accounts value that has no catalogs yet. A nil source disables the
// sync. The metrics registerer can be nil.
func NewAccounts(node *state.Node, source provider.CatalogSource, reg prometheus.Registerer) *Accounts {
	a := &Accounts{node: node, source: source, metrics: newSyncMetrics(reg)}
	a.known.Store(&knownCatalogs{})
	return a
}

// Missing compares a policy with the catalogs in this node's store. For each provider account,
// it returns the templates and SMS signatures that the account cannot use. Package policy calls
// Missing before a policy takes effect. Missing must not be called concurrently.
func (a *Accounts) Missing(doc *configs.Policy) map[string]*policy.Missing {
	a.metrics.init(doc)
	known := a.read(doc, a.known.Load())
	a.known.Store(known)
	all := map[string]*policy.Missing{}
	for _, account := range catalogAccounts(doc) {
		k := known.byAccount[account]
		if k == nil { // The order of a template's values can be unknown without a catalog too.
			k = &KnownCatalog{Catalog: provider.Catalog{Account: account, Kind: kindOf(doc, account)}}
		}
		m := k.missing(doc)
		if len(m.Templates)+len(m.Signatures)+len(m.SignaturesOf)+len(m.TencentTexts) > 0 {
			all[account] = m
		}
	}
	return all
}

// Stored returns the readable catalogs that a store has of a policy's provider accounts. It needs no
// running bridge.
func Stored(st *store.Store, doc *configs.Policy) (list []*provider.Catalog) {
	for _, account := range catalogAccounts(doc) {
		r, ok := st.Record(spaceCatalog, account)
		if !ok {
			continue
		}
		c, err := decodeCatalog(r.Value)
		if err == nil && c.Kind == kindOf(doc, account) {
			list = append(list, c)
		}
	}
	return list
}

// read loads the catalogs of the policy's provider accounts from this node's store. Decoding is
// expensive, so unchanged catalogs are reused from the previous result.
func (a *Accounts) read(doc *configs.Policy, last *knownCatalogs) *knownCatalogs {
	now := a.node.Clock()
	next := &knownCatalogs{byAccount: map[string]*KnownCatalog{}, records: map[string][]byte{}, approved: map[string]func() *template.Set{}}
	for _, account := range catalogAccounts(doc) {
		r, ok := a.node.Store.Record(spaceCatalog, account)
		if !ok {
			continue
		}
		k := KnownCatalog{Seen: a.lastSync(account)}
		if k.Seen.IsZero() {
			k.Seen = store.FromMillis(r.At)
		}
		var approved func() *template.Set
		if old := last.byAccount[account]; old != nil && bytes.Equal(last.records[account], r.Value) {
			k.Catalog, approved = old.Catalog, last.approved[account]
		} else if decoded, err := decodeCatalog(r.Value); err == nil {
			k.Catalog, approved = *decoded, compileOnDemand(*decoded)
		} else {
			a.node.Log.Error("cannot decode a stored catalog", "err", err)
			continue
		}
		// Skip the catalog if the account name now refers to a different provider.
		if k.Kind != kindOf(doc, account) {
			continue
		}
		k.Heeds = doc.Sync.Every > 0 && now.Sub(k.Seen) < maxCatalogAge
		next.byAccount[account], next.records[account] = &k, r.Value
		if k.Kind == "" { // Other providers write their variables differently.
			next.approved[account] = approved
		}
		k.Mismatches = k.findMismatches(doc)
		a.logMismatches(last.byAccount[account], &k)
	}
	return next
}

// Follow compares the current policy with the catalogs whenever a stored catalog changes. It
// runs until ctx ends.
func (a *Accounts) Follow(ctx context.Context, current *policy.Current) error {
	changed, stop := a.node.Store.Watch(store.WatchRegistry)
	defer stop()
	checkedVersion, checkedAt := uint64(0), a.node.Steady()
	return state.Every(ctx, state.IdleScanInterval, changed, func() {
		version := a.node.Store.RegistryVersion()
		if version == checkedVersion && a.node.Steady().Sub(checkedAt) < recheckInterval {
			return
		}
		done, err := current.RecheckMissing()
		if err != nil {
			a.node.Log.ErrorContext(ctx, "cannot compare the policy with the catalogs", "err", err)
		}
		// Record a failed check too. It is then retried only after the next change or after
		// recheckInterval.
		if done || err != nil {
			checkedVersion, checkedAt = version, a.node.Steady()
		}
	})
}

// aliyunAccounts returns the sorted names of the Alibaba Cloud accounts that a policy's routes
// use. The policy can be nil.
func aliyunAccounts(doc *configs.Policy) []string {
	return slices.DeleteFunc(catalogAccounts(doc), func(account string) bool { return kindOf(doc, account) != "" })
}

// kindOf identifies an account's provider, as in provider.Catalog.Kind. It returns "" for
// Alibaba Cloud.
func kindOf(doc *configs.Policy, account string) string {
	for i := range doc.Routes {
		if r := &doc.Routes[i]; r.Account == account && r.HasCatalog() && r.Kind != configs.KindDysmsapi {
			return r.Kind
		}
	}
	return ""
}

// catalogAccounts returns the sorted names of all provider accounts that have a catalog.
func catalogAccounts(doc *configs.Policy) []string {
	if doc == nil {
		return nil
	}
	names := map[string]bool{}
	for i := range doc.Routes {
		if r := &doc.Routes[i]; r.HasCatalog() {
			names[r.Account] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}
