package dashboard

const (
	ofAccount = `{account=~"$account"}`
	accepted  = `smppbridge_bridge_submits_total{account=~"$account",status="ESME_ROK"}`
	failed    = `smppbridge_bridge_account_results_total{account=~"$account",state=~"failed|unknown"}`
	binds     = `max by (account) (smppbridge_bridge_account_binds` + ofAccount + `)`

	// unfiltered ends the description of a panel about messages whose metric has no account.
	unfiltered = " The account filter does not apply."

	// These end the description of a panel whose series do not always start at 0.
	missesFirst       = " It can miss a series' first burst on each node, also after a restart."
	missesFirstOfMany = " With more than 100 accounts, it can miss an account's first burst on each node, unless the policy has idle_metrics."
)

func rows() []row {
	return []row{
		{title: "Overview", panels: overview()},
		{title: "Results", panels: results()},
		{title: "Failures by cause", panels: failures()},
		{title: "Accounts", panels: accounts()},
		{title: "Routes", panels: routes()},
		{title: "Sessions and receipts", collapsed: true, panels: sessions()},
		{title: "Raft and the state file", collapsed: true, panels: raft()},
		{title: "HTTP API and webhooks", collapsed: true, panels: httpAPI()},
		{title: "Journal", collapsed: true, panels: journal()},
	}
}

func q(expr, legend string) query { return query{expr: expr, legend: legend} }

func graph(s style, title, unit, description string, queries ...query) panel {
	if s == bars {
		description += " Counts are estimates, and one event can spread over several bars."
	}
	return panel{style: s, title: title, unit: unit, description: description, queries: queries}
}

func (p panel) colored(colors ...seriesColor) panel {
	p.seriesColors = colors
	return p
}

func deliveryColors() []threshold { return []threshold{{0, "red"}, {0.8, "orange"}, {0.95, "green"}} }

func overview() []panel {
	const up = `up{job="smppbridge"}`
	codeTimes := within("1h", `smppbridge_bridge_handset_seconds_bucket{class="otp"}`, "le")
	return []panel{{
		style: headline, title: "Nodes", unit: "none", noValue: "no targets",
		description: "Nodes of the job smppbridge that answer Prometheus, and those that do not.",
		queries: []query{
			q("sum("+up+")", "up"),
			{expr: "sum(1 - " + up + ")", legend: "down", colors: []threshold{{0, "green"}, {1, "red"}}},
		},
		colors: []threshold{{0, "red"}, {1, "green"}},
	}, {
		style: headline, title: "Leader", unit: "none", noValue: "unknown",
		description: "Without a leader, the cluster accepts and sends nothing.",
		queries:     []query{q("max(smppbridge_cluster_leader) or vector(0)", "leader")},
		colors:      []threshold{{0, "red"}, {1, "green"}},
		words:       map[string]string{"0": "none", "1": "yes"},
	}, {
		style: headline, title: "Clients bound", unit: "none", noValue: "unknown",
		description: "Accounts with at least one bind. Clients of the HTTP API do not bind.",
		queries:     []query{q("sum("+binds+" > bool 0)", "accounts")},
		colors:      []threshold{{0, "orange"}, {1, "green"}},
	}, {
		style: headline, title: "Throughput", unit: "short", noValue: "unknown",
		description: "Estimate of the accepted submits: per second over the last five minutes, and in the last hour." + missesFirstOfMany,
		queries: []query{
			q(within("5m", accepted, "")+" / 300 or 0 * max(smppbridge_cluster_leader)", "per second"),
			q("round("+within("1h", accepted, "")+") or 0 * max(smppbridge_cluster_leader)", "last hour"),
		},
		colors: []threshold{{0.001, "green"}},
	}, {
		style: headline, title: "Delivery rate", unit: "percentunit", noValue: "no results",
		description: "Delivery rate of the last hour's results. Waiting and cancelled messages do not count. " +
			"Dry runs count as delivered, and accepted messages without a template as failed." + missesFirstOfMany,
		queries: []query{q(deliveryRate(""), "delivered")},
		colors:  deliveryColors(),
	}, {
		style: headline, title: "OTP to handset, p95", unit: "s", noValue: "no deliveries",
		description: "95% of the last hour's delivered messages of the class otp arrived within this time after their acceptance." + unfiltered,
		queries:     []query{q("histogram_quantile(0.95, "+codeTimes+") >= 0", "p95")},
		colors:      []threshold{{0, "green"}, {30, "orange"}, {60, "red"}},
	}, {
		style: headline, title: "Oldest waiting", unit: "s", noValue: "unknown",
		description: "How long the oldest unsent message has been due. A one-time code is valid for five minutes." + unfiltered,
		queries:     []query{q("max(smppbridge_bridge_queue_oldest_seconds)", "oldest")},
		colors:      []threshold{{0, "green"}, {10, "orange"}, {60, "red"}},
	}, {
		style: headline, title: "Firing alerts", unit: "none", noValue: "no rules",
		description: "Firing alerts whose name begins with Smppbridge. Prometheus must have loaded alerts.yml.",
		queries:     []query{q(`count(ALERTS{alertname=~"Smppbridge.*",alertstate="firing"}) or 0 * count(smppbridge:manual)`, "alerts")},
		colors:      []threshold{{0, "green"}, {1, "red"}},
	}}
}

