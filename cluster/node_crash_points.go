package cluster

import (
	"time"

	"smppbridge/cluster/raftlog"
)

// These constants name the points at which a test can simulate a crash. At each point, the node
// calls the hook Config.step, which may exit the process. The comments describe the state at
// that point. Package raftlog defines three more points: BeforeAppend, BeforeCut and AfterCut.
const (
	stepCommit = "commit" // applied entries are not in the state file yet

	stepDiskTest = "disk test" // the node is about to sync one byte for a slow leader

	stepPartReceived = "part received" // part of a snapshot is written
	stepReceived     = "received"      // the whole snapshot is written, but not synced
	stepSynced       = "synced"        // the snapshot is synced
	stepRestore      = "restore"       // Raft has handed the snapshot to the store
	stepRestored     = "restored"      // the snapshot is loaded, but the Raft log is still unchanged

	stepReplayed = "replayed" // a cluster recovery has applied the whole Raft log
	stepTerm     = "term"     // the recovery has stored the new Raft term
	stepEpoch    = "epoch"    // the recovery has updated the state file
	stepEmptied  = "emptied"  // the recovery has emptied the Raft log
)

// delaySyncs returns the hook that implements Config.SyncDelay.
func delaySyncs(delay time.Duration) func(place string) {
	return func(place string) {
		switch place {
		case raftlog.BeforeAppend, stepDiskTest:
			time.Sleep(delay)
		case stepCommit: // bbolt syncs the data pages, and then the meta page.
			time.Sleep(2 * delay)
		}
	}
}
