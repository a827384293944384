package bridgetest

import (
	"strings"
	"testing"
	"time"
)

// In TestOtherVariableNames, the policy and Alibaba Cloud use different variable names for the
// same template. The bridge must report the mismatch in a gauge and in one log line, even
// before it sends a message.
func TestOtherVariableNames(t *testing.T) {
	for text, want := range map[string]int{
		"码${otp}": 1, "码${Code}": 1, "码1234": 1, "验证码${code}。": 0, "码${code}，${minutes}": 0,
	} {
		t.Run(text, func(t *testing.T) {
			// Only the Alibaba Cloud account "a" should use the changed template. So restrict
			// the route marked only_named to a different template, SMS_2.
			doc := strings.NewReplacer("码${code}", text, "only_named: true", "only_named: true, templates: [SMS_2]").Replace(catalogPolicy)
			inCatalog(t, doc, func(t *testing.T, r *rig, _ *fakeCatalogs) {
				check := func(when string, gauge int) {
					t.Helper()
					if got := r.metric("catalog_variable_mismatches", "account=a"); int(got) != gauge {
						t.Errorf("%s: the gauge is %v, want %d", when, got, gauge)
					}
					if got := strings.Count(r.logs.String(), "template variables differ"); got != want {
						t.Errorf("%s: %d log lines, want %d", when, got, want)
					}
				}
				check("at the start", want)
				r.skim(11 * time.Minute)
				check("after the next sync", want)
				r.putPolicy(catalogPolicy)
				pass(time.Second)
				check("with the corrected policy", 0)
			})
		})
	}
}
