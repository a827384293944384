package alerts

import (
	"fmt"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store/errcode"
)

// templateAlerts are about templates and signatures.
var templateAlerts = []*Alert{{
	Name: "TemplateDeliversLess", About: adminapi.KindTemplate, Serious: true, Wait: 2 * time.Minute,
	Cure:       SeeTemplates,
	Ends:       WithSuccess,
	Figure:     Delivered,
	Conditions: []*Condition{{Value: gauge("journal_template_delivered_drop_ratio"), Limit: 0.15, Over: deliversAsUsual}},
	Prometheus: Rule{
		Expr:    `100 * max by (template) (smppbridge_journal_template_delivered_drop_ratio) > 15`,
		Summary: `The delivery rate of {{ $labels.template }} is {{ $value | printf "%.0f" }} percentage points below that of the last seven days.`,
		Follows: "template",
	},
}, {
	Name: "TemplateBlocked", About: adminapi.KindTemplate, Serious: true, Keep: 10 * time.Minute,
	Cure: SeeTemplates,
	Ends: WithSuccess, Streak: templateCalls, Symptom: "MessagesWait", Effect: StopsTemplate, Figure: Delivered,
	Conditions: []*Condition{{
		// This is a special case of the next condition.
		Variant: "signature",
		Value:   increase("bridge_template_results_total", 5, with("error", errcode.Signature)), Next: "TemplateBlocked.signature",
	}, {
		Value: increase("bridge_template_results_total", 5, with("error", errcode.Template+"|"+errcode.Signature)),
	}, {
		Variant: "policy",
		Value:   increase("bridge_unroutable_total", 5), Next: "TemplateBlocked.policy",
	}},
	Prometheus: Rule{
		Note: `
			The refusals end when the catalog sync notices the block. The second term then keeps the alert firing,
			unless the catalog has more unsendable templates than there are alerts.`,
		Expr: `
			sum by (template) (` + recentEvents(`smppbridge_bridge_template_results_total{error=~"031|032"}`) + `) > 0
			or (max by (template) (ALERTS{alertname="SmppbridgeTemplateBlocked",origin=""})
			  and on () (max(smppbridge_bridge_catalog_unsendable) > 0) <= count(ALERTS{alertname="SmppbridgeTemplateBlocked",origin=""}))
			or label_replace(sum by (template) (` + recentEvents(`smppbridge_bridge_unroutable_total`) + `) > 0, "origin", "policy", "", "")`,
		Summary: `
			{{ if $labels.origin }}Accepted messages fail, because the policy lacks the template {{ $labels.template }} or a route for them.
			{{- else }}Alibaba Cloud rejects the template {{ $labels.template }} or its signature.{{ end }}`,
		Cause: "template",
	},
}, {
	Name: "TemplateWithdrawn", About: adminapi.KindCluster, Serious: true, Wait: time.Minute,
	Cure:       SeeTemplates,
	Ends:       WithState,
	Page:       "/templates",
	Conditions: []*Condition{{Value: gauge("bridge_catalog_unsendable"), Extent: byCount}},
	Prometheus: Rule{
		Expr:    `max by (kind) (smppbridge_bridge_catalog_unsendable) > 0`,
		Summary: `{{ $value | printf "%.0f" }} {{ $labels.kind }}(s) in the policy cannot be used: they are not approved in any provider account. See smppctl template list.`,
		Follows: "template",
	},
}, {
	Name: "TemplateVariablesDiffer", About: adminapi.KindCluster, Serious: true,
	Cure:       SeeTemplates,
	Ends:       WithState,
	Page:       "/templates",
	Conditions: []*Condition{{Value: gauge("bridge_catalog_variable_mismatches"), Extent: byCount}},
	Prometheus: Rule{
		Expr:    `max by (account) (smppbridge_bridge_catalog_variable_mismatches) > 0`,
		Summary: `{{ $value | printf "%.0f" }} templates have different variables in the provider account {{ $labels.account }} than in the policy.`,
	},
}, {
	Name: "SignatureUnregistered", About: adminapi.KindCluster,
	Cure: SeeTemplates,
	Page: "/templates",
	Conditions: []*Condition{{
		Value: gauge("bridge_catalog_registrations", with("state", "not_submitted|refused|lapsed")),
	}, {
		// A carrier can reject a signature that the catalog lists as registered.
		Variant: "reported",
		Value:   increase("bridge_failures_total", 15, with("error", errcode.SignatureUnregistered)), Ends: AfterADay,
	}},
	Prometheus: Rule{
		Expr: `
			max by (account, carrier) (smppbridge_bridge_catalog_registrations{state=~"not_submitted|refused|lapsed"}) > 0
			or sum(increase(smppbridge_bridge_failures_total{error="111"}[1d])) > 0`,
		Summary: `
			{{ if $labels.carrier }}A signature of the Alibaba Cloud account {{ $labels.account }} is not registered with the carrier {{ $labels.carrier }}.
			{{- else }}In the last 24 hours, messages failed with err 111, which usually means that a carrier had not registered their signature.{{ end }}`,
	},
}, {
	Name: "UpstreamUnbound", About: adminapi.KindRoute, Serious: true, Wait: time.Minute,
	Ends:       WithState,
	Conditions: []*Condition{{Value: gauge("upstream_bound"), Test: Below, Limit: 1}},
	Prometheus: Rule{
		Expr:    `max by (route) (smppbridge_upstream_bound) == 0`,
		Summary: "No node is bound to the upstream SMSC of {{ $labels.route }}.",
		Cause:   "api", Follows: "cluster",
	},
}}

// recentEvents returns a query for the last five minutes' events of a counter whose series appear at their
// first event. Because "increase" misses a series' first sample, a new series counts with its whole value.
//
// A series is new if it was absent five minutes ago, and a successful scrape lacked it then or since.
// A change of target labels therefore makes old series look new.
// Events before a node's first successful scrape do not count, because their age is unknown. Do not compare
// two such queries: if a batch spans that scrape, they can count different parts of it.
func recentEvents(counter string) string {
	return fmt.Sprintf(`
		  (%[1]s unless %[1]s offset 5m
		    and (%[1]s and on (instance) up{job="smppbridge"} offset 5m == 1
		      or count_over_time(%[1]s[5m])
		        < on (instance) group_left () max by (instance) (sum_over_time(up{job="smppbridge"}[5m]))))
		  or increase(%[1]s[5m])`, counter)
}

const templateEvents = "bridge_template_event_timestamp_seconds"

var templateCalls = &Streak{
	witness("LastRefusedCall", adminapi.KindTemplate, Condition{Value: latest(templateEvents, with("event", "refused"))}),
	witness("LastDeliveredCall", adminapi.KindTemplate, Condition{Value: latest(templateEvents, with("event", "delivered"))}),
}

var deliversAsUsual = witness("DeliversAsUsual", adminapi.KindTemplate, Condition{
	Value: gauge("journal_template_latest_drop_ratio"), Test: Below, Limit: 0.05,
})
