// Package mesh connects the nodes of a cluster. Each node has one cluster port, with TLS or plain, and everything that
// nodes say to each other goes through it: Raft's messages and requests of the node's own.
//
// # The way of a connection
//
//	dialling node                          listening node
//	Mesh.Ask ── peer ─┐                                     ┌─ Raft's transport
//	                  ├─ port.connect ── TLS, hello ── port ┤
//	Raft's transport ─┘                                     └─ Mesh.accept ── a stream per request ── Handler
//
// A connection begins with a hello in both directions, which names the node, its cluster, the epoch and the lineage. If
// the two do not belong together, the connection ends there, and both nodes log it once a minute. Otherwise it carries
// either Raft's messages, or requests for as long as both nodes are members. Requests share one connection to each
// node, as streams of yamux. Raft has connections of its own, so large requests do not delay its heartbeats.
//
// # Which file answers which question
//
//   - mesh.go: How is a request sent to another node (Mesh.Ask)? What does a Mesh need from its node (Options)?
//   - peer.go: When does a node dial another one, and what happens when that fails?
//   - stream.go: What does a request look like, and how is it answered?
//   - transport.go: How does the cluster port accept and dial connections?
//   - addresses.go: Where is a node?
//   - hello.go: Which nodes may talk to each other?
//   - admission.go: How does a node refuse a member of its own cluster?
//   - recheck.go: What if a node joins a cluster after its hello?
//
// # Rules and bounds
//
// Nodes of different clusters must never share a log: Raft takes two entries of the same index and term for the same
// entry. So nodes of two clusters do not talk, nor do nodes from before and after a recovery, nor nodes that were
// recovered separately. A node without a cluster may talk to any, because it may be about to join.
//
// A request fails with ErrNotSent only if the other node has surely not received any of it. After any other error the
// outcome is unknown: a proposer must not tell its client that the message was refused.
//
// A node that answers nothing for two heartbeat timeouts is given up, where TCP alone would wait for minutes. One node
// answers at most 256 requests of another one at a time. A request has at most 1 MiB (Options.Limits), and at most 64
// connections may wait for their hello.
package mesh
