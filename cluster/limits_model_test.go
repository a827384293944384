package cluster_test

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"smppbridge/store"
)

// A budget is a set of rate limits and quotas that clients share. Its methods model how the
// store enforces these limits. Each store.Charge describes one limit. The limits count "units",
// which are messages or API calls.
type budget struct {
	name    string
	charges []store.Charge
}

// A budgetRequest is a client's request to a budget. The request's Raft log entry has a
// timestamp in the interval [from, until].
type budgetRequest struct {
	// end is true if the request finishes a message. That message then stops counting against
	// the limit on unfinished messages.
	end         bool
	from, until int64
}

// An answer holds the outcome of each requested unit. If the client got no result, the test
// later reads the outcomes from the store.
type answer struct {
	units []unit
}

// A unit is the outcome for one message or API call: granted or refused. Only a granted unit
// has a number and a time.
type unit struct {
	number uint64
	at     int64
	// limit is the index of the limit that refused the unit. The value unknownLimit means that
	// the client got no result.
	limit int
}

const unknownLimit = -2

// A ledger is the state of a budget. Each step of the model works on a copy of the ledger.
type ledger struct {
	now  int64   // earliest possible timestamp of the next entry
	last uint64  // highest unit.number so far
	made []int64 // times at which units were granted
	open int     // number of units granted and not yet released
}

// model returns the sequential specification of a budget.
func (b *budget) model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return ledger{} },
		Step: func(state, input, output any) (bool, any) {
			s := state.(ledger)
			s.made = slices.Clone(s.made)
			ok := b.step(&s, input.(budgetRequest), output.(answer))
			return ok, s
		},
		Equal: func(a, b any) bool {
			x, y := a.(ledger), b.(ledger)
			return x.now == y.now && x.last == y.last && x.open == y.open && slices.Equal(x.made, y.made)
		},
		DescribeOperation: func(in, out any) string { return fmt.Sprintf("%+v -> %+v", in, out) },
	}
}

// step applies request w to s, and reports whether the store could have given the answer a.
func (b *budget) step(s *ledger, w budgetRequest, a answer) bool {
	at := b.when(s, w, a)
	if at < max(s.now, w.from) || at > w.until {
		return false
	}
	s.now = at
	if w.end {
		s.open--
		return true
	}
	for _, u := range a.units {
		full := b.full(s)
		granted := u.number != 0
		if granted != (full < 0) || granted && (u.at != at || u.number <= s.last) || !granted && u.limit != full && u.limit != unknownLimit {
			return false
		}
		if granted {
			s.last = u.number
			s.made = append(s.made, at)
			s.open++
		}
	}
	return true
}

// The "when" method returns the timestamp of a request's log entry. If a unit was granted, the
// store has recorded that timestamp.
//
// For a refused request, the timestamp is unknown. The method picks the earliest possible time,
// which leaves the most choices for later entries. The store checks the limits in order. For
// example, a refusal by limit 2 means that limits 0 and 1 had capacity. Capacity only grows
// with time, so a binary search finds when they first had capacity.
func (b *budget) when(s *ledger, w budgetRequest, a answer) int64 {
	earliest := max(s.now, w.from)
	first := 0 // index of the limit that refused the request
	for _, u := range a.units {
		if u.number != 0 {
			return u.at
		}
		first = max(first, u.limit)
	}
	if first == 0 || earliest > w.until {
		return earliest
	}
	then := *s
	return earliest + int64(sort.Search(int(w.until-earliest), func(wait int) bool {
		then.now = earliest + int64(wait)
		full := b.full(&then)
		return full < 0 || full >= first
	}))
}

// full returns the index of the first limit that has no capacity left, or -1 if there is none.
func (b *budget) full(s *ledger) int {
	for i, c := range b.charges {
		for _, r := range c.Rules {
			if !hasRoom(r, s) {
				return i
			}
		}
	}
	return -1
}

// hasRoom reports whether the rule allows another unit. It implements the rules as package
// store documents them. Unlike the store, hasRoom recounts all granted units each time.
func hasRoom(r store.Rule, s *ledger) bool {
	if r.Kind == store.RuleLevel {
		return s.open < int(r.Limit)
	}
	if r.Kind == store.RuleBucket {
		return tokens(r, s) >= r.Period
	}
	window := func(t int64) int64 { return int64(math.Floor(float64(t+r.Offset) / float64(r.Period))) }
	counts := func(w int64) (n int) {
		for _, at := range s.made {
			if window(at-r.Guard) <= w && w <= window(at+r.Guard) {
				n++
			}
		}
		return n
	}
	if r.Kind == store.RuleRolling {
		n := 0
		for _, at := range s.made {
			if at+r.Period+r.Guard > s.now {
				n++
			}
		}
		return n < int(r.Limit)
	}
	for w := window(s.now - r.Guard); w <= window(s.now+r.Guard); w++ {
		if counts(w) >= int(r.Limit) {
			return false
		}
	}
	return true
}

