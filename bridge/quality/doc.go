// Package quality moves traffic to the routes that deliver best. It works only for accounts with
// "quality: prefer". README.md has the rules.
//
// Every ten minutes, the leader reads recent delivery results from its message history (the
// journal). It then commits a [Decision] for each account, template and carrier. A Decision
// gives each route a share of the traffic. Decisions are kept in the replicated store, so they
// survive a restart, and every node can explain them.
//
//	controller.go  runs the leader's periodic update
//	measure.go     reads the journal in periods of ten minutes
//	compare.go     tests whether one route is significantly worse than another
//	decision.go    computes the next shares
//	records.go     stores the current and the replaced decisions
//	choose.go      chooses the route for a message, and explains an earlier choice
package quality
