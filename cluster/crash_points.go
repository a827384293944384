package cluster

// Config.step is called at these crash points, so that tests can end the process there. Each
// point leaves different data on disk. The Raft log adds raftlog.BeforeAppend, BeforeCut and
// AfterCut.
const (
	stepPartReceived = "part received" // part of a snapshot is written
	stepReceived     = "received"      // the whole snapshot is written, but not synced
	stepSynced       = "synced"        // the snapshot is synced
	stepRestore      = "restore"       // Raft has handed the snapshot to the store
	stepRestored     = "restored"      // the store has the snapshot, but the log is still the old one

	stepReplayed = "replayed" // a recovery has applied the whole log to the state file
	stepTerm     = "term"     // the recovery has stored the new Raft term
	stepEpoch    = "epoch"    // the recovery has updated the state file, but has not emptied the log yet
	stepEmptied  = "emptied"  // the log is empty
)
