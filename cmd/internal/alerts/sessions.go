package alerts

import (
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// sessionAlerts are about the clients' logins and sessions.
var sessionAlerts = []*Alert{{
	Name: "LoginsFail", About: adminapi.KindAccount, Serious: true, Wait: 2 * time.Minute,
	Cure: SeeLogins,
	Ends: WithSuccess,
	Conditions: []*Condition{
		{Variant: "moved", Value: recentRefusals("new_address"), AtLeast: 10, Streak: streakOf("login"), Next: "LoginsFail.moved"},
		{Value: recentRefusals("login"), AtLeast: 10, Streak: streakOf("login")},
	},
	Prometheus: Rule{
		Expr: `
			sum by (account) (smppbridge_bridge_recent_failures{kind="login"}) >= 10
			or sum by (account) (smppbridge_bridge_recent_failures{kind="new_address"}) >= 10
			or max by (account) (ALERTS{alertname="SmppbridgeLoginsFail",alertstate="firing"})
			  and on (account) smppbridge:open_failure{kind="login"}`,
		Summary: "The client of {{ $labels.account }} cannot authenticate, or a third party knows its system_id.",
	},
}, {
	Name: "AccountThrottled", About: adminapi.KindAccount, Wait: 15 * time.Minute,
	Cure: SeeLimits,
	Conditions: []*Condition{{
		Value: increase("bridge_throttled_submits_total", 15),
		Base:  increase("bridge_submits_total", 15), Test: ShareAbove, Limit: 0.5,
	}},
	Prometheus: Rule{
		Expr: `
			sum by (account) (rate(smppbridge_bridge_throttled_submits_total[15m]))
			/ sum by (account) (rate(smppbridge_bridge_submits_total[15m])) > 0.5`,
		Summary: "Account {{ $labels.account }} submits more than twice what its limits allow.",
	},
}, {
	Name: "BindsRefused", About: adminapi.KindAccount, Wait: 5 * time.Minute,
	Cure:       SeeLogins,
	Cause:      "LoginsFail",
	Conditions: []*Condition{{Value: recentRefusals("any_login"), AtLeast: 10, Next: "LoginsFail"}},
	Prometheus: Rule{
		Expr: `
			sum by (reason) (rate(smppbridge_bridge_binds_refused_total[5m])) > 0.1
			or sum by (account) (smppbridge_bridge_recent_failures{kind="any_login"}) >= 10
			  unless on (account) ALERTS{alertname="SmppbridgeLoginsFail"}`,
		Summary: "Many binds are refused ({{ or $labels.reason $labels.account }}).",
	},
}, {
	Name: "UnknownAccount", About: adminapi.KindCluster,
	Ends:       AfterADay,
	Conditions: []*Condition{{Value: increase("bridge_unknown_logins_total", 15)}},
	Prometheus: Rule{
		Expr:    `sum(increase(smppbridge_bridge_unknown_logins_total[15m])) > 0`,
		Summary: "An address that has logged in before now uses an unknown system_id.",
	},
}, {
	Name: "PasswordGuessing", About: adminapi.KindCluster, Wait: 2 * time.Minute,
	Conditions: []*Condition{{Value: gauge("bridge_lockouts", with("by", "account"))}},
	Prometheus: Rule{
		Expr:    `max(smppbridge_bridge_lockouts{by="account"}) > 0`,
		Summary: "The password of an account is being guessed from many addresses.",
	},
}, {
	Name: "SessionsReplaced", Wait: 5 * time.Minute,
	Prometheus: Rule{
		Expr:    `sum(increase(smppbridge_bridge_sessions_replaced_total[15m])) > 20`,
		Summary: "Sessions are dropping and being replaced by new binds.",
	},
}, {
	Name: "AnswersLate", Wait: 10 * time.Minute,
	Section: "answers-are-late",
	Prometheus: Rule{
		Expr:    `sum(rate(smppbridge_bridge_acks_total{result="timed_out"}[5m])) / sum(rate(smppbridge_bridge_acks_total[5m])) > 0.2`,
		Summary: "Submits time out while they wait for the API.",
		Follows: "api",
	},
}}
