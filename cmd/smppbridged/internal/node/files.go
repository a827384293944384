package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// These are names of files and folders in the data directory.
const (
	StateName      = "state.db"
	RaftName       = "raft"
	JournalName    = "journal"
	RecoveringName = "recovering" // temporary folder for a recovery from a backup
)

// ErrBadData is wrapped by errors about an unusable backup or data directory.
var ErrBadData = errors.New("the data cannot be used")

// CheckInterruptedRecovery returns an error if dir holds an unfinished recovery from a backup.
func CheckInterruptedRecovery(dir string) error {
	_, folderErr := os.Lstat(filepath.Join(dir, RecoveringName))
	_, stateErr := os.Lstat(filepath.Join(dir, StateName))
	if folderErr == nil && stateErr != nil {
		return fmt.Errorf("%w: a recovery from a backup was interrupted in %s, repeat it: smppbridged recover --backup", ErrBadData, dir)
	}
	return nil
}
