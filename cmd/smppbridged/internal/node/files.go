package node

import (
	"os"
	"path/filepath"

	"smppbridge/configs/i18n"
)

// These are names of files and folders in the data directory.
const (
	StateName      = "state.db"
	RaftName       = "raft"
	JournalName    = "journal"
	RecoveringName = "recovering" // temporary folder for a recovery from a backup
)

// ErrBadData is wrapped by errors about an unusable backup or data directory.
var ErrBadData = i18n.Errorf("the data cannot be used")

// CheckInterruptedRecovery returns an error if dir holds an unfinished recovery from a backup.
func CheckInterruptedRecovery(dir string) error {
	if exists(filepath.Join(dir, RecoveringName)) && !exists(filepath.Join(dir, StateName)) {
		return i18n.Errorf("%w: a recovery from a backup was interrupted in %s, repeat it: smppbridged recover --backup", ErrBadData, dir)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
