package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// chunkWithin is the timeout for sending one chunk of a snapshot. While a snapshot is open, the
// database cannot reuse freed pages. Without a timeout, a stalled download would therefore make
// the state file grow.
const chunkWithin = 30 * time.Second

var errStopping = errors.New("the node is stopping")

// clusterSnapshot serves a backup, which is a consistent copy of the state file with checksums.
// The node first tries to catch up with the leader. If the node cannot catch up, it still sends
// the backup, but sets HeaderStale.
func (n *node) clusterSnapshot(w http.ResponseWriter, r *http.Request) {
	if !n.snapshots.TryLock() {
		writeJSON(w, http.StatusTooManyRequests, map[string]string{"error": "another snapshot is being read; try again when it is done"})
		return
	}
	defer n.snapshots.Unlock()
	ctx, cancel := context.WithTimeout(r.Context(), syncWithin)
	stale := n.cluster.Sync(ctx)
	cancel()
	snap, err := n.store.Snapshot()
	if err != nil {
		writeError(w, http.StatusServiceUnavailable, err)
		return
	}
	defer snap.Close()
	h := w.Header()
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Length", strconv.FormatInt(snap.BackupSize(), 10))
	h.Set(adminapi.HeaderIndex, strconv.FormatUint(snap.Index, 10))
	if stale != nil {
		h.Set(adminapi.HeaderStale, stale.Error())
	}
	if err := n.sendSnapshot(w, snap); err != nil {
		n.log.WarnContext(r.Context(), "snapshot not sent", "err", err)
		panic(http.ErrAbortHandler) // Abort the response, so that the client notices the incomplete backup.
	}
	n.log.InfoContext(r.Context(), "snapshot sent", "index", snap.Index, "octets", snap.BackupSize())
}

// sendSnapshot writes the snapshot to w. It gives up if the client stalls. It also gives up
// when the node shuts down, because an open snapshot would prevent closing the state file.
func (n *node) sendSnapshot(w http.ResponseWriter, snap *store.Snapshot) error {
	rc := http.NewResponseController(w)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() { // This goroutine exits when sendSnapshot returns.
		select {
		case <-n.ending:
			_ = rc.SetWriteDeadline(time.Now()) // fails harmlessly on a closed connection
		case <-ctx.Done():
		}
	}()
	err := snap.WriteBackup(deadlineWriter{w, rc, n.ending})
	if err != nil {
		return fmt.Errorf("send snapshot: %w", err)
	}
	// Clear the deadline, because the connection may be reused.
	return rc.SetWriteDeadline(time.Time{})
}

// deadlineWriter sets a new deadline for each write.
type deadlineWriter struct {
	http.ResponseWriter
	rc     *http.ResponseController
	ending <-chan struct{}
}

func (w deadlineWriter) Write(b []byte) (int, error) {
	if err := w.rc.SetWriteDeadline(time.Now().Add(chunkWithin)); err != nil {
		return 0, err
	}
	select { // On shutdown, sendSnapshot aborts writes by setting an expired deadline. SetWriteDeadline above may have just overwritten that deadline, so check for shutdown now.
	case <-w.ending:
		return 0, errStopping
	default:
		return w.ResponseWriter.Write(b)
	}
}
