package problems

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// leftToPrometheus lists the alerts in configs/alerts.yml that have no equivalent rule in this
// package. MemberMissing needs no rule, because the rule NodeDown already reports a missing
// cluster member.
const leftToPrometheus = `MemberMissing
LeadershipUnstable ClockOff VersionsMixed ProposalsUnknown ApplySlow
StateFileLarge MessageLogDrops AcceptSlow SubmitsUnsettled SessionsReplaced AnswersLate
AdminTokenExpires ConnectionsRefused SessionsCut HTTPConnectionsDropped HTTPAccessRefused HTTPSlow HTTPErrors ApiSlow
CallbackSlow PushesNotCommitted CallbackRefused WebhookEventsWait ReportsOnlyOnRequest
ReconcileDiffers IncomingLost JournalsDiffer JournalImportStuck`

type alert struct {
	Alert, Expr, For string
	Record           string
	Keep             string `yaml:"keep_firing_for"`
	Labels           struct{ Severity string }
	Annotations      struct{ Summary, Runbook string }
}

func TestEachAlertIsCoveredOrLeftToPrometheus(t *testing.T) {
	text, err := os.ReadFile("../../../../configs/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	var file struct{ Groups []struct{ Rules []alert } }
	if err := yaml.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}
	rules := map[string][]*rule{}
	for _, r := range slices.Concat(metricRules, pauseRules, []*rule{nodeDown, linkMissing, noLeader, nodeBehind, receiptsWait}) {
		rules[r.name] = append(rules[r.name], r)
	}
	for name := range strings.FieldsSeq(leftToPrometheus) {
		if rules[name] != nil {
			t.Errorf("alert %s has a rule, so it must not be listed in leftToPrometheus", name)
		}
		rules[name] = nil
	}
	var refusals string // the expression of a recording rule
	for _, group := range file.Groups {
		for _, a := range group.Rules {
			if a.Record == "smppbridge:account_refusals" {
				refusals = a.Expr
			}
			a.Expr = strings.ReplaceAll(a.Expr, "smppbridge:account_refusals", refusals)
			name := strings.TrimPrefix(a.Alert, "Smppbridge")
			if _, known := rules[name]; !known && name != "" {
				t.Errorf("%s needs a rule or an entry in leftToPrometheus", name)
			}
			for _, r := range rules[name] {
				compareWithAlert(t, r, a)
				if p := r.found("", 0, time.Time{}); strings.HasPrefix(p.NextChinese, "next.") {
					t.Errorf("%s has no next step", name)
				}
				if link := r.found("", 0, time.Time{}).Runbook(); !strings.HasSuffix(a.Annotations.Runbook, link) {
					t.Errorf("%s: runbook link = %s, want the end of %s", name, link, a.Annotations.Runbook)
				}
				if r.kind == "node" && !strings.Contains(a.Annotations.Summary, "$labels.node") {
					t.Errorf("%s: the problem names the node's id, but the alert's summary does not", name)
				}
			}
			delete(rules, name)
		}
	}
	for name := range rules {
		t.Errorf("%s is not in alerts.yml", name)
	}
}

func compareWithAlert(t *testing.T, r *rule, a alert) {
	t.Helper()
	wait, _ := time.ParseDuration(a.For) // an absent duration gives 0
	keep, _ := time.ParseDuration(a.Keep)
	if r.wait != wait || r.keep != keep || r.serious != (a.Labels.Severity == "page") {
		t.Errorf("%s: wait = %v, keep = %v, serious = %v; the alert has %v, %v, %s", r.name, r.wait, r.keep, r.serious, wait, keep, a.Labels.Severity)
	}
	limit, special := map[float64]string{
		0: "", 1: "", 0.15: "> 15", 90: "> 0.1", 6 * 3600: "> 6 * 3600", 256 << 20: "< 256 * 1024 * 1024", 5 << 30: "< 5 * 1024 * 1024 * 1024",
		14 * 86400: "< 14 * 86400",
	}[r.limit]
	if !special {
		limit = fmt.Sprint("> ", r.limit)
	}
	parts := []string{limit + " "}
	if r.atLeast > 0 {
		parts = append(parts, fmt.Sprint(">= ", r.atLeast))
	}
	for _, m := range []measure{r.value, r.base} {
		parts = append(parts, m.metric)
		if m.window > 0 && m.window < time.Hour {
			parts = append(parts, fmt.Sprintf("[%.0fm]", m.window.Minutes()))
		}
		for _, f := range m.filters {
			selectsSome := slices.Contains(connectionCauses, r) || r.separate
			if selectsSome || r.name == "RouteStopped" && f.label == "code" { // Package accounterror compares these codes.
				continue
			}
			parts = append(parts, f.label, fmt.Sprintf("%q", strings.TrimSuffix(strings.TrimPrefix(f.pattern.String(), "^(?:"), ")$")))
		}
	}
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(a.Expr), " ")+" ", part) {
			t.Errorf("%s: the alert's expression lacks %q", r.name, part)
		}
	}
}

func TestTemplateWithdrawnNamesTheListCommand(t *testing.T) {
	r := metricRules[slices.IndexFunc(metricRules, func(r *rule) bool { return r.name == "TemplateWithdrawn" })]
	for _, text := range []string{r.en, r.zh} {
		if !strings.Contains(text, "smppctl template list") {
			t.Errorf("the text %q does not name smppctl template list", text)
		}
	}
}

// During an upgrade, a member names the cause only if the leader's rule has the same id.
func TestAccountCausesKeepTheirReleasedIDs(t *testing.T) {
	for variant := range strings.FieldsSeq(`isv\.AMOUNT_NOT_ENOUGH isv\.OUT_OF_SERVICE InvalidAccessKeyId.*|InvalidSecurityToken|no_credentials
		SignatureDoesNotMatch|IncompleteSignature isp\.RAM_PERMISSION_DENY|NoPermission.* isv\.DENY_IP_RANGE isv\.(DAY|MONTH)_LIMIT_CONTROL
		InvalidTimeStamp.* FailedOperation\.InsufficientBalanceInSmsPackage AuthFailure tencent`) {
		if !slices.ContainsFunc(accountCauses, func(r *rule) bool { return r.variant == variant }) {
			t.Errorf("no rule has the variant %s", variant)
		}
	}
}
