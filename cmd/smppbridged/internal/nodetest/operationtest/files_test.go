package operationtest

import (
	"errors"
	"io/fs"
	"path/filepath"
	"syscall"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// The node's data files must be readable only by their owner, regardless of the umask. Each
// file must be private or be in a private subdirectory. The test ignores the mode of the data
// directory itself, because the operator may have created that directory.
func TestFilesAreAccessibleOnlyToTheOwner(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		old := syscall.Umask(0)
		defer syscall.Umask(old)
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "private"))
		open := func(d fs.DirEntry) bool {
			info, err := d.Info()
			if errors.Is(err, fs.ErrNotExist) { // The running node has just deleted the file.
				return false
			}
			return err != nil || info.Mode().Perm()&0o077 != 0
		}
		seen := 0
		err := filepath.WalkDir(s.Opts.DataDir, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case path == s.Opts.DataDir:
				return nil
			case d.IsDir() && !open(d):
				seen++
				return fs.SkipDir
			case !d.IsDir():
				seen++
				if open(d) {
					t.Errorf("other users can access %s", filepath.Base(path))
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if seen < 2 {
			t.Errorf("checked %d files and directories, want at least 2 (the state file and the Raft log)", seen)
		}
	})
}
