package bridgetest

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// series returns the lines of /metrics that begin with smppbridge_bridge_ and the prefix, without both.
func (r *rig) series(prefix string) string {
	var list []string
	for line := range strings.Lines(metricsPage(r.t.(*testing.T), r.cfg.Registerer.(*prometheus.Registry))) {
		if rest, ok := strings.CutPrefix(line, "smppbridge_bridge_"+prefix); ok {
			list = append(list, strings.TrimSpace(rest))
		}
	}
	return strings.Join(list, "; ")
}

func TestEveryNodeReportsTheBindsOfAnAccount(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		want := func(binds string) {
			t.Helper()
			pass(time.Second)
			for _, m := range f.members {
				wantValue(t, "binds of any on "+m.id, m.series(`account_binds{account="any"}`), binds)
				wantValue(t, "binds of otp on "+m.id, m.series(`account_binds{account="otp"}`), "0")
			}
		}
		want("0")
		first := f.at(1).bind("any", smpp.Transmitter)
		second := f.at(2).bind("any", smpp.Receiver)
		want("2")
		first.Close()
		want("1")
		second.Close()
		want("0")
	})
}

func TestAccountOutboxSeriesExistWhileReceiptsWait(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		wantValue(t, "series before the first receipt", r.series("account_outbox_"), "")
		r.reported("any", 2)
		pass(time.Minute)
		r.reported("keep", 1)
		wantValue(t, "receipts", r.series("account_outbox_receipts"), `{account="any"} 2; {account="keep"} 1`)
		oldest := r.metric("account_outbox_oldest_seconds", "account=any")
		newer := r.metric("account_outbox_oldest_seconds", "account=keep")
		if oldest < 60 || oldest > 70 || newer <= 0 || newer > 10 {
			t.Errorf("ages = %v and %v s, want about a minute and a moment", oldest, newer)
		}
		wantValue(t, "age over all accounts", r.metric("outbox_oldest_seconds"), oldest)

		e := r.bind("any", smpp.Receiver)
		e.take(smpp.StatusOK)
		e.take(smpp.StatusOK)
		pass(time.Second)
		wantValue(t, "receipts after one client took its own", r.series("account_outbox_receipts"), `{account="keep"} 1`)

		r.putPolicy(strings.Replace(promisePolicy, "system_id: keep,", "system_id: renamed,", 1))
		pass(time.Second)
		wantValue(t, "outbox series of a removed account", r.series("account_outbox_"), "")
		wantValue(t, "binds of a removed account", r.series(`account_binds{account="keep"}`), "")
		wantValue(t, "binds of a new account", r.series(`account_binds{account="renamed"}`), "0")
	})
}

// The report always arrives 40 s after the submit, but names different times of delivery.
func TestHandsetTimeComesFromTheReport(t *testing.T) {
	for name, c := range map[string]struct {
		after time.Duration // 0 = the report has no time
		want  string
	}{
		"late report":           {7 * time.Second, "7"},
		"no time":               {0, "40"},
		"provider's clock slow": {-time.Hour, "0"},
		"provider's clock fast": {time.Hour, "40"},
	} {
		t.Run(name, func(t *testing.T) {
			inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
				wantValue(t, "count at the start", r.series(`handset_seconds_count{class="otp",route="first"}`), "0")
				accepted := store.FromMillis(r.status(e.accepted("码1234")).AcceptedAt)
				pass(accepted.Add(40 * time.Second).Sub(r.node.Now()))
				report := provider.IncomingReport{OutID: r.api.called()[0].OutID, Ending: store.EndDelivered, Err: "000"}
				if c.after != 0 {
					report.DoneAt = accepted.Add(c.after)
				}
				if err := r.Report(t.Context(), []provider.IncomingReport{report}); err != nil {
					t.Fatal(err)
				}
				wantValue(t, "seconds", r.series(`handset_seconds_sum{class="otp",route="first"}`), c.want)
			}, "second_way: 20s", "second_way: 0s")
		})
	}
}

func TestHandsetTimeCountsASecondWayOnce(t *testing.T) {
	for route, order := range map[string][]store.Number{"first": {0, 1}, "other": {1, 0}} {
		t.Run(route, func(t *testing.T) {
			inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
				n := e.accepted("码1234")
				pass(25 * time.Second)
				for _, sms := range order {
					r.report(n + sms)
				}
				wantValue(t, "deliveries", r.metric("handset_seconds"), 1)
				bucket := `handset_seconds_bucket{class="otp",route="` + route
				wantValue(t, "deliveries within 20 s of the submit", r.series(bucket+`",le="20"}`), "0")
				wantValue(t, "deliveries within 30 s of the submit", r.series(bucket+`",le="30"}`), "1")
			})
		})
	}
}

func TestHandsetTimeOmitsDryRuns(t *testing.T) {
	inDry(t, func(t *testing.T, r *rig) {
		r.bind("dry", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		wantValue(t, "simulated deliveries", r.metric("results_total", "state=delivered"), 1)
		wantValue(t, "timed deliveries", r.metric("handset_seconds"), 0)
	})
}

func TestDryRunReportsAreCountedApart(t *testing.T) {
	inDry(t, func(t *testing.T, r *rig) {
		r.bind("dry", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		wantValue(t, "simulated reports", r.metric("reports_total", "result=simulated"), 1)
		wantValue(t, "applied reports", r.metric("reports_total", "result=applied"), 0)
	})
}

func TestKeptTextsAreCountedApartFromOtherFailures(t *testing.T) {
	inKept(t, "dedupe: 1h", func(t *testing.T, r *rig, e *esme) {
		e.accepted(labText)
		e.acceptedInParts(phoneOf(1))
		r.bind("plain", smpp.Transmitter).acceptedInParts(phoneOf(2))

		r.putKept("dedupe: 1h", labTemplate)
		r.halt(policy.PauseRoute, "main", policy.PauseHold)
		e.accepted(labText, phoneOf(3))
		r.putKept("dedupe: 1h", "") // The waiting message loses its template.
		r.letGo(policy.PauseRoute, "main")
		pass(time.Minute)

		wantValue(t, "results with err 031", r.metric("results_total", "error=031"), 4)
		wantValue(t, "kept texts among them", r.series("kept_results_total"), `{account="lab"} 2`)
	})
}
