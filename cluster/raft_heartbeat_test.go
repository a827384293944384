package cluster

import (
	"io"
	"testing"

	"github.com/hashicorp/raft"
)

// hashicorp/raft has a race when a heartbeat changes a node's term or role (see
// SetHeartbeatHandler). So the transport passes a heartbeat to Raft only under two conditions.
// The receiving node must be a follower, and its term must be at least the heartbeat's term.
// The transport answers all other heartbeats itself.
func TestHeartbeatsChangeNothing(t *testing.T) {
	tests := []struct {
		name    string
		term    uint64
		follows bool
		beat    uint64
		handled bool
	}{
		{"follower has the same term", 3, true, 3, true},
		{"follower has a later term", 3, true, 2, true},
		{"follower has an earlier term", 3, true, 4, false},
		{"leader has an earlier term", 3, false, 4, false},
		{"candidate has the same term", 3, false, 3, false},
		{"node is starting", 0, false, 3, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pair := make([]*raft.NetworkTransport, 2)
			for i := range pair {
				tr, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, waitTimeout, io.Discard)
				if err != nil {
					t.Fatal(err)
				}
				defer tr.Close()
				defer tr.CloseStreams() // Close leaves the pooled connections open.
				pair[i] = tr
			}
			handled := false
			to := raftTransport{NetworkTransport: pair[1], state: func() (uint64, bool) { return tt.term, tt.follows }}
			to.SetHeartbeatHandler(func(rpc raft.RPC) {
				handled = true
				rpc.Respond(&raft.AppendEntriesResponse{Term: tt.term, Success: true}, nil)
			})
			req := raft.AppendEntriesRequest{Term: tt.beat, RPCHeader: raft.RPCHeader{Addr: []byte("n1")}}
			var resp raft.AppendEntriesResponse
			if err := pair[0].AppendEntries("n2", pair[1].LocalAddr(), &req, &resp); err != nil {
				t.Fatal(err)
			}
			if handled != tt.handled || resp.Success != tt.handled || resp.Term != tt.term {
				t.Errorf("unexpected outcome: passed to Raft = %v, response = %+v", handled, resp)
			}
		})
	}
}
