package journal

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"
	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/store"
)

// importNoon is 2026-01-05 12:00 in UTC+8, in Unix ms.
const importNoon = 1767585600_000

// An importRig passes steps (message events) to a journal, without a real store.
type importRig struct {
	*Journal
	t    testing.TB
	last store.StepBatch
}

func newImportRig(t testing.TB, change ...func(*Config)) *importRig {
	cfg := Config{
		Dir:  t.TempDir() + "/a b?%#&",
		Now:  func() time.Time { return time.UnixMilli(importNoon + dayMillis) },
		Cost: func(_ uint64, _, _ string, segments int) (int64, error) { return 45 * int64(segments), nil },
	}
	for _, f := range change {
		f(&cfg)
	}
	r := &importRig{t: t}
	r.open(cfg)
	t.Cleanup(func() { r.must(r.Close()) })
	return r
}

func (r *importRig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *importRig) open(cfg Config) {
	j, err := Open(cfg)
	r.must(err)
	r.Journal = j
}

func (r *importRig) restart() {
	r.must(r.Close())
	r.open(r.cfg)
}

// batch returns a StepBatch with the given steps. Each step gets the next Raft log index,
// continuing from the previous batch.
func (r *importRig) batch(steps ...store.Step) *store.StepBatch {
	b := store.StepBatch{Lineage: store.Lineage{1}, Previous: r.last.Lineage, First: r.last.Last + 1, Last: r.last.Last, From: r.last.Until, Until: r.last.Until}
	for _, s := range steps {
		b.Last++
		s.Index, b.Until = b.Last, max(b.Until, s.At)
		b.Add(&s)
	}
	r.last = b
	return &b
}

// feed appends steps to the journal, and waits until they are in its SQLite databases.
func (r *importRig) feed(steps ...store.Step) {
	r.t.Helper()
	r.must(r.Append(r.batch(steps...)))
	r.must(r.Sync(r.t.Context()))
}

// query runs SQL and returns all result values, separated by spaces. The journal has one
// database per day. The timestamp "at" selects the day.
func (r *importRig) query(at int64, sql string) string {
	r.t.Helper()
	var values []string
	r.must(r.Read(r.t.Context(), dayAt(at), func(conn *sqlite3.Conn) error {
		s, _, err := conn.Prepare(sql)
		for err == nil && s.Step() {
			for i := range s.ColumnCount() {
				values = append(values, s.ColumnText(i))
			}
		}
		if err != nil {
			return err
		}
		return s.Close()
	}))
	return strings.Join(values, " ")
}

// expect checks the result of a query. It also checks that the summary tables "counts" and
// "minutes" agree with the table "messages".
func (r *importRig) expect(at int64, sql, want string) {
	r.t.Helper()
	if got := r.query(at, sql); got != want {
		r.t.Errorf("%s = %q, want %q", sql, got, want)
	}
	rows := r.query(at, `SELECT system_id, template_code, sign_name, class, route, err, count(*), sum(ended > 0), sum(state = 'delivered'),
		sum(state = 'failed'), sum(state = 'unknown'), sum(segments), sum(cost), sum(handset_ms) FROM messages WHERE whole = 0 GROUP BY 1,2,3,4,5,6`)
	if counts := r.query(at, "SELECT * FROM counts"); counts != rows {
		r.t.Errorf("counts table = %q, but the messages add up to %q", counts, rows)
	}
	for level, columns := range []string{"'', ''", "'', template_code", "system_id, template_code"} {
		rows := r.query(at, "SELECT accepted / 60000, "+columns+`, err, state, count(*), sum(segments), sum(cost), sum(handset_ms)
			FROM messages WHERE whole = 0 GROUP BY 1,2,3,4,5`)
		minutes := r.query(at, fmt.Sprint(`SELECT minute, system_id, template_code, err, state, messages, segments, cost, handset_ms
			FROM minutes WHERE level = `, level))
		if minutes != rows {
			r.t.Errorf("minutes table at level %d = %q, but the messages add up to %q", level, minutes, rows)
		}
	}
}

// expectGaps checks the periods that are missing from the journal. The arguments are the start
// and end of each period, in Unix ms.
func (r *importRig) expectGaps(want ...int64) {
	r.t.Helper()
	var got []int64
	for _, g := range r.Missing(time.Time{}, time.Time{}) {
		got = append(got, g.From.UnixMilli(), g.Until.UnixMilli())
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Errorf("gaps = %v, want %v", got, want)
	}
}

// expectGauges checks the metrics that are computed at each scrape. Those not named must be 0.
func (r *importRig) expectGauges(want map[string]float64) {
	r.t.Helper()
	registry := prometheus.NewRegistry()
	r.cfg.Registerer = registry
	newImportMetrics(r.Journal)
	NewCopies(r.Journal, (&copyNetwork{}).add(r.t, "peer"), nil)
	r.cfg.Registerer = nil
	families, err := registry.Gather()
	got := map[string]float64{}
	for _, f := range families {
		got[strings.TrimPrefix(f.GetName(), "smppbridge_journal_")] = f.Metric[0].GetGauge().GetValue()
	}
	if maps.DeleteFunc(got, func(_ string, v float64) bool { return v == 0 }); !maps.Equal(got, want) {
		r.t.Errorf("gauges = %v, error = %v; want %v", got, err, want)
	}
}

// deliveredSteps returns the five events in the life of a delivered message. They are one
// second apart.
func deliveredSteps(n int, accepted int64) (steps []store.Step) {
	s := store.Step{
		Number: store.Number(n), AcceptedAt: accepted, Account: "shop", Phone: fmt.Sprintf("138%08d", int64(n)*48271%100_000_000),
		Class: "otp", SignName: "速通银行", TemplateCode: "SMS_123456789", PolicyVersion: 1, Node: "a",
		Route: "main", OutID: "demo1-1-10003f", Segments: 2, Outcome: store.OutcomeAccepted, Sent: true,
		RequestID: "0B6D4F11-7C1E-09A2-B3C4-5D6E7F8091A2", BizID: "900619746936498440^0",
		Ending: store.EndDelivered, Err: "000", DoneAt: accepted + 2500, Result: store.ReceiptDelivered,
	}
	states := []store.State{store.StateAccepted, store.StateSending, store.StateSent, store.StateFinal, store.StateFinal}
	for i, kind := range []store.StepKind{store.StepAccepted, store.StepCall, store.StepAnswer, store.StepEnded, store.StepReceipt} {
		s.Kind, s.State, s.At = kind, states[i], accepted+int64(i)*1000
		steps = append(steps, s)
	}
	steps[2].Code, steps[3].Code = "OK", "DELIVERED"
	return steps
}
