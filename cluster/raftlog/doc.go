// Package raftlog keeps a node's Raft log, term and votes on disk. A Log is the raft.LogStore
// and raft.StableStore of hashicorp/raft. It builds on raft-wal, which writes the files.
//
// # Appending an entry
//
//	raft ── StoreLogs ─┬── command of a leader with followers ── tail ──┬── write ── segment file
//	                   │   StoreLogs returns at once                    │   one append, one fdatasync
//	                   └── any other entry ─────────────────────────────┘
//	                       StoreLogs returns when it is on disk
//
// The tail is a memory buffer for entries that are not on disk yet. GetLog reads from both the
// tail and the files.
//
// # Files
//
//   - log.go: appending and reading entries, and Options
//   - tail.go: entries that a leader sends before they are on its own disk
//   - cut.go: deleting old entries
//   - age.go: closing and deleting files by age
//   - segments.go: preparing segment files, so that an append needs one short sync
//   - stable.go: the node's term and votes
//   - sync_time.go: how long a sync takes at present
//   - walrepair.go: repair after a crash during the switch to a new segment
//   - damage.go: recognizing damaged files at the start
//   - fault.go: stopping after a failed write
//   - logger.go, logger_repeats.go: log output of the Raft libraries
//
// # Rules and bounds
//
// A node acts only on synced entries, with one exception: a leader sends new commands to its
// followers before its own disk has them. It neither applies these commands nor counts them as
// committed until they are synced (Synced, AwaitSynced).
//
// After a failed write the content of the files is unknown. So the first error is kept (Fault),
// every later write returns it, and the process must exit. The next start reads the actual
// content of the files.
//
// The log consists of segments of Options.SegmentBytes. Only whole segments are deleted, and
// Options.MaxBytes bounds the log on disk. The log may exceed that limit while another node
// catches up and the disk has space. Entries that the store has not applied are never deleted
// to save space. Entries hold texts, so a segment is also deleted at the age Options.MaxAge.
package raftlog
