// Package state is this node's part of the replicated state: its store, its cluster and its clocks.
//
// A [Node] commits commands (Commit), waits until its store has caught up with the leader
// (CatchUp), and says what time it is. Read node.go first.
//
// # Reading after writing
//
// A command is committed before this node's store has applied it, and commands of other nodes
// arrive here late. So code that reads the store to answer a request calls CatchUp first. Code that
// reads the store to propose a command need not: the command names the revision, attempt or policy
// version that it is based on, and has no effect if that is outdated.
//
// # Which clock to use
//
// There are five sources of time, each for one purpose:
//
//   - Node.Now is the wall clock, or a better time if that is wrong. The leader stamps commands
//     with it.
//   - Node.Clock says whether a message is due. It is the later of Now and the state's clock, which
//     is the latest time in any applied command. So it does not run backwards when the wall clock
//     is set back, until the leader commits a store.Rewind. The leader's work restarts then.
//   - Node.Age says how long ago something in the state began, such as a call to the SMS API. It
//     leaves out jumps of the clock. Otherwise a jump would make a running call look finished, and
//     its message could be sent twice.
//   - Node.Steady measures durations on this node, such as how long a route has been stopped. It is
//     never set.
//   - time.Now is for deadlines of network calls, and for code that must notice that the process
//     was frozen for a while. Tests replace the four clocks above, but not this one.
//
// Node.Uptime (uptime.go) says how long the cluster has run since a time. Receipts expire by it, so
// that days without power do not count. The leader keeps it in a record of the registry.
package state
