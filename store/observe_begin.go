package store

import "sync"

// A BeginWatch lets a node learn the result of its own Begin command after the Raft proposal
// has failed. A Begin records the API calls that the leader is about to make. A proposal fails
// if the node loses leadership before the Begin is committed. But the next leader may still
// commit the Begin.
//
// A Begin does not contain the id of the proposing node. However, only leaders propose a Begin,
// and each leader announces itself with a Lead command first. So the last Lead identifies the
// proposing node. A Begin matches a watch if both the node and the encoded bytes are equal.
//
// Watches exist only in memory and do not affect the state.
type BeginWatch struct {
	all    *beginWatches
	key    beginKey
	result *BeginResult // guarded by all.mu
}

// A beginKey identifies a Begin by the proposing node and the encoded body of the command.
type beginKey struct{ node, body string }

// beginWatches holds the watches of a store.
type beginWatches struct {
	mu sync.Mutex
	// leader is the node that sent the last Lead command, or "" if that node is unknown. The
	// field is guarded by mu.
	leader  string
	waiting map[beginKey]*BeginWatch // guarded by mu
}

// WatchBegin starts a watch, which the caller must stop. A node must call WatchBegin before it
// proposes any Begin command. The new watch replaces any watch for an identical command. So the
// old watch cannot get the new command's result by mistake.
func WatchBegin(s *Store, node string, cmd *Begin) *BeginWatch {
	all := &s.begins
	w := &BeginWatch{all: all, key: beginKey{node, string(Encode(0, cmd)[envelopeSize:])}}
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.waiting == nil {
		all.waiting = make(map[beginKey]*BeginWatch)
	}
	all.waiting[w.key] = w
	return w
}

// Result returns the result of the Begin command, or nil if this store has not applied the
// command. The result is also nil if the command's changes arrived in a snapshot.
func (w *BeginWatch) Result() *BeginResult {
	w.all.mu.Lock()
	defer w.all.mu.Unlock()
	return w.result
}

// Stop ends the watch. Result does not change afterwards.
func (w *BeginWatch) Stop() {
	w.all.mu.Lock()
	defer w.all.mu.Unlock()
	if w.all.waiting[w.key] == w {
		delete(w.all.waiting, w.key)
	}
}

// The store calls the method "applied" for every Raft entry, in log order. For a Begin command,
// the method passes the result to the matching watch. For a Lead command, it records the new
// leader.
func (all *beginWatches) applied(e *Entry, r Result) {
	switch r := r.(type) {
	case *BeginResult:
		all.mu.Lock()
		defer all.mu.Unlock()
		if w := all.waiting[beginKey{all.leader, string(e.Command[envelopeSize:])}]; w != nil {
			w.result = r
			delete(all.waiting, w.key)
		}
	case None:
		// The error is ignored. Decode fails only for an entry without a command, and cmd is
		// then nil.
		_, cmd, _ := Decode(e.Command)
		if lead, ok := cmd.(*Lead); ok {
			all.setLeader(lead.Node)
		}
	}
}

func (all *beginWatches) setLeader(node string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.leader = node
}

// isLeader reports whether the last Lead command came from the given node.
func (all *beginWatches) isLeader(node string) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.leader == node
}
