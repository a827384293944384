package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"smppbridge/smpp"
)

// /metrics must stay small with 5,000 accounts. Only the 200 accounts that send messages may
// get time series. To create many kinds of series, every account has a budget, and each of the
// 200 uses two templates and has one submit refused.
func TestScrapeOfManyAccountsIsSmall(t *testing.T) {
	t.Parallel()
	const accounts, active, limit = 5000, 200, 10_000
	hash := hashOf(t, password)
	s := startSystem(t, func(o *options) {
		o.Policy = []byte(strings.ReplaceAll(string(o.Policy), "{validity:", "{cost: 0.04, validity:"))
		for i := range accounts {
			o.Policy = fmt.Appendf(o.Policy, "  - {system_id: a%d, password_hash: %q, sign_name: 阿里云测试, budget: {day: 9}}\n", i, hash)
		}
	})
	for i := range active {
		c, to := s.bind(fmt.Sprint("a", i), smpp.Transmitter), fmt.Sprint(13900000000+100*i)
		c.mustSubmit(to, "private")
		c.mustSubmit(to, "您的验证码是471153，5分钟内有效，请勿泄露。")
		c.submit("x", "private")
	}
	var page string
	s.eventually("each active account has a result", func() bool {
		_, page = s.admin(http.MethodGet, "/metrics")
		return strings.Count(page, "\nsmppbridge_bridge_results_total{") >= active
	})
	series := strings.Count(page, "\n") - strings.Count("\n"+page, "\n#")
	t.Logf("series = %d", series)
	if series >= limit {
		t.Errorf("series = %d, want fewer than %d", series, limit)
	}
	if strings.Contains(page, fmt.Sprintf(`account="a%d"`, active)) {
		t.Error("an idle account has a series")
	}
}