// tokens returns the number of tokens in a bucket, multiplied by r.Period. The bucket starts
// full.
func tokens(r store.Rule, s *ledger) int64 {
	full := int64(r.Burst) * r.Period
	level, since := full, s.now
	for _, at := range s.made {
		if since = min(since, at); at > since {
			level = min(full, level+(at-since)*int64(r.Limit))
		}
		level -= r.Period
		since = at
	}
	return min(full, level+(s.now-since)*int64(r.Limit))
}

// check fails the test if the recorded requests are not linearizable.
func (b *budget) check(t *testing.T, history []porcupine.Operation) {
	t.Helper()
	res, info := porcupine.CheckOperationsVerbose(b.model(), history, 2*waitTimeout)
	if res == porcupine.Ok {
		return
	}
	var longest []porcupine.Operation
	for _, p := range info.PartialLinearizationsOperations() {
		for _, ops := range p {
			if len(ops) > len(longest) {
				longest = ops
			}
		}
	}
	t.Errorf("limits of %q: check result = %v; only %d of %d requests can be linearized", b.name, res, len(longest), len(history))
	b.logUnplaced(t, longest, history)
}

// logUnplaced logs the first requests that the checker could not fit into a valid order.
func (b *budget) logUnplaced(t *testing.T, order, history []porcupine.Operation) {
	t.Helper()
	var s ledger
	placed := make(map[[2]int64]bool)
	for _, op := range order {
		b.step(&s, op.Input.(budgetRequest), op.Output.(answer))
		placed[[2]int64{int64(op.ClientId), op.Call}] = true
	}
	left := slices.DeleteFunc(slices.Clone(history), func(op porcupine.Operation) bool {
		return placed[[2]int64{int64(op.ClientId), op.Call}]
	})
	slices.SortFunc(left, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	t.Logf("state after the longest valid order: %+v; next requests:", s)
	for _, op := range left[:min(len(left), 8)] {
		t.Logf("client %d, between %v and %v: %+v -> %+v", op.ClientId, time.Duration(op.Call), time.Duration(op.Return), op.Input, op.Output)
	}
}

// budgets returns one budget for each kind of rule. It adds a budget that combines all rules,
// and a budget for API calls.
func budgets() []*budget {
	bucket := store.Rule{Kind: store.RuleBucket, Limit: 20, Burst: 6, Period: 1000}
	window := store.Rule{Kind: store.RuleWindow, Limit: 12, Period: 1000, Offset: 300, Guard: 150}
	rolling := store.Rule{Kind: store.RuleRolling, Limit: 12, Period: 1000, Guard: 100}
	level := store.Rule{Kind: store.RuleLevel, Limit: 15}
	qps := store.Rule{Kind: store.RuleBucket, Limit: 4, Burst: 2, Period: 1000}
	one := func(key string, rules ...store.Rule) store.Charge {
		return store.Charge{Key: key, Amount: 1, Rules: rules}
	}
	return []*budget{
		{"bucket", []store.Charge{one("rate/bucket", bucket)}},
		{"window", []store.Charge{one("quota/window", window)}},
		{"rolling", []store.Charge{one("quota/rolling", rolling)}},
		{"level", []store.Charge{one(store.OpenKey("level"), level)}},
		{"all", []store.Charge{one("rate/all", bucket), one("quota/all", window, rolling), one(store.OpenKey("all"), level)}},
		{calls, []store.Charge{one("qps", qps), one(store.PhoneKeyPrefix+"one", window, rolling)}},
	}
}

// The constant "calls" names the budget for API calls, which store.Begin commands consume. The
// other budgets limit the messages of ESME accounts.
const calls = "calls"

// The model accepts valid sequences of requests and results, and rejects invalid sequences.
func TestHistoriesOfLimits(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name, budget, history string
		want                  bool
	}{
		{"a burst and a refusal", "bucket", "0-0 1 2 3 4 5 6 x", true},
		{"one more than the burst", "bucket", "0-0 1 2 3 4 5 6 7", false},
		{"refused too early", "bucket", "0-0 1 2 3 4 5 x", false},
		{"a token in 50 ms", "bucket", "0-0 1 2 3 4 5 6/50-50 7 x", true},
		{"no token before 50 ms", "bucket", "0-0 1 2 3 4 5 6/49-49 7", false},
		{"refused though there is a token", "bucket", "0-0 1 2 3 4 5 6/50-50 x", false},
		{"a bucket holds no more than its burst", "bucket", "0-0 1/9000-9000 2 3 4 5 6 7 x", true},
		{"charged twice", "bucket", "0-0 1 2 3/0-0 x", false},
		{"concurrent, in either order", "bucket", "0-10 4 5 6 x/0-10 1 2 3", true},
		{"concurrent, with a duplicate number", "bucket", "0-10 1/0-10 1", false},
		{"a full window", "window", "0-0 1 2 3 4 5 6 7 8 9 10 11 12 x", true},
		{"one above the window's limit", "window", "0-0 1 2 3 4 5 6 7 8 9 10 11 12 13", false},
		{"the next window", "window", "0-0 1 2 3 4 5 6 7 8 9 10 11 12/850-850 13", true},
		{"refused near the window boundary", "window", "0-0 1 2 3 4 5 6 7 8 9 10 11 12/849-849 x", true},
		{"granted near the window boundary", "window", "0-0 1 2 3 4 5 6 7 8 9 10 11 12/849-849 13", false},
		{"units near a boundary count in both windows", "window", "600-600 1 2 3 4 5 6 7 8 9 10 11 12/900-900 x", true},
		{"granted after the rolling period", "rolling", "0-0 1 2 3 4 5 6 7 8 9 10 11 12/1099-1099 x/1100-1100 13", true},
		{"granted within the rolling period", "rolling", "0-0 1 2 3 4 5 6 7 8 9 10 11 12/1099-1099 13", false},
		{"places", "level", "0-0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 x/0-0 end/0-0 16 x", true},
		{"too many unfinished messages", "level", "0-0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15/0-0 16", false},
		{"refused although a message has finished", "level", "0-0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15/0-0 end/0-0 x", false},
		{"the rate limit is checked first", "all", "0-0 1 2 3 4 5 6 x0", true},
		{"the wrong limit refuses", "all", "0-0 1 2 3 4 5 6 x2", false},
		{"the quota refuses", "all", "0-0 1 2 3 4 5 6/300-300 7 8 9 10 11 12/350-350 x1", true},
		{"refused by the quota at the end of the time range", "all", "0-0 1 2 3 4 5 6/300-300 7 8 9 10 11 12/300-350 x1/350-350 x1", true},
		{"refused by the quota while the rate limit is still exhausted", "all", "0-0 1 2 3 4 5 6/300-300 7 8 9 10 11 12/300-349 x1", false},
		{"refused by the rate limit after it has refilled", "all", "0-0 1 2 3 4 5 6/300-300 7 8 9 10 11 12/300-350 x1/350-350 x0", false},
	}
	for _, tt := range tests {
		for _, b := range budgets() {
			if b.name != tt.budget {
				continue
			}
			if got := porcupine.CheckOperations(b.model(), script(t, tt.history)); got != tt.want {
				t.Errorf("%s: history %q for budget %s: valid = %v, want %v", tt.name, tt.history, tt.budget, got, tt.want)
			}
		}
	}
}

