package cluster

import (
	"testing"
	"time"
)

func TestTimeoutsGrowOnlyWithSlowVotes(t *testing.T) {
	const ms = time.Millisecond
	cfg := Config{}.withDefaults()
	for _, tt := range []struct {
		name                string
		hurried             bool
		sync, vote, voteAge time.Duration
		heartbeat, election time.Duration
	}{
		{name: "fast disks", sync: 5 * ms, vote: 30 * ms, heartbeat: 500 * ms, election: 500 * ms},
		{name: "the leader is gone", hurried: true, heartbeat: 250 * ms, election: 500 * ms},
		{name: "slow own disk", sync: 200 * ms, heartbeat: 500 * ms, election: 1800 * ms},
		{name: "slow voter", hurried: true, vote: 1200 * ms, heartbeat: 250 * ms, election: 1800 * ms},
		{name: "both slow", sync: 200 * ms, vote: 1200 * ms, heartbeat: 500 * ms, election: 3600 * ms},
		{name: "slow vote long ago", vote: 1200 * ms, voteAge: voteMemory, heartbeat: 500 * ms, election: 500 * ms},
		{name: "frozen voter", vote: time.Minute, heartbeat: 500 * ms, election: maxElectionTimeout},
	} {
		reasons := timeouts{hurried: tt.hurried, voteTime: tt.vote, votedAt: time.Now().Add(-tt.voteAge)}
		if heartbeat, election := reasons.current(&cfg, tt.sync); heartbeat != tt.heartbeat || election != tt.election {
			t.Errorf("%s: timeouts = %v and %v, want %v and %v", tt.name, heartbeat, election, tt.heartbeat, tt.election)
		}
	}
}
