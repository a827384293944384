// Package cluster replicates a store. A Node takes commands, has a majority of the cluster write them to disk, and
// applies them to its store in the same order as every other node. A single node is a cluster of one and runs the same
// code.
//
// Raft itself is hashicorp/raft. This package gives it a log (package raftlog), a transport between the nodes (package
// mesh), and a state machine: a store.Store, whose file also serves as the snapshot.
//
// # How a command travels
//
//  1. Propose may be called on any node. A follower forwards the command to the leader (forward.go).
//  2. The leader gathers commands in rounds, so that they share syncs. It stamps them with its time and hands them to Raft
//     (queue.go).
//  3. The leader and its followers append the commands to their logs, at the same time.
//  4. When a majority has a command on disk, the store decides its result (fsm.go). An Accept, a Report or a Delivered is
//     answered now, because this result cannot change any more.
//  5. The store commits what it has decided to its file, within 20 ms, or at once if somebody waits for it (commit.go). All
//     other commands are answered now, because their proposers read the store next.
//
// An error of Propose that wraps store.ErrNotProposed means that the command surely never entered the log. After any
// other error the outcome is unknown: a later leader may still commit the command. Propose it again with the same
// token, and the result is the one of the first time.
//
// # Which file answers which question
//
// Commands:
//
//   - propose.go: What does Propose return, and when? queue.go: How do commands share syncs?
//   - forward.go: How does a follower reach the leader, and what if that changes?
//   - fsm.go, commit.go: When is an entry applied, and when is it in the store's file?
//   - sync.go: How does a node read what is not outdated (Sync), and know that it is in touch (InTouch)?
//
// Leadership:
//
//   - leadership.go: What does a new leader do before it takes commands, and how does its work end (Lead)?
//   - verify_leader.go: How does a leader know that it still leads? transfer.go: Who leads next?
//   - govern.go: What does a leader do for the cluster? disk.go, reap.go, upgrade.go and verify.go: its duties
//   - reach.go: Can the other voters connect to this node? reach_leader.go, reach_explain.go: What if they cannot?
//   - leave_check.go: Can the cluster work without a node that wants to leave?
//   - clock.go, stamp.go, clock_monotonic.go: Which time do commands get, and how do the nodes' clocks compare?
//   - clock_check.go: When is a leap believed? clock_watch.go: Who is asked, and when is the state's time put back?
//
// Members:
//
//   - members.go, change.go: How do nodes join and leave? pulse.go: What do they know of each other?
//   - standing.go, admission.go, vote_gate.go: What if a node has lost data? rejoin.go: How does it come back, or move?
//   - ask.go: How do other packages send requests to another node?
//
// Disk:
//
//   - node.go: What does a node start and stop, in which order? prestart.go: Do its log and its file belong together?
//   - owner.go: To which node do the data belong?
//   - snapshot.go, pace.go: How does a follower get the whole state? retain_log.go: Which entries will it need next?
//   - compact.go: When is the log cut? recover.go: What if the majority is lost?
//
// Faults of raft 1.7.3 that need a workaround: retry_peer.go, pipeline.go, heartbeat.go.
//
// # Rules that hold everywhere
//
// Only the leader gives commands their time, and times go back only by a store.Rewind: a new leader takes no command
// before it has applied everything that earlier leaders have committed.
//
// A follower never passes a forwarded command on, so a command cannot run in circles. Commands that only a leader may
// issue (Begin, Lead, NodeDown and others) are never forwarded: the next leader would carry out an outdated decision.
//
// A write that fails, of the log or of the store's file, ends the node (Config.Fatal). So does a command that it cannot
// apply, and a state that differs from the majority's. Raft alone would go on.
//
// A crash at any point leaves a file that a restart continues from: file and index are written in one transaction, the
// log gives later entries again, and the store skips those that it has. The applied index is never lowered.
//
// # Bounds
//
// The log is cut to half of Config.MaxLogBytes (512 MiB) when its files come within two segments of that. It may grow
// beyond it only while a follower catches up and twice Config.MinFreeBytes are free. One more segment is prepared in
// advance. A received snapshot takes its own size until it replaces the store's file, and while one is sent, the file's
// freed pages are not used again.
//
// Below Config.MinFreeBytes a node refuses Accepts, and a leader hands over to a voter that has space. Commands that
// wait are bounded by Config.MaxWaiting and MaxWaitingBytes.
package cluster
