package journal

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// A modelMessage is the test's own record of a message. The expected query results are computed
// from these records.
type modelMessage struct {
	number  store.Number
	at      time.Time
	columns map[string]string
	free    bool
}

// addModelMessages adds messages for three days. Each day has more kinds of outcomes than the
// day before. The days therefore exercise different code paths in Count.
func addModelMessages(r *searchRig, random *rand.Rand) (list []modelMessage) {
	kinds := []struct {
		ending                          store.Ending
		route, state, err, code, reason string
	}{
		{store.EndDelivered, "main", "delivered", "000", "DELIVERED", ""},
		{store.EndUndeliverable, "main", "failed", "119", "MK:0012", "MK:0012"},
		{store.EndUnknown, "spare", "unknown", "119", "", "119"},
		{store.EndExpired, "", "failed", "062", "", "expired"},
		{store.EndUndeliverable, "main", "failed", "101", "MOBILE_NOT_ON_SERVICE", "MOBILE_NOT_ON_SERVICE"},
		{store.EndUnknown, "main", "unknown", "099", "", "099"},
		{0, "", "waiting", "", "", ""},
		{0, "main", "sent", "", "", ""},
		{store.EndDeleted, "", "cancelled", "000", "", "cancelled"},
		{store.EndDelivered, "spare", "delivered", "062", "", ""},
	}
	for i := range 3 * 48 {
		at := (searchDay - 2).Start().Add(time.Duration(i) * 30 * time.Minute).In(time.FixedZone("", 8*3600))
		k := kinds[random.IntN(6+i/48*2)]
		if i == 120 { // policy version 7
			k.ending, k.route, k.state, k.err, k.code, k.reason = store.EndRejected, "spare", "failed", "000", "isv.X", "isv.X"
		}
		c := map[string]string{
			"route": k.route, "state": k.state, "err": k.err, "code": k.code, "reason": k.reason,
			"minute": at.Format("2006-01-02 15:04"),
			"hour":   at.Format("2006-01-02 15:00"), "day": at.Format(time.DateOnly), "month": at.Format("2006-01"),
		}
		for _, name := range []string{"account", "template", "sign", "class"} {
			c[name] = fmt.Sprint(name, "'店", random.IntN(2))
		}
		phone, policy := "13900000000", uint64(i/16) // version 8 begins during the last day
		if k.err == "101" && i < 48 {
			c["template"] = "template'店0" // so that the sums of the first day tell what was free
		} else if random.IntN(3) == 0 {
			phone = "85261234567"
		}
		free := k.route == "main" && (k.err == "119" || k.err == "101") && policy < 8 && (phone[0] == '1' || c["template"] == "template'店0")
		list = append(list, modelMessage{store.Number(i + 1), at, c, free})
		r.add(store.Step{
			Number: list[i].number, AcceptedAt: at.UnixMilli(), Account: c["account"], TemplateCode: c["template"], SignName: c["sign"],
			Class: c["class"], Route: k.route, Ending: k.ending, Err: k.err, Code: k.code, Segments: 2, Phone: phone, PolicyVersion: policy,
		})
	}
	r.commitAndImport()
	return list
}

func (m modelMessage) addTo(s Sums) Sums {
	s.Accepted++
	if m.columns["route"] != "" {
		s.Segments, s.Cost = s.Segments+2, s.Cost+90
	}
	if m.free {
		s.FreeSegments, s.FreeCost, s.Cost = s.FreeSegments+2, s.FreeCost+90, s.Cost-90
	}
	if n := map[string]*int64{"delivered": &s.Delivered, "failed": &s.Failed, "unknown": &s.Unknown, "cancelled": &s.Cancelled}[m.columns["state"]]; n != nil {
		*n, s.Ended = *n+1, s.Ended+1
	}
	s.Seconds = 4.5 * float64(s.Delivered)
	return s
}

