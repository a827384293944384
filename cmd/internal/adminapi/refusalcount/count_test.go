package refusalcount

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/cluster/gather"
	"smppbridge/configs"
)

func TestEachReasonHasAClass(t *testing.T) {
	want := map[string]Class{}
	for class, names := range map[Class]string{
		Retried:  "rate window draining",
		Intended: "opted_out dead_number repeated_number account_removed account_paused template_paused prefix_paused",
		Lost: `daily_quota cap budget list_too_large ref_reused number_not_allowed template_withdrawn send_failed bad_number
			no_template bad_length bad_coding bad_schedule bad_validity wrong_bind overloaded unavailable bad_field`,
	} {
		for name := range strings.FieldsSeq(names) {
			want[name] = class
		}
	}
	for _, reason := range refusal.All() {
		if got := ClassOf(reason.Name); got != want[reason.Name] {
			t.Errorf("class of %s = %s, want %q; decide the class of a new reason", reason.Name, got, want[reason.Name])
		}
	}
}

type handler = func(context.Context, string, []byte) ([]byte, error)

// A network carries the requests between the nodes a and b.
type network struct {
	self     string
	handlers map[string]handler
}

func (n network) Answer(_ string, h handler) { n.handlers[n.self] = h }

func (n network) Ask(ctx context.Context, node, _ string, request []byte) ([]byte, error) {
	return n.handlers[node](ctx, n.self, request)
}

var now = time.Date(2026, 1, 10, 0, 12, 40, 0, configs.ChinaTime)

func twoNodes(t *testing.T) (a, b *Tally, handlers map[string]handler) {
	handlers = map[string]handler{}
	start := func(id string) *Tally {
		nodes := gather.Nodes{Transport: network{id, handlers}, Self: id, Members: func() []string { return []string{"a", "b"} }}
		tally := New(nodes, func(string) bool { return false }, func() time.Time { return now })
		if err := tally.Load(func(func(string, string, time.Time)) error { return nil }); err != nil {
			t.Fatal(err)
		}
		return tally
	}
	return start("a"), start("b"), handlers
}

// summary counts, and returns the result as one line.
func summary(t *testing.T, tally *Tally, q Query, scope []string) string {
	t.Helper()
	c, err := tally.Count(t.Context(), q, scope)
	if err != nil {
		t.Fatal(err)
	}
	at := func(at time.Time) string { return at.In(configs.ChinaTime).Format("02T15:04") }
	var parts []string
	for _, g := range c.Groups {
		parts = append(parts, fmt.Sprint(g.Account, " ", g.Reason, " ", g.Count, " ", now.Sub(g.First), "-", now.Sub(g.Last)))
	}
	for _, bar := range c.Bars {
		parts = append(parts, fmt.Sprint(at(bar.At), bar.Sum))
	}
	for _, d := range c.Dropped {
		parts = append(parts, "dropped "+d.Account)
	}
	for _, u := range c.Unanswered {
		parts = append(parts, "without "+u.Node)
	}
	if !c.KeptFrom.IsZero() {
		parts = append(parts, "from "+at(c.KeptFrom))
	}
	return strings.Join(parts, ", ")
}

func TestCountAddsUpTheNodes(t *testing.T) {
	const minute, hour, day = time.Minute, time.Hour, 24 * time.Hour
	ago := func(d time.Duration) time.Time { return now.Add(-d) }
	a, b, _ := twoNodes(t)
	a.Add("lis", "no_template", ago(10*time.Second))
	a.Add("lis", "no_template", ago(20*minute)) // A clock can go back.
	b.Add("lis", "no_template", ago(30*minute))
	b.Add("lis", "no_template", ago(time.Second))
	b.Add("oa", "rate", ago(2*time.Second))
	a.Add("oa", "opted_out", ago(3*day))
	a.Add("oa", "opted_out", ago(8*day))
	a.Add("oa", "opted_out", now.AddDate(70, 0, 0))
	b.Dropped("oa", ago(3*day))

	const lis = "lis no_template 4 30m0s-1s"
	for _, c := range []struct {
		q     Query
		scope []string
		want  string
	}{
		{Query{By: "minute", Since: ago(25 * minute)}, nil, "lis no_template 3 20m0s-1s, oa rate 1 2s-2s, 09T23:52{1 0 0}, 10T00:12{2 1 0}"},
		{Query{By: "minute", Since: ago(30*minute - time.Second), Before: ago(29*minute + 50*time.Second)}, nil, "lis no_template 1 30m0s-30m0s, 09T23:42{1 0 0}"},
		{Query{By: "minute", Since: ago(3 * hour), Before: ago(hour)}, nil, "from 09T22:13"},
		{Query{Since: ago(day), Account: "lis"}, nil, lis + ", 09T23:00{2 0 0}, 10T00:00{2 0 0}"},
		{Query{By: "day", Since: ago(9 * day)}, nil,
			lis + ", oa opted_out 1 72h0m0s-72h0m0s, oa rate 1 2s-2s, 07T00:00{0 0 1}, 09T00:00{2 0 0}, 10T00:00{2 1 0}, dropped oa, from 03T01:00"},
		{Query{By: "day", Since: ago(30 * day), Before: ago(20 * day)}, nil, "from 03T01:00"},
		{Query{By: "day"}, []string{"lis"}, lis + ", 09T00:00{2 0 0}, 10T00:00{2 0 0}"},
		{Query{Account: "oa"}, []string{"lis"}, ""},
		{Query{}, []string{}, ""},
	} {
		if got := summary(t, a, c.q, c.scope); got != c.want {
			t.Errorf("%+v for %q:\n got %s\nwant %s", c.q, c.scope, got, c.want)
		}
	}
	if b.Dropped("", now); summary(t, a, Query{}, []string{"new"}) != "dropped " {
		t.Error("a limited user is not told that the records of all accounts were dropped")
	}
	if _, err := a.Count(t.Context(), Query{By: "week"}, nil); err == nil {
		t.Error("the count accepts an unknown length of bars")
	}
}

