package store

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"

	bolt "go.etcd.io/bbolt"

	"smppbridge/store/internal/prefetch"
)

var errDamaged = errors.New("the file is damaged")

// A damageError is the error of Open for a file whose content is unusable. Unlike an error of the
// operating system, it recurs at every start.
type damageError struct{ error }

func (e damageError) Unwrap() error { return e.error }

// Damaged lets a caller recognize the error.
func (damageError) Damaged() bool { return true }

// markDamage returns a damageError if err is about the file's content.
func markDamage(err error) error {
	switch {
	case errors.Is(err, errDamaged):
		return damageError{err}
	case errors.Is(err, errCodec), errors.Is(err, errNotAStore):
		return damageError{fmt.Errorf("%w: %w", errDamaged, err)}
	}
	return err
}

// guard runs f and converts a panic into an error. bbolt panics when it finds a damaged page.
func guard(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: %v", errDamaged, p)
		}
	}()
	return f()
}

// inspect checks the structure of a file that may be damaged, and returns its header. Only a file
// that has passed may be loaded.
func (s *Store) inspect(path string) (header, error) {
	f, err := os.Open(path)
	if err != nil {
		return header{}, err
	}
	defer f.Close()
	db, err := s.openReadOnly(f)
	if err != nil {
		return header{}, err
	}
	var prefetching sync.WaitGroup
	defer prefetching.Wait()
	prefetching.Go(func() { prefetch.File(path) })
	var h header
	err = guard(func() error {
		return db.View(func(tx *bolt.Tx) (err error) {
			if err := checkPages(f, tx); err != nil {
				return err
			}
			h, err = readHeader(tx)
			return err
		})
	})
	return h, errors.Join(err, db.Close())
}

// openReadOnly makes bbolt read only the two meta pages.
func (s *Store) openReadOnly(f *os.File) (*bolt.DB, error) {
	// bbolt would try to initialize an empty file, and would report a read error as an invalid file.
	switch _, err := f.Read(make([]byte, 1)); {
	case errors.Is(err, io.EOF):
		return nil, fmt.Errorf("%w: it is empty", errDamaged)
	case err != nil:
		return nil, err
	}
	o := s.boltOptions()
	o.ReadOnly, o.InitialMmapSize = true, 0
	db, err := openBolt(f.Name(), o)
	if err == nil || errors.Is(err, ErrLocked) || errors.As(err, new(syscall.Errno)) {
		return db, err
	}
	return nil, fmt.Errorf("%w: %w", errDamaged, err)
}

// checkPages must come before bbolt reads a page, because bbolt would crash the process after an I/O
// error, or if the file is truncated.
func checkPages(f *os.File, tx *bolt.Tx) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.Size() < tx.Size() {
		return fmt.Errorf("%w: it is cut short, with %d bytes of %d", errDamaged, info.Size(), tx.Size())
	}
	root := tx.Cursor().Bucket().RootPage()
	_, err = walkPages(f, tx.Size(), int64(tx.DB().Info().PageSize), uint64(root), noFreelist)
	return err
}
