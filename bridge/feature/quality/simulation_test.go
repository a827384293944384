package quality

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/store"
)

var testScope = Scope{"bank", "SMS_1", "mobile"}

// A model describes the behaviour of a simulated route.
type model struct {
	delivers, seconds float64
	unreported        float64 // fraction of the messages that get no delivery report
	lateFailures      bool    // failure reports arrive too late to be counted
}

var good, bad = model{delivers: 0.95, seconds: 4}, model{delivers: 0.8, seconds: 4}

// send simulates one message and returns its delivery statistics. The result "within" is the
// delivery time, rounded up to one of journal.TimeLimits. If the time exceeds all limits or no
// delivery was reported, "within" is empty.
func (m model) send(rnd *rand.Rand) (within string, s journal.Sums) {
	switch delivered := rnd.Float64() < m.delivers; {
	case rnd.Float64() < m.unreported, !delivered && m.lateFailures:
		return "", s
	case !delivered:
		return "", journal.Sums{Failed: 1}
	}
	s = journal.Sums{Delivered: 1, Seconds: rnd.ExpFloat64() * m.seconds}
	if rnd.IntN(100) == 0 { // One phone in 100 is switched off, which delays the delivery.
		s.Seconds += 300
	}
	for _, limit := range journal.TimeLimits {
		if s.Seconds <= float64(limit) {
			return strconv.Itoa(limit), s
		}
	}
	return "", s
}

func testGroup(route, within string, s journal.Sums) journal.Group {
	return journal.Group{Sums: s, Key: map[string]string{"account": "bank", "template": "SMS_1", "carrier": "mobile", "route": route, "within": within}}
}

type simulation struct {
	t        *testing.T
	rnd      *rand.Rand
	routes   []*policy.Route
	meter    meter
	decision Decision
	number   store.Number
}

func newSimulation(t *testing.T, seed uint64, routes int) *simulation {
	s := &simulation{t: t, rnd: rand.New(rand.NewPCG(seed, 1)), meter: meter{accounts: []string{"bank"}, results: map[Scope]map[string]*series{}}}
	for i := range routes {
		s.routes = append(s.routes, &policy.Route{Route: configs.Route{Name: strconv.Itoa(i), Weight: 1}})
		s.decision.Shares = append(s.decision.Shares, Share{Route: strconv.Itoa(i), Percent: 100 / float64(routes)})
	}
	return s
}

// run simulates several measuring periods. After each period, it recomputes how the traffic is
// shared between the routes. The result has the first route's percentage for each period. The
// test fails if the shares change too fast or become invalid.
func (s *simulation) run(periods, messages int, models ...model) (percents []float64) {
	for range periods {
		s.meter.addPeriod(s.traffic(messages, models))
		next := decide(s.decision, s.routes, s.meter.results[testScope])
		moved, total, least := 0.0, 0.0, 100.0
		for i, share := range next.Shares {
			moved, total, least = moved+max(share.Percent-s.decision.Shares[i].Percent, 0), total+share.Percent, min(least, share.Percent)
		}
		if moved > 10.001 || least < 2 || total < 99.999 || total > 100.001 {
			s.t.Fatalf("moved traffic = %v (want at most 10), smallest share = %v (want at least 2), sum of shares = %v (want 100)", moved, least, total)
		}
		s.decision, percents = next, append(percents, next.Shares[0].Percent)
	}
	return percents
}

func (s *simulation) traffic(messages int, models []model) (groups []journal.Group) {
	sums := map[[2]string]journal.Sums{}
	for range messages {
		s.number++
		route := s.decision.routeOf(s.number)
		within, one := models[route[0]-'0'].send(s.rnd)
		key := [2]string{route, within}
		old := sums[key]
		sums[key] = journal.Sums{Accepted: old.Accepted + 1, Delivered: old.Delivered + one.Delivered, Failed: old.Failed + one.Failed, Seconds: old.Seconds + one.Seconds}
	}
	for key, total := range sums {
		groups = append(groups, testGroup(key[0], key[1], total))
	}
	return groups
}

const periodsPerDay = 144

func TestEqualRoutesDoNotDrift(t *testing.T) {
	seeds := uint64(30)
	if testing.Short() {
		seeds = 6
	}
	for name, other := range map[string]model{
		"same behaviour":              good,
		"no reports":                  {unreported: 1},
		"half of the reports missing": {delivers: 0.95, seconds: 4, unreported: 0.5},
		"late failures":               {delivers: 0.95, seconds: 4, lateFailures: true},
	} {
		var all []float64
		for seed := range seeds {
			all = append(all, newSimulation(t, seed, 2).run(periodsPerDay, []int{30, 200, 1000}[seed%3], good, other)...)
		}
		total := len(all)
		moved := slices.DeleteFunc(all, func(p float64) bool { return p == 50 })
		t.Logf("%s: simulated %d periods; these shares differed from 50%%: %v", name, total, moved)
		if len(moved) > total/200 {
			t.Errorf("%s: the shares were unequal in %d periods, want at most %d", name, len(moved), total/200)
		}
	}
}

func TestWorseRouteLosesTrafficAndRecovers(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for name, worse := range map[string]model{
		"delivers less":            bad,
		"delivers nothing":         {},
		"slower":                   {delivers: 0.95, seconds: 15},
		"faster but delivers less": {delivers: 0.8, seconds: 1},
	} {
		var mean float64
		var recovery int
		for seed := range uint64(10) {
			s := newSimulation(t, seed, 2)
			s.run(periodCount, 1000, good, good)
			percents := s.run(periodsPerDay, 1000, worse, good)
			if !slices.Contains(percents[:8], 2) {
				t.Errorf("%s, seed %d: shares of the worse route = %v, want them to fall to 2%%", name, seed, percents[:8])
			}
			for _, p := range percents {
				mean += p / periodsPerDay / 10
			}
			percents = s.run(periodCount+6, 1000, good, good)
			if recovery = max(recovery, slices.Index(percents, 50)+1); !slices.Contains(percents, 50) {
				t.Errorf("%s, seed %d: the recovered route got the shares %v, want them to return to 50%%", name, seed, percents)
			}
		}
		t.Logf("%s: mean share = %.1f%%, longest recovery = %d periods", name, mean, recovery)
		if mean > 4 {
			t.Errorf("%s: the worse route got %.1f%% of the traffic on average, want at most 4%%", name, mean)
		}
	}
}

func TestShortOutageCostsOneStep(t *testing.T) {
	s := newSimulation(t, 1, 2)
	got := append(s.run(1, 1000, model{}, good), s.run(periodCount, 1000, good, good)...)
	if got[0] != 40 || slices.Min(got[1:]) != 50 {
		t.Errorf("shares of the first route = %v, want 40 after the outage and 50 in all later periods", got)
	}
}

func TestRouteWithoutReportsKeepsItsWeight(t *testing.T) {
	s := newSimulation(t, 1, 4)
	s.run(10, 4000, bad, bad, model{unreported: 1}, good)
	for i, want := range []float64{2, 2, 25, 71} {
		if got := s.decision.Shares[i]; got.Percent != want {
			t.Errorf("share = %+v, want %v%%", got, want)
		}
	}
}
