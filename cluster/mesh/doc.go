// Package mesh connects the nodes of a cluster. Each node has one cluster port, with or without
// TLS. The port carries Raft's messages and all other requests between nodes.
//
// # Connections
//
//	dialling node                          listening node
//	Mesh.Ask ── peer ─┐                                     ┌─ Raft's transport
//	                  ├─ port.connect ── TLS, hello ── port ┤
//	Raft's transport ─┘                                     └─ Mesh.accept ── a stream per request ── Handler
//
// A connection begins with a handshake, called the hello, in which each node sends its Identity.
// If the nodes are in different clusters, the connection is closed. Both nodes log this at most
// once a minute.
//
// All requests to one node share a connection, with one yamux stream per request. Raft has
// separate connections, so large requests do not delay its heartbeats.
//
// # Files
//
//   - mesh.go: sending a request (Mesh.Ask), and Options
//   - peer.go: dialling another node, with backoff
//   - stream.go: the format of requests, and answering them
//   - transport.go: the cluster port
//   - addresses.go: finding the address of a node
//   - hello.go: the handshake that checks identities
//   - admission.go: an extra check after the hello, for example for lost data
//   - recheck.go: checking identities again after a node has joined a cluster
//
// # Rules and bounds
//
// Raft treats log entries with the same index and term as equal. So nodes with unrelated logs
// must never exchange entries, and nodes of different clusters refuse each other's connections.
// A disaster recovery also starts a new log. A recovered node therefore refuses nodes with the
// old log, and nodes that were recovered separately. A node without a cluster may connect to
// any node, so that joining is possible.
//
// ErrNotSent guarantees that no part of a request has reached the other node. After any other
// error, the other node may have executed the request. For example, the leader may have
// accepted a forwarded submit_sm. The ESME must then not be told that its message was refused.
//
// A connection is closed if it is silent for two heartbeat timeouts. TCP itself would wait for
// minutes. A node handles at most 256 concurrent requests from each peer. The default size limit
// of a request is 1 MiB (see Options.Limits). At most 64 incoming handshakes can be in progress.
package mesh
