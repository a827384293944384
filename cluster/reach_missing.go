package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"time"
)

// subjectSeen is the request type that asks how long ago the receiver had contact with a member. The
// request is the member's id. The answer is a number of milliseconds, or empty for never.
const subjectSeen = "seen"

// A sighting is a period in which a voter was known to run, while this node could not connect to it.
// It tells a missing link from a voter that has stopped, or has just started.
type sighting struct{ first, last time.Time }

// sight extends the sighting of a voter after the failed check l. The result is empty if the voter
// has not been seen lately, or only before the link failed.
func (r *reachability) sight(ctx context.Context, l link) sighting {
	if !l.undialled() {
		return sighting{}
	}
	seen := r.lastSeen(ctx, l.node)
	if seen.Before(l.since) || time.Since(seen) > r.node.statusMaxAge() {
		return sighting{}
	}
	return sighting{cmp.Or(l.sighting.first, seen), seen}
}

// lastSeen returns the latest contact that this node, or a voter within its reach, had with a member.
func (r *reachability) lastSeen(ctx context.Context, id string) time.Time {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	seen := r.node.peers.lastContact(id)
	for _, witness := range r.links() {
		if witness.err != nil {
			continue
		}
		asked := time.Now()
		answer, _ := r.node.Ask(ctx, witness.node, subjectSeen, []byte(id)) // A member that does not answer is no witness.
		f := fields{b: answer}
		at := asked.Add(-time.Duration(f.number()) * time.Millisecond)
		if f.end() && at.After(seen) {
			seen = at
		}
	}
	return seen
}

// answerSeen is the Handler of subjectSeen.
func (r *reachability) answerSeen(_ context.Context, _ string, id []byte) ([]byte, error) {
	at := r.node.peers.lastContact(string(id))
	if at.IsZero() {
		return nil, nil
	}
	return binary.AppendUvarint(nil, uint64(time.Since(at).Milliseconds())), nil
}

// missing reports whether a voter has run for some seconds, while this node could not connect to it.
func (r *reachability) missing(id string) bool {
	l, _ := r.link(id)
	lasts := l.undialled() && l.sighting.last.Sub(l.sighting.first) >= r.node.statusMaxAge()
	repaired := r.node.peers.get(id).heard.After(l.sighting.first) // A status poll can precede the next check.
	return lasts && !repaired
}
