package policy

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

// A Policy is one version of the policy document, compiled. It never changes.
type Policy struct {
	Version        uint64
	Doc            *configs.Policy // source document
	Accounts       map[string]*Account
	Templates      map[string]*Template // by TemplateCode
	Classes        map[string]configs.Class
	Routes         map[string]*Route
	IncomingOwners IncomingOwners      // which account owns an incoming message
	Missing        map[string]*Missing // missing templates and signatures, by Alibaba Cloud account
	ReconcileAt    time.Duration       // time of day for comparing the daily message counts with the provider's; negative = never

	templateSet *template.Set
	maxText     int // length in bytes of the longest text that templateSet can match
	caps        []compiledCap
}

// ChinaOffsetMillis is China's offset from UTC in milliseconds. Alibaba Cloud counts its minutes,
// hours and days by UTC+8.
const ChinaOffsetMillis = int64(8 * time.Hour / time.Millisecond)

// Check compiles a valid policy document and returns any error. Some errors appear only when
// the templates are compiled. Call Check before a policy is committed.
func Check(doc *configs.Policy) error {
	_, err := compile(0, doc)
	return err
}

// EndsMessage returns a function that reports whether a policy change would make a waiting
// message fail. This happens if the change removes the message's account, template or last
// route.
func EndsMessage(old, next *configs.Policy) (func(*store.Message) bool, error) {
	before := sync.OnceValue(func() *Policy { // most changes never need the old policy
		p, _ := compile(0, old) // nil if the old policy is unusable
		return p
	})
	after, err := compile(0, next)
	sendable := func(p *Policy, m store.Message) bool { // use a copy, because template matching modifies the message
		_, _, err := p.TemplateAndRoutes(&m)
		return err == nil
	}
	return func(m *store.Message) bool {
		return after.Accounts[m.Account] == nil || !sendable(after, *m) && (before() == nil || sendable(before(), *m))
	}, err
}

// compile makes a Policy from a valid document.
func compile(version uint64, doc *configs.Policy) (*Policy, error) {
	p := &Policy{
		Version:   version,
		Doc:       doc,
		Accounts:  make(map[string]*Account, len(doc.Accounts)),
		Templates: make(map[string]*Template, len(doc.Templates)),
		Classes:   doc.Classes,
		Routes:    make(map[string]*Route, len(doc.Routes)),
		caps:      compileCaps(doc),
	}
	var err error
	if p.ReconcileAt, err = configs.ParseTimeOfDay(doc.Reconcile); err != nil {
		return nil, fmt.Errorf("reconcile: %w", err)
	}
	if err := p.addTemplates(doc); err != nil {
		return nil, err
	}
	for i := range doc.Routes {
		r := newRoute(&doc.Routes[i])
		r.useCounterparts(doc)
		p.Routes[r.Name] = r
	}
	if slices.ContainsFunc(doc.Accounts, func(a configs.Account) bool { return a.DryRun }) {
		p.Routes[configs.RouteDryRun] = newDryRoute()
	}
	optOuts := optOutRules{}
	for i := range doc.Accounts {
		a, err := p.newAccount(&doc.Accounts[i], doc)
		if err != nil {
			return nil, fmt.Errorf("account %s: %w", doc.Accounts[i].SystemID, err)
		}
		a.OptOutRule = optOuts.compile(&a.OptOut)
		p.Accounts[a.SystemID] = a
	}
	p.IncomingOwners = newIncomingOwners(p, doc)
	return p, nil
}
