package bridge

import (
	"strings"
	"testing"
	"time"
)

// TestOtherVariableNames uses a template whose variable names differ between the policy and
// Alibaba Cloud. A gauge and one log line must report the difference, even before any message
// is sent.
func TestOtherVariableNames(t *testing.T) {
	for text, want := range map[string]int{
		"码${otp}": 1, "码${Code}": 1, "码1234": 1, "验证码${code}。": 0, "码${code}，${minutes}": 0,
	} {
		t.Run(text, func(t *testing.T) {
			// Limit the only_named route to SMS_2, so that only the Alibaba Cloud account "a"
			// sends the changed template.
			doc := strings.NewReplacer("码${code}", text, "only_named: true", "only_named: true, templates: [SMS_2]").Replace(catalogPolicy)
			inCatalog(t, doc, func(t *testing.T, r *rig, _ *fakeCatalogs) {
				check := func(when string, gauge int) {
					t.Helper()
					if got := r.metric("catalog_variable_mismatches", "account=a"); int(got) != gauge {
						t.Errorf("%s: the gauge is %v, want %d", when, got, gauge)
					}
					if got := strings.Count(r.logs.String(), "template has other variables"); got != want {
						t.Errorf("%s: %d log lines, want %d", when, got, want)
					}
				}
				check("at the start", want)
				pass(11 * time.Minute)
				check("after the next sync", want)
				r.putPolicy(catalogPolicy)
				pass(time.Second)
				check("with the corrected policy", 0)
			})
		})
	}
}
