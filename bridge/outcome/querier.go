package outcome

import (
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// newQuery builds a query that asks the provider what happened to message m. The attempt is the
// API call that carried m.
func newQuery(pol *policy.Policy, a *store.Attempt, m *store.Message, begun time.Time) provider.Query {
	q := provider.Query{Route: a.Route, BizID: a.BizID, OutID: a.OutID, International: m.Phone, Begun: begun}
	if account := pol.Accounts[m.Account]; account != nil {
		q.International = account.InternationalNumber(m)
	} else if provider.IsMainlandMobile(m.Phone) {
		q.International = "86" + m.Phone
	}
	return q
}

// withOtherCalls fills in q.Others for the attempt a. If the store cannot list all calls of that
// time, it adds one that cannot be told from a.
func (o *Outcomes) withOtherCalls(q provider.Query, pol *policy.Policy, a *store.Attempt, phone string) provider.Query {
	const maxCalls = 100
	if q.BizID != "" {
		return q
	}
	ids, err := o.node.Store.AttemptsTo(provider.BareNumber(phone), maxCalls)
	mayBePurged := o.node.Age(store.FromMillis(a.Begun)) > o.reaper.retention/2
	complete := err == nil && len(ids) < maxCalls && !mayBePurged
	var others []provider.OtherCall
	for _, id := range ids {
		other, err := o.node.Store.Attempt(id)
		complete = complete && err == nil
		route, own := pol.Routes[other.Route], pol.Routes[a.Route]
		if err == nil && id != a.ID && (route == nil || own == nil || route.Kind == own.Kind) {
			others = append(others, provider.OtherCall{BizID: other.BizID, Begun: store.FromMillis(other.Begun)})
		}
	}
	if !complete {
		others = append(others, provider.OtherCall{Begun: q.Begun})
	}
	q.Others = others
	return q
}

// requireKnown returns ErrCannotAsk if a provider.Querier did not find the SMS. A Querier's
// results can be incomplete, so the provider may have sent the SMS anyway. ErrCannotAsk
// prevents the bridge from sending the message again.
func requireKnown(found provider.Found, err error) (provider.Found, error) {
	if err == nil && !found.Known {
		err = provider.ErrCannotAsk
	}
	return found, err
}
