// Package sqlitecopy copies the rows of an SQLite database to a new file. The copy has none of
// the deleted data that the unused space of the old file may hold. A plain VACUUM has the same
// effect, but needs twice the room, half of it in a directory for temporary files.
package sqlitecopy

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/ncruces/go-sqlite3"
)

// ErrInUse means that a reader still needs an old version of the database.
var ErrInUse = errors.New("an export or another program is reading the file")

// Fits returns an error unless a copy of the database at path leaves "reserve" bytes of its disk
// free.
func Fits(path string, reserve int64) error {
	var size int64
	for _, suffix := range []string{"", "-wal"} {
		if info, err := os.Stat(path + suffix); err == nil {
			size += info.Size()
		}
	}
	var fs syscall.Statfs_t
	if err := syscall.Statfs(filepath.Dir(path), &fs); err != nil {
		return fmt.Errorf("free space for %s: %w", filepath.Base(path), err)
	}
	// The eighth is for the node's other files, which grow during the copy.
	if lacking := size + size/8 + reserve - int64(fs.Bavail)*int64(fs.Bsize); lacking > 0 {
		return fmt.Errorf("the disk lacks room for a copy of %s: it needs %d MiB more", filepath.Base(path), lacking>>20+1)
	}
	return nil
}

// Into copies conn's database to a new file of mode 0600, and syncs that file. It first empties
// the write-ahead log. So the caller can delete that log and rename the copy, and a crash in
// between loses nothing. The caller must prevent writes until then.
func Into(conn *sqlite3.Conn, path string) error {
	if _, _, err := conn.WALCheckpoint("main", sqlite3.CHECKPOINT_TRUNCATE); errors.Is(err, sqlite3.BUSY) {
		return ErrInUse
	} else if err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(conn.Exec("VACUUM INTO "+sqlite3.Quote(path)), f.Sync(), f.Close())
}

// Remove deletes a closed database and the files beside it. A missing file is no error.
func Remove(path string) (err error) {
	for _, suffix := range []string{"-journal", "-wal", "-shm", ""} {
		err = errors.Join(err, os.RemoveAll(path+suffix))
	}
	return err
}
