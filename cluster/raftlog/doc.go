// Package raftlog keeps a node's Raft log on disk: the entries that the cluster agrees on, and the node's term and
// votes. A Log is the raft.LogStore and raft.StableStore of hashicorp/raft. The files are written by raft-wal; this
// package adds what a node needs beyond it.
//
// # The way of an entry
//
//	raft ── StoreLogs ─┬── command of a leader with followers ── tail ──┬── write ── segment file
//	                   │   StoreLogs returns at once                    │   one append, one fdatasync
//	                   └── any other entry ─────────────────────────────┘
//	                       StoreLogs returns when it is on disk
//
// GetLog reads an entry from the tail or from the files, until DeleteRange deletes it.
//
// # Which file answers which question
//
//   - log.go: How are entries added and read? What does a Log need from its node (Options)?
//   - tail.go: Why may a leader send entries that are not on its own disk yet?
//   - cut.go: When are old entries deleted, and for whom are they kept?
//   - segments.go: How are segment files prepared, so that an append needs one short sync?
//   - stable.go: Where are the term and the votes of the node?
//   - walrepair.go: How does a log recover from a crash between two segments?
//   - fault.go: What happens after a write has failed?
//   - logger.go, logger_repeats.go: How do the Raft libraries log, and how often?
//
// # Rules and bounds
//
// A node acts only on entries that are synced. The one exception is a leader that has followers: it sends new commands
// before its own disk has them. Until then, it neither applies them nor counts them as committed (Synced, AwaitSynced).
//
// After a failed write the content of the files is unknown. So the first error is kept (Fault), every later write
// returns it, and the process must exit. The next start reads from the files what is really there.
//
// The log consists of segments of Options.SegmentBytes. Only whole segments are deleted, and Options.MaxBytes bounds
// the log on disk. It may grow beyond that while another node catches up and the disk has room. Entries that the store
// has not applied are not deleted to save space.
package raftlog
