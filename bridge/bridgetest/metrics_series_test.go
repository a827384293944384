package bridgetest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestIdleMetricsKeyStartsSeriesAtZero(t *testing.T) {
	reg := prometheus.NewRegistry()
	inRig(t, func(t *testing.T, r *rig) {
		r.bind("any", smpp.Transmitter).accepted("hello")
		if strings.Contains(metricsPage(t, reg), `duplicates_total{account="otp"`) {
			t.Error("an idle account counts duplicates although idle_metrics is off")
		}
		r.putPolicy("idle_metrics: true" + promisePolicy)
		pass(time.Second)
		for name, labels := range map[string]string{"submits": `,status="ESME_ROK"`, "duplicates": "", "unmatched": `,reason="no_template"`} {
			if want := fmt.Sprintf(`smppbridge_bridge_%s_total{account="otp"%s} 0`, name, labels); !strings.Contains(metricsPage(t, reg), want) {
				t.Errorf("missing metric line: %s", want)
			}
		}
	}, func(c *bridge.Config) { c.Registerer = reg })
}

// statesOf returns an account's series of smppbridge_bridge_account_results_total.
func (r *rig) statesOf(account string) string {
	return strings.ReplaceAll(r.series(`account_results_total{account="`+account+`",state="`), `"}`, "")
}

const noResults = "cancelled 0; delivered 0; failed 0; unknown 0"

func TestResultsStartAtZeroOnEveryNode(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		pass(time.Second)
		for _, m := range f.members {
			wantValue(t, "results on "+m.id, m.statesOf("otp"), noResults)
			wantValue(t, "submits on "+m.id, m.series(`submits_total{account="otp",status="ESME_ROK"}`), "0")
			wantValue(t, "err 101 on "+m.id, m.series(`failures_total{error="101"}`), "0")
			wantValue(t, "other errs on "+m.id, m.series(`failures_total{error="other"}`), "0")
		}
	})
}

// policyWithAccounts adds copies of the account "any". The last one is named after the total.
func policyWithAccounts(total int) string {
	model := regexp.MustCompile(`.*system_id: any,.*\n`).FindString(promisePolicy)
	accounts := model
	for n := strings.Count(promisePolicy, "system_id:") + 1; n <= total; n++ {
		accounts += strings.Replace(model, "any", fmt.Sprint("a", n), 1)
	}
	return strings.Replace(promisePolicy, model, accounts, 1)
}

func TestResultsOfManyAccountsStartAtTheFirstOne(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		wantIdle := func(policy, account, results, submits string) {
			t.Helper()
			r.putPolicy(policy)
			pass(time.Second)
			wantValue(t, "results of "+account, r.statesOf(account), results)
			wantValue(t, "submits of "+account, r.series(`submits_total{account="`+account+`",status="ESME_ROK"}`), submits)
		}
		wantIdle(policyWithAccounts(100), "a100", noResults, "0")
		wantIdle(policyWithAccounts(101), "a101", "", "")
		r.reported("a101", 1)
		wantValue(t, "results after a delivery", r.statesOf("a101"), "cancelled 0; delivered 1; failed 0; unknown 0")
		wantIdle("idle_metrics: true"+policyWithAccounts(102), "a102", noResults, "0")
	})
}

func TestFailuresAreCountedByKnownErr(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		for i, report := range []provider.IncomingReport{
			{Ending: store.EndDelivered, Err: "000"},
			{Ending: store.EndDeleted, Err: "000"},
			{Ending: store.EndRejected, Err: "101"},
			{Ending: store.EndRejected, Err: "777"},
			{Ending: store.EndExpired},
			{Ending: store.EndUnknown, Err: "118"},
		} {
			e.accepted("hello", phoneOf(i))
			pass(time.Second)
			report.OutID = r.api.called()[i].OutID
			if err := r.Report(t.Context(), []provider.IncomingReport{report}); err != nil {
				t.Fatal(err)
			}
		}
		wantValue(t, "results", r.statesOf("any"), "cancelled 1; delivered 1; failed 3; unknown 1")
		for _, err := range []string{"000", "101", "118", "other"} {
			wantValue(t, "failures with err "+err, r.series(`failures_total{error="`+err+`"}`), "1")
		}
	})
}