func results() []panel {
	return []panel{
		graph(bars, "Results", "short", "Finished messages per interval, by final state."+missesFirstOfMany,
			q(events("smppbridge_bridge_account_results_total"+ofAccount, "state"), "{{state}}")).
			colored(named("delivered", "green"), named("failed", "red"), named("unknown", "orange"), named("cancelled", "blue")),
		graph(lines, "Time to the handset, p95", "s", "Time from acceptance to delivery, by class."+unfiltered,
			q(quantile(0.95, "smppbridge_bridge_handset_seconds", "class, le")+" >= 0", "{{class}}")),
		graph(lines, "Time to accept", "s", "Time from submit_sm to submit_sm_resp for accepted messages."+unfiltered,
			q(quantile(0.5, "smppbridge_bridge_accept_seconds", "le"), "p50"),
			q(quantile(0.99, "smppbridge_bridge_accept_seconds", "le"), "p99")),
		graph(lines, "Backlog", "short", "Unfinished messages by state. Sent messages wait for their delivery report. "+
			"Uncertain ones may or may not have been sent."+unfiltered,
			q(`max by (state) (smppbridge_bridge_queue_messages{state!="final"})`, "{{state}}")),
		graph(lines, "Oldest waiting message", "s", "How long the oldest unsent message has been due."+unfiltered,
			q("max(smppbridge_bridge_queue_oldest_seconds)", "oldest")),
		graph(bars, "Delivery reports", "short", "Delivery reports per interval, by what the bridge did with them."+unfiltered,
			q(events("smppbridge_bridge_reports_total", "result"), "{{result}}")),
	}
}

func failures() []panel {
	return []panel{
		graph(bars, "Failures by err", "short", "Failed and unknown results per interval. The manual's support.md explains each err; the rest count as other."+unfiltered,
			q(events("smppbridge_bridge_failures_total", "error"), "err {{error}}")),
		graph(bars, "Failures by template", "short", "Failed and unknown results per interval, for the ten templates with the most."+unfiltered+missesFirst,
			q(topTen(events(`smppbridge_bridge_template_results_total{state=~"failed|unknown"}`, "template")), "{{template}}")),
		graph(bars, "Refused submits", "short", "Refused submits per interval, for the ten most frequent pairs of account and status."+missesFirst,
			q(topTen(events(`smppbridge_bridge_submits_total{account=~"$account",status!="ESME_ROK"}`, "account, status")), "{{account}} {{status}}")),
	}
}