// randomFilter returns a filter and the messages that match it.
func randomFilter(all []modelMessage, random *rand.Rand) (f Filter, matches []modelMessage) {
	matches = slices.Clone(all)
	fields := []*string{&f.Account, &f.Template, &f.Sign, &f.Class, &f.Route, &f.State, &f.Err, &f.Code}
	for i, name := range []string{"account", "template", "sign", "class", "route", "state", "err", "code"} {
		if value := all[random.IntN(len(all))].columns[name]; value != "" && random.IntN(5) == 0 {
			*fields[i] = value
			matches = slices.DeleteFunc(matches, func(m modelMessage) bool { return m.columns[name] != value })
		}
	}
	if random.IntN(2) == 0 {
		f.Since = all[random.IntN(len(all))].at.Add(time.Duration(random.IntN(2)))
		f.Before = f.Since.Add(time.Duration(random.IntN(60)) * time.Hour)
		matches = slices.DeleteFunc(matches, func(m modelMessage) bool { return m.at.Before(f.Since) || !m.at.Before(f.Before) })
	}
	return f, matches
}

func TestFindAndCountAgreeWithAModel(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	r, random := newSearchRig(t, t.TempDir()), rand.New(rand.NewPCG(1, 2))
	all := addModelMessages(r, random)
	for _, m := range r.find(Query{Limit: len(all)}).Messages {
		if want := all[m.Number-1].addTo(Sums{}); m.Cost != want.Cost || m.FreeCost != want.FreeCost {
			t.Errorf("message %+v: want the cost %v and the free cost %v", m, want.Cost, want.FreeCost)
		}
	}
	for before, end := range map[time.Time]time.Time{{}: r.cfg.Now(), searchDay.End(): r.cfg.Now(), searchDay.Start(): searchDay.Start()} {
		page, counts := r.find(Query{Filter: Filter{Before: before}}), r.count(Filter{Before: before})
		if want := end.AddDate(0, 0, -7); page.Since != want || counts.Since != want || len(page.Messages) != min(int(counts.Total.Accepted), 100) {
			t.Errorf("%d messages since %v, counted since %v; want at most 100 since %v", len(page.Messages), page.Since, counts.Since, want)
		}
	}
	for range 400 {
		f, matches := randomFilter(all, random)
		by := slices.DeleteFunc(slices.Sorted(maps.Keys(all[0].columns)), func(string) bool { return random.IntN(5) > 0 })
		var numbers []store.Number
		got, want, total := map[string]Sums{}, map[string]Sums{}, Sums{}
		for _, m := range slices.Backward(matches) {
			key := maps.Clone(m.columns)
			maps.DeleteFunc(key, func(name, _ string) bool { return !slices.Contains(by, name) })
			want[fmt.Sprint(key)], total, numbers = m.addTo(want[fmt.Sprint(key)]), m.addTo(total), append(numbers, m.number)
		}
		if found := r.numbers(f, 1+random.IntN(50)); found != fmt.Sprintf("%d", numbers) {
			t.Fatalf("Find with filter %+v = %s, want %d", f, found, numbers)
		}
		counts := r.count(f, by...)
		for _, g := range counts.Groups {
			got[fmt.Sprint(g.Key)] = g.Sums
		}
		if !maps.Equal(got, want) || counts.Total != total || len(counts.Missing) > 0 {
			t.Fatalf("Count with filter %+v = %+v, want %+v; log: %s", f, counts, want, &r.logged)
		}
	}
}

func TestLimitsOfPagesAndGroups(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	t.Parallel()
	q := Query{Limit: 10_001}
	if _, err := q.position(); err != nil || q.Limit != 10_000 {
		t.Errorf("page size = %d, error = %v; want 10,000", q.Limit, err)
	}
	r := newSearchRig(t, t.TempDir())
	r.check(r.writeDay(searchDay, func(conn *sqlite3.Conn) error {
		return conn.Exec(`WITH n(i) AS (SELECT 1000000 UNION ALL SELECT i + 1 FROM n LIMIT 200001)
			INSERT INTO counts SELECT i, '', '', '', '', '', 1, 0, 0, 0, 0, 0, 0, 0 FROM n`)
	}))
	if counts, err := r.Count(t.Context(), CountQuery{By: []string{"account"}}); !errors.Is(err, ErrBadQuery) || !strings.Contains(err.Error(), " 200000 ") {
		t.Errorf("%d groups, error = %v; want a refusal of more than 200,000", len(counts.Groups), err)
	}
}
