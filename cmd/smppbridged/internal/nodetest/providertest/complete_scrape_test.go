package providertest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// The registry finds a metric that package scrape exports twice only at a scrape, and only while
// the metric has a series. This node therefore has one in each function that exports any.
func TestScrapeOfACompleteNode(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startChain(t, "test", false, configs.LongParts).node
		doc := strings.Replace(string(s.Opts.Policy), "{validity:", "{cost: 0.04, validity:", 1) + strings.ReplaceAll(`
  - {system_id: full, password_hash: "HASH", old_password_hash: "HASH", sign_name: 阿里云测试, keep_unmatched: true, daily_quota: 9, budget: {day: 0.045}}
  - {system_id: hook, password_hash: "HASH", sign_name: 阿里云测试, bind: {types: [transmitter]}, webhook: "https://127.0.0.1:1/"}
caps: [{name: all, per: day, limit: 9}]
`, "HASH", HashOf(t, Password))
		Want(t, "error", s.PutPolicy(t.Context(), []byte(doc)), nil)
		root := RootOf(s)
		root.Expect(http.StatusOK, "POST /v1/catalog/refresh", `POST /v1/brakes {"kind":"account","name":"bound"}`)
		withTON1 := func(m *smpp.SubmitSM) { m.DestAddrTON = 1 }
		for _, account := range []string{"full", "hook", "bound"} {
			s.Bind(account, smpp.Transmitter).MustSubmit("86"+Phone, "hello", withTON1)
		}
		time.Sleep(10 * time.Second)

		if problems, err := testutil.GatherAndLint(s.Registry); err != nil || len(problems) > 0 {
			t.Errorf("metric lint problems = %v, error = %v; want none", problems, err)
		}
		page := root.Expect(http.StatusOK, "GET /metrics").Body
		for name := range strings.FieldsSeq(`bridge_account_outbox_receipts bridge_brakes bridge_budget_used_ratio bridge_budget_warning
			bridge_cap_remaining_messages bridge_catalog_variable_mismatches bridge_kept_texts bridge_old_password_sessions
			bridge_paused_oldest_seconds bridge_queue_messages bridge_quota_used_ratio bridge_route_circuit bridge_ton_ambiguous
			cluster_member_heard_seconds upstream_bound webhook_key_missing webhook_oldest_seconds`) {
			if !strings.Contains(page, "\nsmppbridge_"+name+"{") {
				t.Errorf("the metric %s has no series", name)
			}
		}
	})
}
