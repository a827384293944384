package sharedlock

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

var options = bolt.Options{Timeout: time.Second}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFile(t *testing.T) *os.File {
	path := filepath.Join(t.TempDir(), "state.db")
	db, err := bolt.Open(path, 0o600, nil)
	must(t, err)
	must(t, db.Close())
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	must(t, err)
	t.Cleanup(func() { f.Close() })
	return f
}

// openSeparately opens the file read-only with its own lock, as another process would.
func openSeparately(f *os.File) (*bolt.DB, error) {
	return bolt.Open(f.Name(), 0, &bolt.Options{ReadOnly: true, Timeout: time.Second})
}

func TestFileStaysLockedUntilTheWriterCloses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFile(t)
		wantLocked := func(when string) {
			t.Helper()
			if _, err := openSeparately(f); !errors.Is(err, berrors.ErrTimeout) {
				t.Fatalf("separate open %s = %v, want ErrTimeout", when, err)
			}
		}
		reader, err := OpenReader(f, options)
		must(t, err)
		wantLocked("after OpenReader")
		writer, err := OpenWriter(f, options)
		must(t, err)
		must(t, errors.Join(reader.Close(), f.Close()))
		wantLocked("after the reader was closed")
		must(t, writer.Update(func(*bolt.Tx) error { return nil }))
		must(t, writer.Close())
		other, err := openSeparately(f)
		must(t, err)
		must(t, other.Close())
	})
}

func TestOpenReaderWaitsForOtherReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFile(t)
		other, err := openSeparately(f)
		must(t, err)
		if _, err := OpenReader(f, options); !errors.Is(err, berrors.ErrTimeout) {
			t.Fatalf("OpenReader beside another reader = %v, want ErrTimeout", err)
		}
		time.AfterFunc(options.Timeout/2, func() { other.Close() })
		reader, err := OpenReader(f, options)
		must(t, err)
		must(t, reader.Close())
	})
}
