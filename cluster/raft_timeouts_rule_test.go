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
		sync, vote, voteAge time.Duration
		election            time.Duration
	}{
		{name: "fast disks", sync: 5 * ms, vote: 30 * ms, election: 500 * ms},
		{name: "slow own disk", sync: 200 * ms, election: 1800 * ms},
		{name: "slow voter", vote: 1200 * ms, election: 1800 * ms},
		{name: "both slow", sync: 200 * ms, vote: 1200 * ms, election: 3600 * ms},
		{name: "slow vote long ago", vote: 1200 * ms, voteAge: voteMemory, election: 500 * ms},
		{name: "frozen voter", vote: time.Minute, election: maxElectionTimeout},
	} {
		reasons := timeouts{voteTime: tt.vote, votedAt: time.Now().Add(-tt.voteAge)}
		if election := reasons.current(&cfg, tt.sync); election != tt.election {
			t.Errorf("%s: election timeout = %v, want %v", tt.name, election, tt.election)
		}
	}
}
