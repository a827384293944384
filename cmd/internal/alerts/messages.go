package alerts

import (
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// messageAlerts are about accepted messages that wait or fail.
var messageAlerts = []*Alert{{
	Name: "MessagesWait", About: adminapi.KindCluster, Serious: true, Wait: 2 * time.Minute,
	Cure: SeeWaiting,
	Ends: WithSuccess, Streak: &Streak{LastSuccess: lastSend},
	Effect: DelaysMessages, Page: "/routes", Figure: Unfinished,
	Conditions: []*Condition{{Value: gauge("bridge_queue_oldest_seconds"), Limit: 60, Quiet: "MessagesWait.quiet"}},
	Prometheus: Rule{
		Note:    "A one-time code lives for five minutes.",
		Expr:    `max(smppbridge_bridge_queue_oldest_seconds) > 60`,
		Summary: "The oldest message that should have been sent waits for {{ $value | humanizeDuration }}.",
		Follows: "api template cluster",
	},
}, {
	Name: "MessagesFail", About: adminapi.KindAccount, Serious: true, Wait: 2 * time.Minute,
	Cure: SeeFailed,
	Ends: WithSuccess, Symptom: "TemplateDeliversLess", Figure: Delivered,
	Conditions: []*Condition{{
		Value: increase("bridge_results_total", 5, with("state", "failed"), without("error", "031|032|"+recipientErrors)),
		Base:  increase("bridge_results_total", 5, without("state", "cancelled")), Test: ShareAbove, Limit: 0.05, AtLeast: 3,
		Different: distinctFailures("message"), Streak: streakOf("new_message"),
	}, {
		Variant: "latest",
		Value:   recentFailures("new_message"), AtLeast: 10, Streak: streakOf("new_message"),
	}, {
		Variant: "row",
		Value:   recentFailures("message_row"), AtLeast: 10, Streak: streakOf("new_message"), Extent: nearlyAll,
	}, {
		Variant: "phones",
		Value:   recentFailures("phone"), AtLeast: 10, Streak: streakOf("phone"), Extent: nearlyAll,
	}},
	Prometheus: Rule{
		Note: `
			A series begins with its first messages, which increase() misses. "unless ... offset" counts them.
			Fewer than three failed phones raise no alert: one wrong number of a quiet account is no outage.
			SmppbridgeTemplateBlocked covers the errors 031 and 032.
			The other omitted errors are the recipients' own; the kind "phone" counts them among the last 12 phones.
			The kind "new_message" covers a quiet account's last 100 messages, and "message_row" one with few phones.
			The last term waits for deliveries.`,
		Expr: `
			(sum by (account) (
			  (smppbridge_bridge_results_total{state="failed",error!~"031|032|033|038|039|040|043|10[1-7]"} unless smppbridge_bridge_results_total offset 5m
			    and on (instance) up{job="smppbridge"} offset 5m == 1)
			  or increase(smppbridge_bridge_results_total{state="failed",error!~"031|032|033|038|039|040|043|10[1-7]"}[5m])) >= 3)
			/ sum by (account) (
			  (smppbridge_bridge_results_total{state!="cancelled"} unless smppbridge_bridge_results_total offset 5m
			    and on (instance) up{job="smppbridge"} offset 5m == 1)
			  or increase(smppbridge_bridge_results_total{state!="cancelled"}[5m])) > 0.05
			unless max by (account) (smppbridge_bridge_distinct_failures{kind="message"}) < 3
			or max by (account) (smppbridge_bridge_recent_failures{kind="new_message"}) >= 10
			or max by (account) (smppbridge_bridge_recent_failures{kind="message_row"}) >= 10
			or max by (account) (smppbridge_bridge_recent_failures{kind="phone"}) >= 10
			or max by (account) (ALERTS{alertname="SmppbridgeMessagesFail",alertstate="firing"})
			  and on (account) smppbridge:open_failure{kind=~"new_message|phone"}`,
		Summary: "Many messages of {{ $labels.account }} fail.",
		Follows: "api",
	},
}, {
	Name: "ResultsUnknown", About: adminapi.KindAccount, Wait: 15 * time.Minute,
	Cure:   SeeUnknown,
	Figure: Delivered,
	Conditions: []*Condition{{
		Value: increase("bridge_results_total", 5, with("state", "unknown")),
		Base:  increase("bridge_results_total", 5), Test: ShareAbove, Limit: 0.05, AtLeast: 3,
	}},
	Prometheus: Rule{
		Expr: `
			(sum by (account) (increase(smppbridge_bridge_results_total{state="unknown"}[5m])) >= 3)
			/ sum by (account) (increase(smppbridge_bridge_results_total[5m])) > 0.05`,
		Summary: "{{ $value | humanizePercentage }} of the messages of {{ $labels.account }} end as UNKNOWN.",
		Follows: "api",
	},
}}

var lastSend = witness("LastSend", adminapi.KindCluster, Condition{
	Value: latest(routeEvents, with("event", "accepted"), without("route", configs.RouteDryRun)),
})

// recipientErrors matches the errs of receipts that are about one phone. Package streak has the same
// list.
const recipientErrors = "033|038|039|040|043|10[1-7]"
