// Package quality moves traffic to the routes that deliver best. It works only for accounts with
// "quality: prefer".
//
// Every ten minutes, the leader reads recent delivery results from its message history (the
// journal). It then commits a [Decision] for each account, template and carrier. A Decision
// gives each route a share of the traffic. Decisions are kept in the replicated store, so they
// survive a restart, and every node can explain them.
//
// A worse route keeps a small share, so that it is still measured. With little traffic, that share
// rises until the difference is significant again. Retries and second SMS are not counted, because
// their route did not cause their delay. Each message is counted once, and a later report is
// ignored. So a route that loses messages without reporting them keeps its share.
//
//	controller.go  runs the leader's periodic update
//	measure.go     reads the journal in periods of ten minutes
//	compare.go     tests whether one route is significantly worse than another
//	decision.go    computes the next shares
//	records.go     stores the current and the replaced decisions
//	choose.go      chooses the route for a message, and explains an earlier choice
package quality
