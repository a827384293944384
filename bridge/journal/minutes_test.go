package journal

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// Current journal files have a table "minutes" with precomputed message counts. Files in the
// older format 1 lack this table. The counts per minute must be exact in both formats. The
// test's messages have random times, so their numbers are not in time order.
func TestMinutesAreExactInBothFileFormats(t *testing.T) {
	r, random := newSearchRig(t, t.TempDir()), rand.New(rand.NewPCG(3, 4))
	randomTime := func() time.Time { return searchDay.Start().Add(time.Duration(random.IntN(60)-30) * 10 * time.Second) }
	var all []store.Step
	addMessages := func() {
		for range 100 {
			m := store.Step{Number: store.Number(len(all) + 1), AcceptedAt: randomTime().UnixMilli(), Account: fmt.Sprint(random.IntN(2))}
			all = append(all, m)
			r.add(m)
		}
		r.commitAndImport()
	}
	compare := func(stage string) {
		for range 40 {
			f := Filter{Since: randomTime(), Account: []string{"", "1"}[random.IntN(2)]}
			f.Before = f.Since.Add(time.Duration(random.IntN(40)) * 10 * time.Second)
			got, want := map[string]int64{}, map[string]int64{}
			for _, m := range all {
				at := time.UnixMilli(m.AcceptedAt).In(time.FixedZone("", 8*3600))
				if !at.Before(f.Since) && at.Before(f.Before) && (f.Account == "" || f.Account == m.Account) {
					want[at.Format("2006-01-02 15:04")]++
				}
			}
			counts := r.count(f, "minute")
			for _, g := range counts.Groups {
				got[g.Key["minute"]] = g.Accepted
			}
			if found := len(r.find(Query{Filter: f, Limit: MaxLimit}).Messages); !maps.Equal(got, want) || int64(found) != counts.Total.Accepted {
				t.Fatalf("%s, filter %+v: counts = %v, found messages = %d; want the counts %v; log: %s", stage, f, got, found, want, &r.logged)
			}
		}
	}
	execute := func(sql string) {
		for _, d := range r.Days() {
			r.check(r.writeDay(d, func(conn *sqlite3.Conn) error { return conn.Exec(sql) }))
		}
	}
	addMessages()
	compare("new files")
	execute("DROP TABLE minutes; PRAGMA user_version = 1")
	compare("format 1")
	addMessages()
	compare("converted files")
	execute("DELETE FROM messages")
	if got := r.count(Filter{}, "minute").Total.Accepted; got != 200 {
		t.Errorf("counted %d messages after emptying the messages table, want 200 from the minutes table", got)
	}
}
