package cluster

import (
	"slices"
	"sync"
	"testing"
	"time"

	"smppbridge/store"
)

// The leader passes proposals to Raft in batches, called rounds. It pauses between rounds, so
// that more proposals can share each round.
func TestBusyLeaderWithFollowersSpacesRounds(t *testing.T) {
	s := newTestNode(t, nil)
	s.start()
	s.ready()
	for _, members := range []int{1, 3} {
		q := newQueue(s.node.cfg, s.store) // a second queue; the node's own queue is idle
		q.raft, q.lead, q.members = s.node.raft, s.node.lead, func() int { return members }
		go q.deliverOutcomes()
		go q.pump()
		var mu sync.Mutex
		var handed []time.Time
		var wg sync.WaitGroup
		for lane := range uint64(4) {
			wg.Go(func() {
				for i := range uint64(50) {
					encoded := store.Encode(0, &store.NodeUp{Node: "n9", Incarnation: 1 + lane*50 + i})
					p, err := q.propose(t.Context(), s.node.lead.current(), encoded, false)
					if err != nil {
						t.Error(err)
						return
					}
					<-p.done
					mu.Lock()
					handed = append(handed, p.at)
					mu.Unlock()
				}
			})
		}
		wg.Wait()
		if err := q.stop(t.Context()); err != nil {
			t.Fatal(err)
		}
		slices.SortFunc(handed, time.Time.Compare)
		rounds := slices.Compact(handed)
		t.Logf("%d members: %d proposals in %d rounds", members, 200, len(rounds))
		for i := 1; i < len(rounds) && members > 1; i++ {
			if since := rounds[i].Sub(rounds[i-1]); since < roundGap {
				t.Fatalf("%d members: time between rounds = %v, want at least roundGap", members, since)
			}
		}
	}
}
