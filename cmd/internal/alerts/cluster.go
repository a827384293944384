package alerts

import (
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// clusterAlerts are about the members of the cluster, and their agreement.
var clusterAlerts = []*Alert{{
	Name: "NodeDown", About: adminapi.KindNode, Serious: true, Wait: time.Minute,
	Ends:       WithState,
	Effect:     NodeSilent,
	Conditions: []*Condition{{}},
	Prometheus: Rule{
		Expr:    `up{job="smppbridge"} == 0`,
		Summary: "Node {{ or $labels.node $labels.instance }} is down or unreachable.",
		Cause:   "node", Follows: "disk",
	},
}, {
	Name: "NoLeader", About: adminapi.KindCluster, Serious: true, Wait: 30 * time.Second,
	Ends:   WithState,
	Effect: StopsCluster, Page: "/nodes",
	Conditions: []*Condition{{}},
	Prometheus: Rule{
		Note:    "This also fires if no node is scraped.",
		Expr:    `(max(smppbridge_cluster_leader) or vector(0)) == 0`,
		Summary: "The cluster has no leader; no message is accepted or sent.",
		Cause:   "cluster",
	},
}, {
	Name: "LeadershipUnstable",
	Prometheus: Rule{
		Expr:    `max(max_over_time(smppbridge_cluster_term[15m])) - min(min_over_time(smppbridge_cluster_term[15m])) > 3`,
		Summary: `{{ $value | printf "%.0f" }} leader elections in the last 15 minutes.`,
		Follows: "cluster",
	},
}, {
	Name: "MemberMissing", Serious: true, Wait: time.Minute,
	Prometheus: Rule{
		Note:    "This is the view of the leader. Three nodes cannot survive a second loss.",
		Expr:    `max by (member) (smppbridge_cluster_member_heard_seconds and on (instance) smppbridge_cluster_leader == 1) > 30`,
		Summary: "Member {{ $labels.member }} is not responding to its peers.",
		Follows: "node disk",
	},
}, {
	Name: "LinkMissing", About: adminapi.KindNode, Serious: true, Wait: time.Minute,
	Ends:       WithState,
	Effect:     MemberOdd,
	Conditions: []*Condition{{}},
	Prometheus: Rule{
		Expr:    `smppbridge_cluster_member_unreachable == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} cannot reach {{ $labels.member }}, although both are running.",
	},
}, {
	Name: "MemberUnfit", About: adminapi.KindNode, Wait: 5 * time.Minute,
	Effect: MemberOdd,
	Conditions: []*Condition{
		memberUnfit("key_refused", "MemberUnfit.key_refused"),
		memberUnfit("key_missing", "MemberUnfit"),
		memberUnfit("no_signature", "MemberUnfit"),
		memberUnfit("sends_refused", "MemberUnfit.sends_refused"),
		memberUnfit("api_unreachable", "MemberUnfit.api_unreachable"),
	},
	Prometheus: Rule{
		Expr:    `smppbridge_member_unfit == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} cannot send ({{ $labels.reason }}).",
	},
}, {
	Name: "MemberDiffers", About: adminapi.KindNode, Wait: 15 * time.Minute,
	Effect:     MemberOdd,
	Conditions: []*Condition{memberDiffers("callback_secret"), memberDiffers("smpp_tls"), memberDiffers("cmpp"), memberDiffers("api")},
	Prometheus: Rule{
		Expr:    `smppbridge_member_differs == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} differs from the other members in {{ $labels.setting }}.",
	},
}, {
	Name: "OutOfTouch", About: adminapi.KindNode, Serious: true, Wait: 30 * time.Second,
	Ends:       WithState,
	Conditions: []*Condition{{Value: gauge("cluster_in_touch"), Test: Below, Limit: 1}},
	Prometheus: Rule{
		Expr:    `smppbridge_cluster_in_touch == 0`,
		Summary: "Node {{ or $labels.node $labels.instance }} has no contact with a leader; its ESMEs are not served.",
		Follows: "disk cluster",
	},
}, {
	Name: "ClockOff", Wait: time.Minute,
	Prometheus: Rule{
		Expr:    `abs(smppbridge_cluster_clock_offset_seconds) > 0.5`,
		Summary: "The clock of {{ or $labels.node $labels.instance }} is off by {{ $value | humanizeDuration }}; at 2 s or more, the node cannot be the leader.",
	},
}, {
	Name: "ClockWrong", About: adminapi.KindNode, Wait: 2 * time.Minute,
	Conditions: []*Condition{{Value: gauge("cluster_clock_wrong")}},
	Prometheus: Rule{
		Expr:    `smppbridge_cluster_clock_wrong == 1`,
		Summary: "The clock of {{ or $labels.node $labels.instance }} or the time in its state is wrong; see /readyz for details.",
	},
}, {
	Name: "StatesDiffer", About: adminapi.KindCluster, Serious: true,
	Ends: WithState,
	Page: "/nodes",
	Conditions: []*Condition{{
		Value: gauge("cluster_diverged_members"),
	}, {
		Variant: "undecided",
		Value:   increase("cluster_undecided_total", 60), Ends: AfterQuiet, Extent: many,
	}},
	Prometheus: Rule{
		Expr:    `max(smppbridge_cluster_diverged_members) > 0 or sum(increase(smppbridge_cluster_undecided_total[1h])) > 0`,
		Summary: "Nodes that applied the same Raft log have diverged.",
	},
}, {
	Name: "VersionsMixed", About: adminapi.KindCluster, Wait: 24 * time.Hour,
	Page:       "/nodes",
	Conditions: []*Condition{{Value: gauge("cluster_version_supported"), Base: gauge("cluster_version"), Test: AboveBase}},
	Prometheus: Rule{
		Expr:    `max(smppbridge_cluster_version_supported) > min(smppbridge_cluster_version)`,
		Summary: "Nodes run different versions, or an upgraded node is not responding.",
	},
}, {
	Name: "ClusterCertificateExpires", About: adminapi.KindNode, Serious: true,
	Ends:       WithState,
	Conditions: []*Condition{certificateExpires("cluster")},
	Prometheus: Rule{
		Expr: `
			min by (instance, node) (smppbridge_cluster_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
			unless on (instance) smppbridge_cluster_certificate_expiry_timestamp_seconds - time() >= smppbridge_cluster_certificate_lifetime_seconds / 4`,
		Summary: "The cluster certificate of {{ or $labels.node $labels.instance }}, or its CA, {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.",
	},
}, {
	Name: "RestartBlocked", About: adminapi.KindNode, Serious: true, Wait: 5 * time.Minute,
	Ends:       WithState,
	Conditions: []*Condition{{Value: gauge("restart_blocked")}},
	Prometheus: Rule{
		Expr:    `smppbridge_restart_blocked == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} would fail to restart with its current files.",
	},
}, {
	Name: "PolicyFileBlocked", About: adminapi.KindNode, Wait: 15 * time.Minute,
	Conditions: []*Condition{{Value: gauge("policy_file_blocked")}},
	Prometheus: Rule{
		Expr:    `smppbridge_policy_file_blocked == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} cannot apply its watched policy file.",
	},
}, {
	Name: "PolicyTrialUndone", About: adminapi.KindCluster,
	Cure:       SeeVersions,
	Page:       "/policy",
	Conditions: []*Condition{{Value: gauge("policy_trial_undone")}},
	Prometheus: Rule{
		Expr:    `max(smppbridge_policy_trial_undone) == 1`,
		Summary: "A policy change failed its canary rollout and was rolled back.",
	},
}, {
	Name: "NodeDrained", About: adminapi.KindNode, Wait: 30 * time.Minute,
	Conditions: []*Condition{{Value: gauge("drained")}},
	Prometheus: Rule{
		Expr:    `smppbridge_drained == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} is drained and serves no clients.",
	},
}, {
	Name: "NodeBehind", About: adminapi.KindNode, Wait: 5 * time.Minute,
	Conditions: []*Condition{{Limit: 10000}},
	Prometheus: Rule{
		Expr: `
			smppbridge_cluster_commit_index - smppbridge_cluster_applied_index > 10000
			or max by (member) (smppbridge_cluster_member_behind_entries and on (instance) smppbridge_cluster_leader == 1) > 10000`,
		Summary: `Node {{ or $labels.node $labels.instance }}{{ $labels.member }} is {{ $value | printf "%.0f" }} Raft log entries behind.`,
		Follows: "node disk",
	},
}, {
	Name: "ProposalsUnknown", Wait: time.Minute,
	Prometheus: Rule{
		Expr:    `sum(increase(smppbridge_cluster_proposals_total{result="unknown"}[5m])) > 0`,
		Summary: `{{ $value | printf "%.0f" }} Raft writes timed out and were retried.`,
		Follows: "disk cluster",
	},
}}

// memberUnfit returns the condition for a mistake in one member's setup. Package membercheck measures it.
func memberUnfit(reason, next string) *Condition {
	return &Condition{Variant: reason, Separate: true, Value: gauge("member_unfit", with("reason", reason)), Next: next}
}

func memberDiffers(setting string) *Condition {
	return &Condition{Variant: setting, Separate: true, Value: gauge("member_differs", with("setting", setting))}
}
