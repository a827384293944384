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
	Conditions: []*Condition{{
		Value: gauge("bridge_queue_oldest_seconds"), Limit: 60, Quiet: "MessagesWait.quiet",
	}, {
		Variant: "paused", Label: adminapi.KindAccount,
		Value: gauge("bridge_paused_oldest_seconds"), Limit: 60, Streak: &Streak{LastSuccess: streakOf("send").LastSuccess},
		Words: "MessagesWait", Quiet: "MessagesWait.paused",
	}},
	Prometheus: Rule{
		Note:    "A one-time code lives for five minutes.",
		Expr:    `max(smppbridge_bridge_queue_oldest_seconds) > 60 or max(smppbridge_bridge_paused_oldest_seconds) > 60`,
		Summary: "The oldest message that is due has been queued for {{ $value | humanizeDuration }}.",
		Follows: "api account template cluster",
	},
}, {
	Name: "MessagesFail", About: adminapi.KindAccount, Serious: true, Wait: 2 * time.Minute,
	Cure: SeeFailed,
	Ends: WithSuccess, Symptom: "TemplateDeliversLess", Figure: Delivered,
	Conditions: []*Condition{{
		Variant: "latest",
		Value:   recentFailures("new_message"), AtLeast: 10, Streak: streakOf("new_message"), Extent: many,
	}, {
		Variant: "row",
		Value:   recentFailures("message_row"), AtLeast: 10, Streak: streakOf("new_message"), Extent: everything,
	}, {
		Variant: "phones",
		Value:   recentFailures("phone"), AtLeast: 10, Streak: streakOf("phone"), Extent: everything,
	}, {
		Variant: "lost",
		Value:   recentFailures("lost"), AtLeast: 10, Streak: streakOf("lost"), Extent: many,
	}, {
		Variant: "lost_row",
		Value:   recentFailures("lost_row"), AtLeast: 10, Streak: streakOf("lost"), Extent: everything,
	}, {
		// One blocked message to a small staff meets this condition, so it has the lowest extent.
		Variant: "row_phones",
		Value:   recentFailures("row_phones"), AtLeast: 5, Streak: streakOf("new_message"),
	}},
	Prometheus: Rule{
		Note: `
			The nodes count each result at the time of its call. The metric's help text explains the kinds.
			SmppbridgeTemplateBlocked covers the errors 031 and 032.
			The last term waits for deliveries.`,
		Expr: `
			max by (account) (smppbridge_bridge_recent_failures{kind="new_message"}) >= 10
			or max by (account) (smppbridge_bridge_recent_failures{kind="message_row"}) >= 10
			or max by (account) (smppbridge_bridge_recent_failures{kind="phone"}) >= 10
			or max by (account) (smppbridge_bridge_recent_failures{kind="lost"}) >= 10
			or max by (account) (smppbridge_bridge_recent_failures{kind="lost_row"}) >= 10
			or max by (account) (smppbridge_bridge_recent_failures{kind="row_phones"}) >= 5
			or max by (account) (ALERTS{alertname="SmppbridgeMessagesFail",alertstate="firing"})
			  and on (account) smppbridge:open_failure{kind=~"new_message|phone|lost"}`,
		Summary: "Many messages from {{ $labels.account }} are failing.",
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
		Summary: "{{ $value | humanizePercentage }} of messages from {{ $labels.account }} have the final state UNKNOWN.",
		Follows: "api",
	},
}}

var lastSend = witness("LastSend", adminapi.KindCluster, Condition{
	Value: latest(routeEvents, with("event", "accepted"), without("route", configs.RouteDryRun)),
})
