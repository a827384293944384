// Package problems evaluates alert rules from configs/alerts.yml inside the gateway, so it
// needs no Prometheus server. A problem is an alert whose condition is true.
//
// Each node samples its own metrics. Any node can combine the samples of all reachable cluster
// members, so the evaluation works without a leader or a majority. A problem is listed
// immediately. It is marked as pending until the duration in the rule's "for" field has passed.
// While Prometheus would keep an alert firing, its problem is listed as recovered if the metrics
// show that the cause is over. A problem of refusals lasts beyond its condition, because silence is no
// recovery. README.md has the reasons for these rules.
//
// # Files of this package
//
//	monitor.go         combines the members' samples and tracks when each problem began
//	lasting.go         decides when a problem of refusals ends
//	records.go         keeps such problems across restarts and elections
//	sampler.go         samples this node's metrics
//	state.go           finds problems in the member list and the replicated state
//	links.go           finds the missing links between members
//	rule.go            defines the Go types that describe a rule
//	rules.go           lists all rules with their conditions and descriptions
//	accounts.go        lists the rules about an account's latest attempts
//	members.go         lists the rules about one member's keys, settings and certificates
//	account_causes.go  names the errors of provider accounts
package problems
