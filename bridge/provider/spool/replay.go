package spool

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/state"
)

const (
	// maxReplays is the number of files that are committed concurrently. Concurrent commits can
	// share one write to the Raft log.
	maxReplays    = 16
	replayTimeout = 10 * time.Second       // timeout of one attempt to commit a file
	replayPause   = 200 * time.Millisecond // delay after a failure
	// staleAfter is how long the store remembers an incoming message in order to detect
	// duplicates.
	staleAfter = 72 * time.Hour
	// Each file is copied to a majority of the nodes, so a running cluster always has a copy.
	// After the cluster has run for replayedWithin, that copy is assumed to be committed.
	replayedWithin = time.Hour
)

// Run commits the spool's files to the Raft log until ctx ends. Each file holds one push, which
// is an HTTP request with delivery reports or incoming messages. A failed commit does not block
// the other files. After Run returns, the Spool writes no more files.
func (s *Spool) Run(ctx context.Context) {
	defer s.files.close()
	warned := false
	for ctx.Err() == nil {
		paths := s.files.list()
		if len(paths) == 0 {
			warned = false
			select {
			case <-s.wake:
			case <-ctx.Done():
			}
		}
		for group := range slices.Chunk(paths, maxReplays) {
			err := s.replayGroup(ctx, group)
			if err == nil {
				continue
			}
			if !state.Sleep(ctx, replayPause) {
				return
			}
			if !warned {
				s.cfg.Log.WarnContext(ctx, "spooled pushes are not committed yet", "pushes", len(paths), "err", err)
				warned = true
			}
		}
	}
}

// replayGroup replays files concurrently, and returns the first error.
func (s *Spool) replayGroup(ctx context.Context, paths []string) error {
	ctx, cancel := context.WithTimeout(ctx, replayTimeout)
	defer cancel()
	errs := make([]error, len(paths))
	var wg sync.WaitGroup
	for i, path := range paths {
		wg.Go(func() { errs[i] = s.replay(ctx, path) })
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// replay commits one file and deletes it.
func (s *Spool) replay(ctx context.Context, path string) error {
	encoded, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	stale, err := s.stale(ctx, path)
	if err != nil {
		return err
	}
	var p push
	switch {
	case json.Unmarshal(encoded, &p) != nil:
		s.cfg.Log.WarnContext(ctx, "spooled push is incomplete, deleted", "file", path)
	case stale:
		s.cfg.Log.WarnContext(ctx, "spooled push is older than 72 hours, deleted", "file", path)
	default:
		if err := s.commit(ctx, p); err != nil {
			return err
		}
	}
	return s.files.remove(path)
}

// stale reports whether a file is too old to commit safely. Another node may have committed its
// copy of the file long ago. The store detects only recent duplicates, so a second commit would
// deliver the messages twice. In a single-node cluster there are no other copies, so no file is
// stale.
func (s *Spool) stale(ctx context.Context, path string) (bool, error) {
	info, err := os.Stat(path)
	if err != nil || time.Since(info.ModTime()) <= staleAfter || len(s.cfg.Voters()) <= 1 {
		return false, nil
	}
	ran, err := s.cfg.RanSince(ctx, info.ModTime())
	return ran > replayedWithin, err
}
