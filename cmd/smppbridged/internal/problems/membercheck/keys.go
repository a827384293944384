package membercheck

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/wording/accounterror"
	"smppbridge/configs"
)

const (
	tryEvery   = time.Hour
	retryEvery = time.Minute // after a fault or a missing answer
	// keyWithin is how long a route may lack a key, such as a role's first temporary one.
	keyWithin = time.Minute
)

// A result says what one try of a key has shown. The faults are the values of the label "reason".
type result string

const (
	unknown     result = ""
	works       result = "works"
	keyRefused  result = "key_refused"
	keyMissing  result = "key_missing"
	noSignature result = "no_signature"

	// Only real sends show these faults. They do not make a member unfit for the leadership.
	sendsRefused   result = "sends_refused"
	apiUnreachable result = "api_unreachable"
)

var faults = []result{keyRefused, keyMissing, noSignature}

// A probe holds everything that the result of a try depends on.
type probe struct {
	route, endpoint string
	key             aliyun.Keys
	keyErr          error
	signatures      []string
}

func (p probe) equal(q probe) bool {
	return p.endpoint == q.endpoint && p.key.Equal(q.key) && slices.Equal(p.signatures, q.signatures)
}

// A verdict is the last known result for a route.
type verdict struct {
	probe
	result result
	since  time.Time // the first try with this probe
	next   time.Time
}

// probes lists the policy's routes to Alibaba Cloud.
func (m *Monitor) probes() (list []probe) {
	policy := m.Policy()
	if policy == nil {
		return nil
	}
	for i := range policy.Routes {
		r := &policy.Routes[i]
		credentials := m.Credentials[r.Credentials]
		if r.Kind != configs.KindDysmsapi || credentials == nil {
			continue
		}
		p := probe{route: r.Name, endpoint: r.Endpoint, signatures: r.Signatures}
		if len(p.signatures) == 0 {
			p.signatures = policy.Signatures
		}
		p.key, p.keyErr = credentials.Keys()
		list = append(list, p)
	}
	return list
}

func (m *Monitor) verdictOf(p probe) (v verdict, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	v, known = m.verdicts[p.route]
	return v, known && v.equal(p)
}

func (m *Monitor) isDue(p probe) bool {
	v, known := m.verdictOf(p)
	return !known || !time.Now().Before(v.next)
}

func named(routes []string) func(probe) bool {
	return func(p probe) bool { return slices.Contains(routes, p.route) }
}

// tryRoutes tries the keys of the chosen routes, and counts the results. The routes are tried
// together, so that a silent endpoint does not delay the others.
func (m *Monitor) tryRoutes(ctx context.Context, chosen func(probe) bool) map[result]int {
	probes := m.probes()
	m.forgetRoutesExcept(probes)
	probes = slices.DeleteFunc(probes, func(p probe) bool { return !chosen(p) })
	results := make([]result, len(probes))
	var trying sync.WaitGroup
	for i, p := range probes {
		trying.Go(func() {
			var err error
			results[i], err = m.try(ctx, p)
			m.record(ctx, p, results[i], err)
		})
	}
	trying.Wait()
	counts := map[result]int{}
	for _, r := range results {
		counts[r]++
	}
	return counts
}

// try lists the signatures of the key's cloud account.
func (m *Monitor) try(ctx context.Context, p probe) (result, error) {
	if p.keyErr != nil {
		if v, known := m.verdictOf(p); known && time.Since(v.since) >= keyWithin {
			return keyMissing, p.keyErr
		}
		return unknown, p.keyErr
	}
	listed, err := m.API.Signatures(ctx, p.route)
	return judge(p.signatures, listed, err), err
}

func judge(wanted []string, listed []provider.CatalogSignature, err error) result {
	usable := func(s provider.CatalogSignature) bool { return s.State.Passed() && slices.Contains(wanted, s.Name) }
	refusal, _ := accounterror.Of(aliyun.ErrorCode(err))
	switch {
	case refusal.RefusesKey:
		return keyRefused
	case errors.Is(err, provider.ErrCatalogDenied): // The API knows the key, and sending needs no list.
		return works
	case err != nil:
		return unknown
	case len(wanted) > 0 && !slices.ContainsFunc(listed, usable):
		return noSignature
	}
	return works
}

// record stores the result of a try. Without an answer, the earlier result of the same probe stays.
func (m *Monitor) record(ctx context.Context, p probe, r result, err error) {
	defer m.publishFaults()
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	v, known := m.verdicts[p.route]
	before := v.result
	if !known || !v.equal(p) {
		v = verdict{probe: p, since: now}
	}
	if r != unknown {
		v.result = r
	}
	// A fault of the key explains refused sends, and ends with the next key.
	if slices.Contains(faults, r) || r == works && m.sendFaults[p.route] == apiUnreachable {
		delete(m.sendFaults, p.route)
	}
	v.next = now.Add(retryEvery)
	if r == works {
		v.next = now.Add(tryEvery)
	}
	m.verdicts[p.route] = v
	switch {
	case v.result == before:
	case slices.Contains(faults, v.result):
		m.Log.WarnContext(ctx, "this node's AccessKey cannot send", "route", p.route, "reason", string(r), "err", err)
	case v.result == works && before != unknown:
		m.Log.InfoContext(ctx, "this node's AccessKey works again", "route", p.route)
	}
}

func (m *Monitor) forgetRoutesExcept(probes []probe) {
	defer m.publishFaults()
	m.mu.Lock()
	defer m.mu.Unlock()
	gone := func(route string) bool { return !slices.ContainsFunc(probes, named([]string{route})) }
	maps.DeleteFunc(m.verdicts, func(route string, _ verdict) bool { return gone(route) })
	maps.DeleteFunc(m.sendFaults, func(route string, _ result) bool { return gone(route) })
}

// faultyRoutes returns the routes on which this node's key cannot send.
func (m *Monitor) faultyRoutes() (routes []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for route, v := range m.verdicts {
		if slices.Contains(faults, v.result) {
			routes = append(routes, route)
		}
	}
	return routes
}

func (m *Monitor) publishFaults() {
	m.mu.Lock()
	defer m.mu.Unlock()
	found := map[result]float64{}
	for _, v := range m.verdicts {
		found[v.result] = 1
	}
	if time.Since(m.refusedAt) >= refusalLasts {
		m.forgetRefusals()
	}
	for _, fault := range m.sendFaults {
		// Until another member has sent, the refusal is a problem of the route.
		unproven := fault == sendsRefused && slices.Contains(m.search.Failed, m.Cluster.ID())
		if !unproven {
			found[fault] = 1
		}
	}
	for _, fault := range append([]result{sendsRefused, apiUnreachable}, faults...) {
		m.unfit.WithLabelValues(string(fault)).Set(found[fault])
	}
}
