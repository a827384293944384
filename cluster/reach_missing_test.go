package cluster

import (
	"testing"
	"time"

	"smppbridge/cluster/mesh"
)

// The link to n2 has failed. Only a voter that keeps running after that has a missing link.
func TestSightingsOfAVoter(t *testing.T) {
	t.Parallel()
	const hour = time.Hour
	now := time.Now()
	for _, tt := range []struct {
		name                string
		err                 error
		failed, first, seen time.Duration // how long ago; first is 0 without an earlier sighting
		sighted, missing    bool
	}{
		{"it runs", mesh.ErrNotSent, 9 * hour, 8 * hour, 0, true, true},
		{"it has just started", mesh.ErrNotSent, 9 * hour, 0, 0, true, false},
		{"it has stopped at the failure", mesh.ErrNotSent, time.Minute, 0, 2 * time.Minute, false, false},
		{"it has stopped later", mesh.ErrNotSent, 9 * hour, 8 * hour, 4 * hour, false, false},
		{"it answers with an error", errAbsent, 9 * hour, 8 * hour, 0, false, false},
	} {
		n := &Node{cfg: Config{PulseInterval: hour}, membership: &membership{peers: newPeerStates()}}
		n.peers.polled["n2"] = now.Add(-tt.seen)
		r, l := &reachability{node: n}, link{node: "n2", err: tt.err, since: now.Add(-tt.failed)}
		if tt.first > 0 {
			l.sighting.first = now.Add(-tt.first)
		}
		l.sighting = r.sight(t.Context(), l)
		r.last = []link{l}
		if sighted := l.sighting != (sighting{}); sighted != tt.sighted || r.missing("n2") != tt.missing {
			t.Errorf("%s: sighted = %t, missing = %t; want %t and %t", tt.name, sighted, r.missing("n2"), tt.sighted, tt.missing)
		}
		n.peers.done("n2", &peerState{heard: now.Add(time.Second)})
		if r.missing("n2") {
			t.Errorf("%s: the link is still missing after an answer", tt.name)
		}
	}
}
