package billing

import (
	"cmp"
	"errors"
	"fmt"
	"sync"
	"time"

	"smppbridge/bridge/state/policycache"
	"smppbridge/configs"
	"smppbridge/store"
)

// cachedVersions is the maximum number of price lists in memory.
const cachedVersions = 32

// missingGrace is the time after which a missing policy version can be considered lost.
const missingGrace = 5 * time.Minute

// Prices reads the prices of past policy versions from the store. Its methods may be called
// concurrently.
type Prices struct {
	store *store.Store
	lists *policycache.Cache[priceList]
	terms *policycache.Cache[terms]

	mu      sync.Mutex
	missing map[uint64]firstMiss // guarded by mu; the key is the policy version
	deleted uint64               // guarded by mu; the highest policy version that Free found deleted
}

// A firstMiss records when a policy version was first found to be missing.
type firstMiss struct {
	at    time.Time
	index uint64 // last applied Raft index at that time
}

// A priceList holds the prices per SMS segment, by TemplateCode and by route name.
type priceList struct {
	templates, routes map[string]Amount
	formerCodes       map[string][]string // by the successor's code
}

// NewPrices returns the prices of the policies in s.
func NewPrices(s *store.Store) *Prices {
	return &Prices{
		store:   s,
		lists:   policycache.New(s, cachedVersions, extractPrices),
		terms:   policycache.New(s, cachedTerms, extractTerms),
		missing: map[uint64]firstMiss{},
	}
}

// Cost returns the cost of SMS segments that a provider has accepted. It uses the route's
// price, or else the price of the template's class (such as "otp"). Pass the policy version
// that was current when the bridge accepted the message. The dry-run route, which sends
// nothing, is free.
//
// The template of a long message is chosen only when the message is sent, and may be newer than
// the given version. Cost then uses the first later version that has the template. A newer
// successor has the price of the template that it replaces.
//
// The message journal can ask for a version that the store has not committed yet. Cost then
// returns an error, and the caller must try again. If the version is permanently lost, for
// example after a restore from a backup, the cost is 0.
func (p *Prices) Cost(version uint64, template, route string, segments int) (Amount, error) {
	if route == configs.RouteDryRun || template == "" || segments == 0 {
		return 0, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	template = p.codeIn(version, template)
	for v := max(version, 1); ; v++ {
		list, err := p.lists.Get(v)
		if errors.Is(err, store.ErrNotFound) && (v > version || p.lost(v)) {
			return 0, nil
		}
		if err != nil {
			return 0, fmt.Errorf("read the price of %s: %w", template, err)
		}
		if price, ok := list.templates[template]; ok {
			return cmp.Or(list.routes[route], price) * Amount(segments), nil
		}
	}
}

// codeIn returns the former code under which a policy version has a successor, or else the
// given code.
func (p *Prices) codeIn(version uint64, code string) string {
	accepted, err := p.lists.Get(version)
	_, hasCode := accepted.templates[code]
	if err != nil || hasCode { // Cost handles the error.
		return code
	}
	latest, _ := p.lists.Get(p.store.Policy().Version) // After an error, no former code is known.
	for _, former := range latest.formerCodes[code] {
		if _, hasFormer := accepted.templates[former]; hasFormer {
			return former
		}
	}
	return code
}

// lost reports whether a policy version is permanently missing. The version must have been
// missing for at least missingGrace. The store must also have applied other Raft entries in
// that time. The caller holds p.mu.
func (p *Prices) lost(version uint64) bool {
	index, _ := p.store.Applied()
	first, ok := p.missing[version]
	if !ok {
		p.missing[version] = firstMiss{at: time.Now(), index: index}
	}
	return ok && index != first.index && time.Since(first.at) >= missingGrace
}

func extractPrices(_ uint64, doc *configs.Policy) priceList {
	list := priceList{templates: map[string]Amount{}, routes: map[string]Amount{}, formerCodes: map[string][]string{}}
	for i := range doc.Routes {
		list.routes[doc.Routes[i].Name] = AmountOf(doc.Routes[i].Cost)
	}
	for _, t := range doc.Templates {
		list.templates[t.Code] = AmountOf(doc.Classes[t.Class].Cost)
	}
	for _, former := range doc.FormerTemplates {
		list.formerCodes[former.Use] = append(list.formerCodes[former.Use], former.Code)
	}
	return list
}
