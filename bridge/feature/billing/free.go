package billing

import (
	"cmp"
	"errors"

	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// cachedTerms is the maximum number of policy versions whose terms are in memory. A bill reads
// all versions of a month.
const cachedTerms = 1024

// terms holds the parts of a policy version that decide how an undelivered message counts.
type terms struct {
	kinds        map[string]string // the kind of each route
	numbers      map[string]string // the key "numbers" of each template
	failsWith000 bool              // the key "outcomes" gives the err 000 to a refusal
}

// Free reports whether a message costs nothing after a report that it was not delivered. Only
// Alibaba Cloud's China site has this rule, and only for the mainland. The other providers charge
// when they accept a message. The argument looksMainland describes the phone number. It matters
// only if the template allows all countries.
//
// The route and the template come from the given policy version. If that version is deleted or
// lacks them, they come from the first later version that has them.
func (p *Prices) Free(version uint64, template, route string, looksMainland bool) bool {
	latest := p.store.Policy().Version
	p.mu.Lock()
	defer p.mu.Unlock()
	var kind, numbers string
	for v := min(max(version, p.deleted+1), latest); v <= latest && (kind == "" || numbers == ""); v++ {
		t := p.termsOf(v)
		kind, numbers = cmp.Or(kind, t.kinds[route]), cmp.Or(numbers, t.numbers[template])
	}
	// Without the template, only the phone number is left to judge by.
	numbers = cmp.Or(numbers, configs.NumbersAny)
	return kind == configs.KindDysmsapi && (numbers == configs.NumbersMainland || numbers == configs.NumbersAny && looksMainland)
}

// FailsWith000 reports whether a policy version may give the err 000 to a refusal. Otherwise,
// only delivered and cancelled messages have that err.
func (p *Prices) FailsWith000(version uint64) bool {
	return p.anySince(version, func(t terms) bool { return t.failsWith000 })
}

// MayUseSMSC reports whether a route has the kind smpp in a policy version or a later one. It also
// returns true if only deleted versions had the route.
func (p *Prices) MayUseSMSC(version uint64, route string) bool {
	isSMSC := func(t terms) bool { return t.kinds[route] == configs.KindSMPP }
	isKnown := func(t terms) bool { return t.kinds[route] != "" }
	return p.anySince(version, isSMSC) || !p.anySince(version, isKnown)
}

// anySince reports whether a version or a later one meets a condition.
func (p *Prices) anySince(version uint64, meets func(terms) bool) bool {
	latest := p.store.Policy().Version
	p.mu.Lock()
	defer p.mu.Unlock()
	// A message can be sent under a later version than that of its acceptance.
	for v := min(max(version, p.deleted+1), latest); v <= latest && v > 0; v++ {
		if meets(p.termsOf(v)) {
			return true
		}
	}
	return false
}

// termsOf returns the terms of a version that the store has applied. They are empty if the
// version cannot be read. The caller holds p.mu.
func (p *Prices) termsOf(version uint64) terms {
	t, err := p.terms.Get(version)
	if errors.Is(err, store.ErrNotFound) {
		p.deleted = max(p.deleted, version)
	}
	return t
}

func extractTerms(_ uint64, doc *configs.Policy) terms {
	t := terms{kinds: map[string]string{}, numbers: map[string]string{}}
	for i := range doc.Routes {
		t.kinds[doc.Routes[i].Name] = doc.Routes[i].Kind
	}
	for _, o := range doc.Outcomes {
		t.failsWith000 = t.failsWith000 || o.Err == errcode.None
	}
	for _, tmpl := range doc.Templates {
		t.numbers[tmpl.Code] = cmp.Or(tmpl.Numbers, doc.Classes[tmpl.Class].Numbers, configs.NumbersMainland)
	}
	return t
}
