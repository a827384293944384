package cluster

import (
	"sync"
	"time"
)

const (
	// snapshotGrace is the minimum time for which log entries are kept for the receiver of a
	// snapshot. The period starts when the transfer begins, and starts again when the transfer
	// ends.
	snapshotGrace = 10 * time.Second
	// stalledAfter is how long entries are kept for a member that makes no progress.
	stalledAfter = 10 * time.Second
)

// logRetention tracks which log entries must be kept for the receiver of a snapshot:
//
//   - During the transfer, it keeps all entries after the snapshot.
//   - After the transfer, it keeps the entries that the receiver lacks, as long as the receiver
//     makes progress.
//
// Without these entries, a follower in a busy cluster would need one snapshot after another.
// Nothing is kept for an unreachable member, which gets a snapshot when it returns.
type logRetention struct {
	mu        sync.Mutex
	snapshots map[*fileSource]*snapshotHold // guarded by mu
	catching  map[string]catchUp            // progress of snapshot receivers by node id (guarded by mu)
}

// A snapshotHold protects the log entries after one snapshot from deletion. It has no node id,
// because Raft does not say which member receives the snapshot.
type snapshotHold struct {
	index   uint64    // index of the snapshot, and of the first entry to keep
	touched time.Time // when the transfer began or ended
	ended   bool
}

// A catchUp is the progress of a member that has been sent a snapshot.
type catchUp struct {
	applied uint64
	at      time.Time // when the applied index last increased
}

func newLogRetention() *logRetention {
	return &logRetention{snapshots: make(map[*fileSource]*snapshotHold), catching: make(map[string]catchUp)}
}

// begin keeps the entry at index and all later entries.
func (h *logRetention) begin(src *fileSource, index uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.snapshots[src] = &snapshotHold{index: index, touched: time.Now()}
}

// The method end is called when the snapshot reader src is closed. If the transfer never began,
// the log entries are released at once. Otherwise they are kept for another snapshotGrace, so
// that the receiver has time to report its progress.
func (h *logRetention) end(src *fileSource, began bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if hold := h.snapshots[src]; hold != nil && began {
		hold.touched, hold.ended = time.Now(), true
		return
	}
	delete(h.snapshots, src)
}

// A memberProgress is the applied index of a reachable member.
type memberProgress struct {
	id      string
	applied uint64
}

// neededFrom returns the lowest log index that another node needs. The caller passes the
// reachable members, and the range [first, cut] that Raft wants to delete. The entries after a
// snapshot are always kept during snapshotGrace. Later, they are kept only for a member that is
// still catching up.
func (h *logRetention) neededFrom(members []memberProgress, first, cut uint64, now time.Time) (index uint64, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	low := func(i uint64) {
		if !ok || i < index {
			index, ok = i, true
		}
	}
	for src, s := range h.snapshots {
		wanted := now.Sub(s.touched) < snapshotGrace
		for _, m := range members {
			if m.applied < s.index && !s.ended {
				wanted = true
				h.catching[m.id] = catchUp{applied: m.applied, at: now}
			}
		}
		if wanted {
			low(s.index)
		} else if s.ended {
			delete(h.snapshots, src)
		}
	}
	for _, m := range members {
		if h.catchingUp(m, cut, now) && m.applied >= first { // a member further behind needs a new snapshot anyway
			low(m.applied)
		}
	}
	return index, ok
}

// catchingUp reports whether m is catching up after a snapshot. It returns false once m.applied
// exceeds cut, or has not changed for the duration stalledAfter.
func (h *logRetention) catchingUp(m memberProgress, cut uint64, now time.Time) bool {
	a, ok := h.catching[m.id]
	if !ok {
		return false
	}
	if a.applied != m.applied {
		a = catchUp{applied: m.applied, at: now}
		h.catching[m.id] = a
	}
	if m.applied > cut || now.Sub(a.at) >= stalledAfter {
		delete(h.catching, m.id)
		return false
	}
	return true
}

// logNeededFrom implements raftlog.Options.Held. It returns the lowest index that other nodes
// need.
func (n *Node) logNeededFrom(first, cut uint64) (index uint64, ok bool) {
	var members []memberProgress
	for _, s := range n.servers() {
		p := n.peers.get(string(s.ID))
		if string(s.ID) != n.cfg.NodeID && p.heardWithin(n.statusMaxAge()) {
			members = append(members, memberProgress{string(s.ID), p.status.applied})
		}
	}
	return n.snaps.retention.neededFrom(members, first, cut, time.Now())
}
