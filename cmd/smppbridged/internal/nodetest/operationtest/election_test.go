package operationtest

import (
	"net"
	"net/http"
	"testing"
	"time"

	"smppbridge/cluster/testdata/memnet"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestOperatorsQueriesOutlastAnElection(t *testing.T) {
	for _, path := range []string{"/v1/routes", "/v1/uncertain"} {
		RunInFakeTime(t, path, func(t *testing.T) {
			f, network := PrepareThree(t), CurrentBubble.Load().Network
			leader, machine := &f.Nodes[0].Opts, network.NewProcess("leader", "127.0.0.1")
			machine.Latency = CurrentBubble.Load().Local.Latency
			leader.Host.Dial = machine.Dial
			leader.Host.Listen = func(kind, addr string) (net.Listener, error) {
				if addr == leader.Cluster.Listen {
					return machine.Listen(kind, addr)
				}
				return Listen(kind, addr)
			}
			// Followers with the same timeout could split their votes, which takes longer than a query waits.
			f.Nodes[1].Opts.RaftTimeout, f.Nodes[2].Opts.RaftTimeout = 800*time.Millisecond, 300*time.Millisecond
			f.Start()
			time.Sleep(5 * time.Second) // The new members get their votes.
			network.Cut(memnet.Link{From: "leader", To: "127.0.0.1"}, memnet.Link{From: "127.0.0.1", To: "leader"})
			defer network.Heal()
			if status, body := f.Nodes[1].Admin(http.MethodGet, path); status != http.StatusOK {
				t.Errorf("status %d, want 200: %s", status, body)
			}
		})
	}
}
