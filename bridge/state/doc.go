// Package state gives access to this node's store, cluster connection and clocks.
//
// A [Node] commits commands (Commit), waits until its store has caught up with the leader
// (CatchUp), and provides the time. Read node.go first.
//
// # Reading after writing
//
// The local store may lag behind the committed commands. So call CatchUp before you read the
// store to answer a request.
//
// CatchUp is not needed if you read the store only to build a command. A command names the
// version of the data that you have read, such as a message's revision. If that version is
// outdated, the command has no effect.
//
// # Which clock to use
//
// The table "Clocks" in bridge/README.md says which of Node.Now, Node.Clock, Node.Age, Node.Steady
// and time.Now to use for what.
//
// Node.Uptime (uptime.go) measures how long the cluster has been running. The age of a waiting
// receipt is measured in uptime, so that receipts do not expire while the cluster is down. The
// leader saves the uptime in the store.
package state
