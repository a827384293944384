package catalog

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	registrationInterval = time.Hour
	// refreshTimeout limits the queries of one account while an operator waits.
	refreshTimeout = 10 * time.Second
	// A provider account can have SMS signatures (sender names) that the policy does not use.
	// At most maxUnusedSignatures of them are queried.
	maxUnusedSignatures = 100
)

// RegistrationsOf returns the registration state of a signature at each mobile carrier, in the
// order of [provider.Carriers].
func (s *Status) RegistrationsOf(signature string) (list []provider.Registration) {
	for _, carrier := range provider.Carriers() {
		r := provider.Registration{Signature: signature, Carrier: carrier, State: provider.RegistrationUnknown}
		known := s.Registrations[signature]
		if i := slices.IndexFunc(known, func(k provider.Registration) bool { return k.Carrier == carrier }); i >= 0 {
			r = known[i]
		}
		list = append(list, r)
	}
	return list
}

// MainlandSignatures returns the signatures that an Alibaba Cloud account must register with
// the carriers in mainland China. It returns nil if the policy has only international
// templates.
func MainlandSignatures(doc *configs.Policy, account string) (names []string) {
	if len(doc.Templates) > 0 && !slices.ContainsFunc(doc.Templates, func(t configs.Template) bool {
		return cmp.Or(t.Numbers, doc.Classes[t.Class].Numbers) != configs.NumbersInternational
	}) {
		return nil
	}
	for _, name := range doc.Signatures {
		if slices.ContainsFunc(doc.Routes, func(r configs.Route) bool {
			return r.Account == account && r.Kind == configs.KindDysmsapi && (len(r.Signatures) == 0 || slices.Contains(r.Signatures, name))
		}) {
			names = append(names, name)
		}
	}
	return names
}

// SyncRegistrations asks the provider which carriers have registered each approved signature.
// It does so every hour, and whenever the list of approved signatures changes. It runs on the
// leader until ctx ends. The results never affect routing.
func (a *Accounts) SyncRegistrations(ctx context.Context, current *policy.Current) error {
	source, supported := a.source.(provider.RegistrationSource)
	queriedAt, queried := map[string]time.Time{}, map[string][]string{} // Both maps are keyed by account.
	return state.Every(ctx, state.IdleScanInterval, nil, func() {
		doc := current.Load().Doc
		if !supported || doc == nil {
			return
		}
		for account, k := range a.known.Load().byAccount {
			if k.Kind != "" { // Only Alibaba Cloud (Kind "") lists carrier registrations.
				continue
			}
			names := k.signaturesToQuery(doc)
			if !k.Heeds || slices.Equal(names, queried[account]) && a.node.Steady().Sub(queriedAt[account]) < registrationInterval {
				continue
			}
			queriedAt[account], queried[account] = a.node.Steady(), names
			err := a.syncRegistrations(ctx, source, doc, account, names, syncTimeout)
			if ctx.Err() != nil {
				return
			}
			a.logRegistrationError(ctx, account, err)
		}
	})
}

// refreshRegistrations queries the registrations of some accounts now. It only logs a failure,
// because the catalogs are usable without them.
func (a *Accounts) refreshRegistrations(ctx context.Context, doc *configs.Policy, accounts []string) {
	source, supported := a.source.(provider.RegistrationSource)
	if !supported {
		return
	}
	for _, account := range accounts {
		k := a.known.Load().byAccount[account]
		if k == nil { // The policy has changed meanwhile.
			continue
		}
		err := a.syncRegistrations(ctx, source, doc, account, k.signaturesToQuery(doc), refreshTimeout)
		if err == nil {
			err = a.node.CatchUp(ctx)
		}
		a.logRegistrationError(ctx, account, err)
	}
}

func (a *Accounts) logRegistrationError(ctx context.Context, account string, err error) {
	switch {
	case errors.Is(err, provider.ErrCatalogDenied):
		a.node.Log.InfoContext(ctx, "carrier registrations are unknown without the permission dysms:GetSmsSign", "account", account)
	case err != nil:
		a.node.Log.WarnContext(ctx, "carrier registrations not synced", "account", account, "err", err)
	}
}

// signaturesToQuery returns the account's approved signatures. The signatures that the policy
// uses come first.
func (k *KnownCatalog) signaturesToQuery(doc *configs.Policy) []string {
	inPolicy := make(map[string]bool, len(doc.Signatures))
	for _, name := range doc.Signatures {
		inPolicy[name] = true
	}
	var used, unused []string
	for _, s := range k.Signatures {
		switch {
		case !s.State.Passed():
		case inPolicy[s.Name]:
			used = append(used, s.Name)
		case len(unused) < maxUnusedSignatures:
			unused = append(unused, s.Name)
		}
	}
	return append(used, unused...)
}

// syncRegistrations queries and stores the carrier registrations of a provider account's
// signatures. If a query fails, that signature keeps its previous result.
func (a *Accounts) syncRegistrations(ctx context.Context, source provider.RegistrationSource, doc *configs.Policy,
	account string, names []string, timeout time.Duration) error {
	querying, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	previous, next := a.registrations(account), map[string][]provider.Registration{}
	var failure error
	for _, name := range names {
		next[name] = previous[name]
		if querying.Err() != nil || errors.Is(failure, provider.ErrCatalogDenied) {
			continue
		}
		err := tryRoutes(doc, account, func(route string) error {
			list, err := source.Registrations(querying, route, name)
			if err == nil {
				for i := range list {
					list[i].Seen = a.node.Clock().UTC().Truncate(time.Second)
				}
				next[name] = list
			}
			return err
		})
		failure = cmp.Or(err, failure)
	}
	return cmp.Or(a.recordRegistrations(ctx, account, next), failure)
}

func (a *Accounts) recordRegistrations(ctx context.Context, account string, bySignature map[string][]provider.Registration) error {
	value, err := compress(bySignature)
	if err != nil {
		return err
	}
	if len(value) > store.MaxRecordValue {
		return errCatalogSize
	}
	_, err = a.node.PutRecord(ctx, store.PutItem{Space: spaceCatalog, Key: account + carriersSuffix, Value: value})
	return err
}

// registrations returns an account's stored registrations by signature. It omits results that are
// older than maxCatalogAge.
func (a *Accounts) registrations(account string) (bySignature map[string][]provider.Registration) {
	r, ok := a.node.Store.Record(spaceCatalog, account+carriersSuffix)
	if !ok || decompress(r.Value, &bySignature) != nil { // the next sync replaces an unreadable record
		return nil
	}
	for name, list := range bySignature {
		if len(list) == 0 || a.node.Clock().Sub(list[0].Seen) >= maxCatalogAge {
			delete(bySignature, name)
		}
	}
	return bySignature
}
