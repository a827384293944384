// Package problems evaluates the conditions of package alerts inside the gateway, so it
// needs no Prometheus server. A problem is an alert whose condition is true.
//
// Each node samples its own metrics. Any node can combine the samples of all reachable cluster
// members, so the evaluation works without a leader or a majority. A problem is listed
// immediately. It is marked as pending until the duration in the rule's "for" field has passed.
// While Prometheus would keep an alert firing, its problem is listed as recovered if the metrics
// show that the cause is over. A problem of failed attempts lasts beyond its condition, because silence
// is no recovery. README.md has the reasons for these rules.
//
// # Files of this package
//
//	monitor.go  combines the members' samples into findings
//	track.go    follows each finding, and makes problems of them
//	lasting.go  decides when a lasting problem ends
//	causes.go   ends the problems whose cause is gone, and joins those of one signature
//	records.go  keeps such problems across restarts and elections
//	sampler.go  samples this node's metrics
//	state.go    finds problems in the member list and the replicated state
//	variables.go names the template whose variables differ
//	links.go    finds the missing links between members
//	rule.go     selects the catalogue's conditions, which this package calls rules
package problems