func accounts() []panel {
	return []panel{
		{
			style: list, title: "Lowest delivery rates", unit: "percentunit", noValue: "no results",
			description: "Delivery rate of the last hour's results, for the twelve accounts with the lowest." + missesFirstOfMany,
			queries:     []query{q("bottomk(12, "+deliveryRate("account")+")", "{{account}}")},
			colors:      deliveryColors(),
		},
		{
			style: list, title: "Accounts without a bind", unit: "none", noValue: "none reported",
			description: "Up to 24 of them; use the account filter for others. Clients of the HTTP API do not bind.",
			queries:     []query{q("topk(24, "+binds+" == 0)", "{{account}}")},
			colors:      []threshold{{0, "orange"}},
			words:       map[string]string{"0": "unbound"},
		},
		graph(lines, "Binds", "none", "Bound sessions on all nodes, for the ten accounts with the most. A gap means no bind.",
			q(topTen(binds+" > 0"), "{{account}}")),
		graph(lines, "Throughput by account", "reqps", "Accepted submits per second, for the ten busiest accounts."+missesFirstOfMany,
			q(topTen(perSecond(accepted, "account")+" > 0"), "{{account}}")),
		graph(bars, "Failures by account", "short", "Failed and unknown results per interval, for the ten accounts with the most."+missesFirstOfMany,
			q(topTen(events(failed, "account")), "{{account}}")),
		graph(bars, "Unmatched texts", "short", "Texts per interval that match no template, for the ten accounts with the most."+missesFirst,
			q(topTen(events("smppbridge_bridge_unmatched_total"+ofAccount, "account")), "{{account}}")),
		graph(lines, "Receipts waiting", "short", "Receipts and incoming messages that the client has not taken, for the ten accounts with the most.",
			q(topTen("max by (account) (smppbridge_bridge_account_outbox_receipts"+ofAccount+")"), "{{account}}")),
		graph(lines, "Oldest waiting receipt", "s", "Age of the oldest receipt or incoming message, for the ten accounts that have waited longest.",
			q(topTen("max by (account) (smppbridge_bridge_account_outbox_oldest_seconds"+ofAccount+")"), "{{account}}")),
		graph(lines, "Budget spent", "percentunit", "Used share of the budget, for the ten accounts that are closest to their limit.",
			q(topTen("max by (account) (smppbridge_bridge_budget_used_ratio"+ofAccount+")"), "{{account}}")),
	}
}

func routes() []panel {
	return []panel{
		graph(bars, "Calls by outcome", "short", "API calls per interval, by route and outcome."+unfiltered,
			q(events("smppbridge_bridge_outcomes_total", "route, outcome"), "{{route}} {{outcome}}")).
			colored(endingIn("accepted", "green"), endingIn("rejected", "red"), endingIn("uncertain", "orange"), endingIn("retry", "yellow")),
		graph(bars, "Calls by code", "short", "Calls to Alibaba Cloud per interval, by response code or transport error."+unfiltered,
			q(events("smppbridge_aliyun_calls_total", "route, code"), "{{route}} {{code}}")),
		graph(lines, "Call duration", "s", "Duration of calls to Alibaba Cloud, including unanswered calls."+unfiltered,
			q(quantile(0.5, "smppbridge_aliyun_call_seconds", "route, le"), "{{route}} p50"),
			q(quantile(0.99, "smppbridge_aliyun_call_seconds", "route, le"), "{{route}} p99")),
		graph(lines, "Time to the handset by route, p95", "s", "Time from acceptance to delivery, by route and class."+unfiltered,
			q(quantile(0.95, "smppbridge_bridge_handset_seconds", "route, class, le")+" >= 0", "{{route}} {{class}}")),
		graph(lines, "Open circuits", "none", "1 while the circuit breaker holds back the calls of a failing route.",
			q(`1 - max by (route) (smppbridge_bridge_route_circuit{state="closed"})`, "{{route}}")),
	}
}

func sessions() []panel {
	return []panel{
		graph(lines, "Bound sessions", "short", "Sessions on all nodes, by bind type.",
			q("sum by (bind_type) (smppbridge_smpp_sessions)", "{{bind_type}}")),
		graph(lines, "PDUs", "reqps", "PDUs per second, by direction and command.",
			q("sum by (direction, command) (rate(smppbridge_smpp_pdus_total[$__rate_interval])) > 0", "{{direction}} {{command}}")),
		graph(bars, "Error responses", "short", "Sent and received error responses per interval.",
			q(events(`smppbridge_smpp_responses_total{status!="ESME_ROK"}`, "command, status"), "{{command}} {{status}}")),
		graph(bars, "Closed sessions", "short", "Closed sessions per interval, by reason.",
			q(events("smppbridge_smpp_session_ends_total", "reason"), "{{reason}}")),
		graph(bars, "Receipts", "short", "Attempts per interval to deliver a receipt to a client, by result.",
			q(events("smppbridge_bridge_receipts_total", "result"), "{{result}}")),
		graph(lines, "Receipt lag", "s", "Time from queuing a receipt to its deliver_sm_resp.",
			q(quantile(0.99, "smppbridge_bridge_receipt_lag_seconds", "le"), "p99")),
	}
}