func TestCountNamesTheNodesThatItLacks(t *testing.T) {
	for name, fault := range map[string]func(b *Tally, handlers map[string]handler){
		"older": func(_ *Tally, handlers map[string]handler) {
			handlers["b"] = func(context.Context, string, []byte) ([]byte, error) { return nil, errors.New("no handler") }
		},
		"frozen": func(_ *Tally, handlers map[string]handler) {
			handlers["b"] = func(ctx context.Context, _ string, _ []byte) ([]byte, error) { <-ctx.Done(); return nil, ctx.Err() }
		},
		"starting": func(b *Tally, _ map[string]handler) { b.loaded = false },
	} {
		synctest.Test(t, func(t *testing.T) {
			a, b, handlers := twoNodes(t)
			a.Add("lis", "rate", now)
			b.Add("lis", "rate", now)
			fault(b, handlers)
			if got, want := summary(t, a, Query{}, nil), "lis rate 1 0s-0s, 10T00:00{0 1 0}, without b"; got != want {
				t.Errorf("with a node that is %s: got %s, want %s", name, got, want)
			}
		})
	}
}

func TestOnlyAPageLeavesOutASlowOrSilentNode(t *testing.T) {
	for _, c := range []struct {
		page, silent bool
		delay        time.Duration
		missing      int
	}{
		{page: true, delay: 200 * time.Millisecond},
		{page: true, delay: time.Second, missing: 1},
		{page: true, silent: true, missing: 1},
		{delay: time.Second},
		{silent: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			a, _, handlers := twoNodes(t)
			a.silent = func(string) bool { return c.silent }
			answer := handlers["b"]
			handlers["b"] = func(ctx context.Context, from string, request []byte) ([]byte, error) {
				select {
				case <-time.After(c.delay):
					return answer(ctx, from, request)
				case <-ctx.Done():
					return nil, ctx.Err()
				}
			}
			ctx := t.Context()
			if c.page {
				ctx = ForPage(ctx)
			}
			if counts, err := a.Count(ctx, Query{}, nil); err != nil || len(counts.Unanswered) != c.missing {
				t.Errorf("%+v: the count lacks the nodes %v, with the error %v", c, counts.Unanswered, err)
			}
		})
	}
}

func TestFailedLoadAddsNothing(t *testing.T) {
	a, _, _ := twoNodes(t)
	a.loaded = false
	a.Add("lis", "rate", now)
	for _, err := range []error{errors.New("disk error"), nil, nil} {
		_ = a.Load(func(add func(string, string, time.Time)) error {
			add("lis", "rate", now.Add(-time.Second))
			return err
		})
	}
	if got, want := summary(t, a, Query{}, nil), "lis rate 2 1s-0s, 10T00:00{0 2 0}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestMemoryDoesNotGrowWithTime(t *testing.T) {
	a, _, _ := twoNodes(t)
	at := now
	a.now = func() time.Time { return at }
	for ; at.Before(now.Add(2 * retention)); at = at.Add(30 * time.Second) {
		a.Add("lis", "rate", at)
	}
	if cells := a.histories[0].cells; len(cells[minutes]) != 121 || len(cells[hours]) != 169 {
		t.Errorf("cells = %d minutes and %d hours, want 121 and 169", len(cells[minutes]), len(cells[hours]))
	}
}

func TestCountIsExactAtAChangeOfThePolicy(t *testing.T) {
	for _, age := range []time.Duration{10 * time.Second, 71 * time.Hour} {
		running, restarted, _ := twoNodes(t)
		changed := now.Add(-age)
		refuse := func(add func(string, string, time.Time)) error {
			for _, ms := range []time.Duration{1, -1, 0} {
				add("shop", "bad_number", changed.Add(ms*time.Millisecond))
			}
			return nil
		}
		running.PolicySince, restarted.PolicySince, restarted.loaded = changed.UnixMilli, changed.UnixMilli, false
		if refuse(running.Add) != nil || restarted.Load(refuse) != nil {
			t.Fatal("cannot add the refusals")
		}
		before, after := running.Between(t.Context(), changed.Add(-24*time.Hour), changed), running.Between(t.Context(), changed, now)
		if before.SumOf("shop").Lost != 2 || after.SumOf("shop").Lost != 4 {
			t.Errorf("change %v ago: %v before and %v after it, want 2 and 4", age, before.Groups, after.Groups)
		}
	}
}

func TestOlderMemberOmitsOnlyThePolicysFirstMinute(t *testing.T) {
	a, older, _ := twoNodes(t)
	changed := now.Add(-5 * time.Minute)
	for _, after := range []time.Duration{-time.Second, time.Second, time.Minute} {
		older.Add("shop", "bad_number", changed.Add(after))
	}
	if got := a.Between(t.Context(), changed, now); got.SumOf("shop").Lost != 1 {
		t.Errorf("groups = %v, want 1 refusal", got.Groups)
	}
}
