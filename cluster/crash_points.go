package cluster

// These constants name the points at which a test can simulate a crash. The node passes each
// name to the hook Config.step, which may end the process. Each point leaves different data on
// disk. Package raftlog defines three more points: BeforeAppend, BeforeCut and AfterCut.
const (
	stepPartReceived = "part received" // part of a snapshot is written
	stepReceived     = "received"      // the whole snapshot is written, but not synced
	stepSynced       = "synced"        // the snapshot is synced
	stepRestore      = "restore"       // Raft has handed the snapshot to the store
	stepRestored     = "restored"      // the store has loaded the snapshot, but the Raft log is not updated yet

	stepReplayed = "replayed" // a cluster recovery has applied the whole Raft log to the state file
	stepTerm     = "term"     // the recovery has stored the new Raft term
	stepEpoch    = "epoch"    // the recovery has updated the state file, but has not emptied the log yet
	stepEmptied  = "emptied"  // the log is empty
)
