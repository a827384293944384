package cluster

import (
	"testing"
	"time"

	"smppbridge/cluster/testdata/faketime"
)

func TestOnlyASlowNodeTakesItsLeaderFromTheStatus(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		for _, tt := range []struct {
			name      string
			syncDelay time.Duration
			age       time.Duration
			n2, n3    nodeStatus
			want      string
		}{
			{"a fast disk", 0, 0, nodeStatus{leads: true}, nodeStatus{}, ""},
			{"one leader", time.Second, 0, nodeStatus{leads: true}, nodeStatus{applied: 9}, "n2"},
			{"no leader", time.Second, 0, nodeStatus{}, nodeStatus{}, ""},
			{"an old status", time.Second, time.Minute, nodeStatus{leads: true}, nodeStatus{}, ""},
			{"n2 is a former leader", time.Second, 0, nodeStatus{leads: true, applied: 8}, nodeStatus{leads: true, applied: 9}, "n3"},
			{"n3 is a former leader", time.Second, 0, nodeStatus{leads: true, applied: 9}, nodeStatus{leads: true, applied: 8}, "n2"},
		} {
			s := newTestNode(t, func(c *Config) {
				c.Peers = []Peer{{"n1", "127.0.0.1:3"}, {"n2", "127.0.0.1:1"}, {"n3", "127.0.0.1:2"}}
				c.step = func(string) { time.Sleep(tt.syncDelay) }
			})
			if err := s.try(); err != nil {
				t.Fatal(err)
			}
			s.node.peers.done("n2", &peerState{heard: time.Now().Add(-tt.age), status: tt.n2})
			s.node.peers.done("n3", &peerState{heard: time.Now().Add(-tt.age), status: tt.n3})
			if got := s.node.LeaderID(); got != tt.want {
				t.Errorf("%s: LeaderID = %q, want %q", tt.name, got, tt.want)
			}
			s.stop()
		}
	})
}