func raft() []panel {
	return []panel{
		graph(lines, "Leader and term", "none", "The leader has the value 1. The term increases with each election.",
			perNode("smppbridge_cluster_leader", " leads"), perNode("smppbridge_cluster_term", " term")),
		graph(lines, "Entries committed and not applied", "short", "Log entries that each node has yet to apply.",
			perNode("smppbridge_cluster_commit_index - smppbridge_cluster_applied_index", "")),
		graph(lines, "Proposals", "reqps", "Raft commands proposed per second, by result.",
			q("sum by (result) (rate(smppbridge_cluster_proposals_total[$__rate_interval]))", "{{result}}")),
		graph(lines, "Time to apply", "s", "Mean duration of a state file transaction.",
			perNode("rate(smppbridge_store_apply_seconds_sum[$__rate_interval]) / rate(smppbridge_store_apply_seconds_count[$__rate_interval])", "")),
		graph(lines, "State file and disk", "bytes", "Size of each node's state file, and the free space on its disk.",
			perNode("smppbridge_store_file_bytes", ""), perNode("smppbridge_cluster_disk_free_bytes", " free")),
		graph(lines, "Last contact between members", "s", "Longest time since each member answered another member.",
			q("max by (member) (smppbridge_cluster_member_heard_seconds < 3600)", "{{member}}")),
		graph(lines, "Member lag", "short", "Log entries that each member lacks, as reported by the leader.",
			q("max by (member) (smppbridge_cluster_member_behind_entries and on (instance) smppbridge_cluster_leader == 1)", "{{member}}")),
		graph(lines, "Clock skew", "s", "How far each node's clock is ahead of the other clocks.",
			perNode("smppbridge_cluster_clock_offset_seconds", "")),
		graph(lines, "Versions", "none", "The cluster version that each node supports, and the active one.",
			perNode("smppbridge_cluster_version_supported", " supports"), q("min(smppbridge_cluster_version)", "active")),
		graph(lines, "Commands forwarded", "ops", "Proposals that followers forward to the leader, per second.",
			perNode("rate(smppbridge_cluster_forwarded_total[$__rate_interval])", "")),
		graph(bars, "Snapshots and removed binds", "short", "Snapshots for lagging nodes, and removals of the binds of unreachable nodes, per interval.",
			perNode(perInterval("smppbridge_cluster_snapshots_sent_total", "node, instance"), " sent"),
			perNode(perInterval("smppbridge_cluster_snapshots_received_total", "node, instance"), " received"),
			perNode(perInterval("smppbridge_cluster_reaped_total", "node, instance"), " removed binds")),
	}
}

func httpAPI() []panel {
	return []panel{
		graph(bars, "Requests by status", "short", "Requests to the HTTP API per interval, by HTTP status."+missesFirst,
			q(events("smppbridge_api_requests_total", "code"), "{{code}}")),
		graph(lines, "Request duration, p99", "s", "Time that each node takes to answer a request to the HTTP API.",
			perNode(quantile(0.99, "smppbridge_api_request_seconds", "node, instance, le"), "")),
		graph(bars, "Access refused", "short", "Requests per interval that the HTTP API did not admit, by reason.",
			q(events("smppbridge_api_access_refused_total", "reason"), "{{reason}}")),
		graph(bars, "Webhook requests", "short", "Requests to the accounts' webhooks per interval, by result.",
			q(events("smppbridge_webhook_posts_total", "result"), "{{result}}")),
	}
}

func journal() []panel {
	return []panel{
		graph(lines, "Size", "bytes", "Size of each node's journal.", perNode("smppbridge_journal_size_bytes", "")),
		graph(lines, "Import backlog", "bytes", "Records that searches do not find yet.", perNode("smppbridge_journal_backlog_bytes", "")),
		graph(lines, "Gaps", "s", "Total length of the periods that each node's journal lacks.", perNode("smppbridge_journal_missing_seconds", "")),
		graph(lines, "Disk space missing for the retention", "bytes", "Further space that the journal needs for its whole retention period.",
			perNode("smppbridge_journal_disk_shortfall_bytes", "")),
	}
}