// script parses a list of requests separated by "/". For example, "0-10 7 x1" asks for two
// units at some time between 0 and 10 ms. "7" is a granted unit with the number 7. "x1" is a
// unit that limit 1 refused. Adjacent requests with the same time range are concurrent.
// Requests at a single instant, such as "0-0", always run in order.
func script(t *testing.T, text string) (history []porcupine.Operation) {
	t.Helper()
	calm := int64(0)
	before := ""
	for i, request := range strings.Split(text, "/") {
		fields := strings.Fields(request)
		var w budgetRequest
		var a answer
		if _, err := fmt.Sscanf(fields[0], "%d-%d", &w.from, &w.until); err != nil {
			t.Fatal(err)
		}
		if fields[0] != before || w.from == w.until {
			calm = int64(10 * i)
		}
		before = fields[0]
		for _, f := range fields[1:] {
			var u unit
			switch {
			case f == "end":
				w.end = true
				continue
			case f[0] == 'x':
				_, _ = fmt.Sscanf(f[1:], "%d", &u.limit)
			default:
				u.at = w.from
				if _, err := fmt.Sscanf(f, "%d", &u.number); err != nil {
					t.Fatal(err)
				}
			}
			a.units = append(a.units, u)
		}
		history = append(history, porcupine.Operation{ClientId: i, Input: w, Output: a, Call: calm, Return: calm + 5})
	}
	return history
}

// quantum is the resolution of the clock in these tests. Most requests begin and end within one
// tick, so their exact timestamp is known.
const quantum = 200 * time.Millisecond

func coarse() time.Time { return time.Now().Truncate(quantum) }
