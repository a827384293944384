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
// There are five sources of time, each for one purpose:
//
//   - Node.Now is the wall clock, corrected if it is known to be wrong. The leader uses it for
//     the timestamps of commands.
//   - Node.Clock decides whether a message is due. It returns Node.Now or the latest timestamp
//     of any applied command, whichever is later. So Node.Clock does not go back when the wall
//     clock is set back. Only the command store.Rewind sets it back, and the leader then
//     restarts its work.
//   - Node.Age returns the age of a stored event, such as the start of an API call. Clock jumps
//     do not count towards the age. Otherwise a running call could seem to have timed out, and
//     its message could be sent twice.
//   - Node.Steady is monotonic. It measures durations on this node, such as how long a route's
//     circuit breaker has been open.
//   - time.Now is for deadlines of network calls, and for detecting that the process was
//     frozen. Tests replace the four clocks above, but not time.Now.
//
// Node.Uptime (uptime.go) measures how long the cluster has been running. The age of a waiting
// receipt is measured in uptime, so that receipts do not expire while the cluster is down. The
// leader saves the uptime in the store.
package state
