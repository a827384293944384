// Package problems evaluates alerts of configs/alerts.yml without Prometheus.
//
// Each node samples its own metrics. Any node can combine the samples of all reachable members,
// so the evaluation works without a leader or a majority. A problem is listed as soon as its
// condition is true. It is marked as pending until the alert's "for" duration has passed.
//
// # Files of this package
//
//	monitor.go  combines the members' readings and tracks when each problem began
//	sampler.go  computes this node's readings from its metrics
//	state.go    finds problems in the member list and the replicated state
//	rule.go     defines the types of a rule
//	rules.go    lists all rules with their conditions and descriptions
package problems
