package raftlog

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"syscall"

	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"
	bolt "go.etcd.io/bbolt"
)

// A damageError is the error of Open for a file whose content is unusable. Unlike an error of the
// operating system, it recurs at every start.
type damageError struct {
	path  string
	cause error
}

func (e damageError) Error() string { return fmt.Sprintf("%s is damaged: %v", e.path, e.cause) }
func (e damageError) Unwrap() error { return e.cause }

// Damaged lets a caller recognize the error.
func (damageError) Damaged() bool { return true }

// markDamage returns a damageError if raft-wal has found a file of the log corrupt or missing.
func markDamage(dir string, err error) error {
	if errors.Is(err, types.ErrCorrupt) || errors.Is(err, fs.ErrNotExist) {
		return damageError{dir, err}
	}
	return err
}

// checkMetaStore checks the bbolt file in which raft-wal keeps the list of segments, the term and
// the vote. raft-wal panics if that file is damaged, and deletes the segments if it is missing.
func checkMetaStore(dir string) error {
	path := filepath.Join(dir, metadb.FileName)
	// The file is small. After this read, a fault in its memory map is no I/O error.
	content, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		segments, err := listSegments(dir)
		if len(segments) > 0 {
			return damageError{dir, errors.New(metadb.FileName + " is missing")}
		}
		return err
	case err != nil:
		return fmt.Errorf("raft log: %w", err)
	case len(content) == 0:
		return damageError{path, errors.New("it is empty")}
	}
	err = readMetaStore(path, int64(len(content)))
	if err == nil || errors.As(err, new(syscall.Errno)) {
		return err
	}
	return damageError{path, err}
}

// readMetaStore reads all that raft-wal will read.
func readMetaStore(path string, size int64) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v", p)
		}
	}()
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	defer db.Close()
	if err := db.View(func(tx *bolt.Tx) error { return readBuckets(tx, size) }); err != nil {
		return err
	}
	withFreelist, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true, PreLoadFreelist: true})
	if err != nil {
		return err
	}
	return withFreelist.Close()
}

func readBuckets(tx *bolt.Tx, size int64) error {
	if size < tx.Size() {
		return fmt.Errorf("it is cut short, with %d bytes of %d", size, tx.Size())
	}
	for _, name := range []string{metadb.MetaBucket, metadb.StableBucket} {
		bucket := tx.Bucket([]byte(name))
		if bucket == nil {
			return fmt.Errorf("the bucket %s is missing", name)
		}
		if err := bucket.ForEach(checkRecord); err != nil {
			return err
		}
	}
	return nil
}

func checkRecord(key, value []byte) error {
	if string(key) == metadb.MetaKey {
		return json.Unmarshal(value, new(types.PersistentState))
	}
	return nil
}
