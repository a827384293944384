package operationtest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// /metrics must stay small with 5,000 ESME accounts. Of these, 200 send messages. An idle
// account must have only one time series, for its binds. The test uses budgets, two templates and
// refused submits, so that many different metrics appear.
func TestScrapeOfManyAccountsIsSmall(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		accounts, active, limit := 5000, 200, 12_000
		if testing.Short() {
			accounts, active, limit = 1000, 20, 3000
		}
		hash := HashOf(t, Password)
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = []byte(strings.ReplaceAll(string(o.Policy), "{validity:", "{cost: 0.04, validity:"))
			for i := range accounts {
				o.Policy = fmt.Appendf(o.Policy, "  - {system_id: a%d, password_hash: %q, sign_name: 阿里云测试, budget: {day: 9}}\n", i, hash)
			}
		})
		for i := range active {
			c, to := s.Bind(fmt.Sprint("a", i), smpp.Transmitter), fmt.Sprint(13900000000+100*i)
			c.MustSubmit(to, "private")
			c.MustSubmit(to, "您的验证码是471153，5分钟内有效，请勿泄露。")
			c.Submit("x", "private")
		}
		var page string
		s.Eventually("/metrics has a delivery result for each active account", func() bool {
			_, page = s.Admin(http.MethodGet, "/metrics")
			return strings.Count(page, "\nsmppbridge_bridge_results_total{") >= active
		})
		series := strings.Count(page, "\n") - strings.Count("\n"+page, "\n#")
		t.Logf("series = %d", series)
		if series >= limit {
			t.Errorf("series = %d, want fewer than %d", series, limit)
		}
		Want(t, "series of an idle account", strings.Count(page, fmt.Sprintf(`account="a%d"`, active)), 1)
	})
}

func TestEachExplainedErrStartsAtZero(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		_, page := StartSystem(t).Admin(http.MethodGet, "/metrics")
		for i := range 1000 {
			err := fmt.Sprintf("%03d", i)
			explained := wording.Languages()[wording.English].Word("err."+err, "") != ""
			line := fmt.Sprintf("smppbridge_bridge_failures_total{error=%q} 0\n", err)
			Want(t, "the table of errs has "+err, strings.Contains(page, line), explained)
		}
	})
}
