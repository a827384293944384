package cluster

import (
	"sync"
	"time"

	"smppbridge/store"
)

const (
	streamAccepts = 8 // consecutive Accept commands that make a stream

	// These two durations are multiples of the time that a commit takes.
	streamPauseFactor = 2 // the longest pause between two Accept commands of a stream
	streamGapFactor   = 8 // the gap between two commits during a stream

	maxStreamGap = 500 * time.Millisecond
)

// A stream detects submits that follow each other closely, as from a client that sends a list and
// waits for each response. No entry can be applied during a commit of the state file, so on a slow
// disk such a client is much faster if commits are rare. README.md has the rules.
//
// Every node measures its commits, but only the leader counts Accept commands.
type stream struct {
	store *store.Store

	mu          sync.Mutex    // guards the fields below
	commitTime  time.Duration // the usual duration of a commit
	lastCommit  time.Duration // the duration of the last commit
	commitBegan time.Time     // zero unless a commit is running
	inCommits   time.Duration // the total duration of all commits
	accepts     int           // consecutive Accept commands, at most streamAccepts
	lastAccept  time.Time     // by stream.now
}

// StreamGap returns how long this node postpones writes of the state file, in favour of a steady
// stream of submits on a slow disk. It returns 0 if there is no such stream.
func (n *Node) StreamGap() time.Duration { return n.fsm.stream.gap() }

// gap returns the time between two small commits, or 0 if the ordinary gaps apply.
func (s *stream) gap() time.Duration {
	s.mu.Lock()
	isFlowing := s.accepts == streamAccepts && !s.hasPaused()
	gap := min(streamGapFactor*s.commitTime, maxStreamGap)
	s.mu.Unlock()

	isSlowDisk := gap > maxCommitGap
	if !isFlowing || !isSlowDisk || store.ResponsesMayWait(s.store) {
		return 0
	}
	return gap
}

// noteAccept records an applied Accept command.
func (s *stream) noteAccept() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasPaused() {
		s.accepts = 0
	}
	s.accepts = min(s.accepts+1, streamAccepts)
	s.lastAccept = s.now()
}

func (s *stream) beginCommit() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.commitBegan = time.Now()
}

// endCommit updates the commit time. It falls at once but rises gradually, so that one stall does
// not make a fast disk look slow.
func (s *stream) endCommit() {
	s.mu.Lock()
	defer s.mu.Unlock()
	took := time.Since(s.commitBegan)
	s.commitTime = min(took, s.commitTime*5/4+time.Millisecond)
	s.lastCommit = took
	s.inCommits += took
	s.commitBegan = time.Time{}
}

func (s *stream) lastCommitTime() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastCommit
}

// hasPaused reports whether the next Accept command is overdue. The caller must hold s.mu.
func (s *stream) hasPaused() bool {
	return s.now().Sub(s.lastAccept) > streamPauseFactor*s.commitTime
}

// now reads a clock that stops during commits, because they delay the client. The caller must hold s.mu.
func (s *stream) now() time.Time {
	if s.commitBegan.IsZero() {
		return time.Now().Add(-s.inCommits)
	}
	return s.commitBegan.Add(-s.inCommits)
}
