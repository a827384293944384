// Package spill moves a snapshot that is read slowly to a temporary file.
//
// While a snapshot's read transaction is open, bbolt reuses neither the snapshot's pages nor any page
// that it has since added to the state file. Every commit then enlarges the file, by about 2 MiB per
// second under light traffic, and the file never shrinks. A copy lets the transaction end.
//
// A fast reader finishes first, and an idle file does not grow, so neither causes a copy.
package spill

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"syscall"
	"time"

	"smppbridge/store"
)

const (
	growthShare   = 4 // The copy begins when the state file has grown by a quarter of the snapshot.
	checkInterval = 100 * time.Millisecond

	chunkSize = 8 << 20   // bytes between two syncs; one large sync would stall the Raft log
	reserve   = 512 << 20 // bytes that the copy leaves free, so that the node keeps its log and accepts messages
)

// Watch copies snap as soon as it has enlarged the state file too much. If the copy fails, Watch logs
// a warning, and snap stays readable. Call stop before closing snap.
func Watch(snap *store.Snapshot, log *slog.Logger) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for snap.Growth() <= snap.Size/growthShare {
			if sleep(ctx, checkInterval) != nil {
				return
			}
		}
		if err := moveToCopy(ctx, snap); err != nil && ctx.Err() == nil {
			log.Warn("the state file grows until a slow snapshot has been sent", "err", err)
		}
	})
	return func() {
		cancel()
		wg.Wait()
	}
}

func moveToCopy(ctx context.Context, snap *store.Snapshot) error {
	f, err := os.CreateTemp(snap.Dir(), "snapshot-*.tmp")
	if err != nil {
		return err
	}
	if err := fill(ctx, f, snap); err != nil {
		return errors.Join(err, f.Close())
	}
	return snap.UseCopy(f)
}

// fill unlinks f while it is empty, so that no crash leaves texts behind. It then writes snap to f.
func fill(ctx context.Context, f *os.File, snap *store.Snapshot) error {
	if err := os.Remove(f.Name()); err != nil {
		return err
	}
	r := snap.Reader()
	for left := snap.Size; left > 0; left -= chunkSize {
		if err := checkRoom(f, left); err != nil { // The node may fill the disk meanwhile.
			return err
		}
		began := time.Now()
		if _, err := io.CopyN(f, r, min(left, chunkSize)); err != nil {
			return err
		}
		if err := f.Sync(); err != nil {
			return err
		}
		if err := sleep(ctx, time.Since(began)); err != nil { // The node gets the disk half of the time.
			return err
		}
	}
	return nil
}

// checkRoom returns an error unless the disk of f has room for size more bytes.
func checkRoom(f *os.File, size int64) error {
	var fs syscall.Statfs_t
	if err := syscall.Fstatfs(int(f.Fd()), &fs); err != nil {
		return os.NewSyscallError("fstatfs", err)
	}
	free := int64(fs.Bavail) * int64(fs.Bsize)
	if lacking := size + reserve - free; lacking > 0 {
		return fmt.Errorf("the disk lacks %d MiB for a temporary copy", lacking>>20+1)
	}
	return nil
}

// sleep returns an error if ctx ends first.
func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}
