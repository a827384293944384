package drain

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/smpp"
)

func TestDrainNeedsAMemberThatAcceptsMessages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 2, func(*cluster.Config) {})
		i := c.Leader()
		d := New(Config{Cluster: c.Node(i), Store: c.Store(i), Ready: func() error { return nil }})
		// The other member may want to drain at the same time, so it must not see this node as ready.
		New(Config{Cluster: c.Node(1 - i), Store: c.Store(1 - i), Ready: func() error {
			answer, _ := d.answerReady(t.Context(), "", nil)
			return fmt.Errorf("the disk is full, and I see %s", answer)
		}})
		var err error
		clustertest.Eventually(t, "a refusal that names the other member's problem", func() bool {
			err = d.Start(t.Context(), time.Hour, false)
			return strings.Contains(fmt.Sprint(err), "the disk is full") && !strings.Contains(err.Error(), `"applied":0`)
		})
		if !errors.Is(err, ErrLastNode) || !strings.Contains(err.Error(), "drained") {
			t.Errorf("error = %v; want ErrLastNode, from a member that sees this node as drained", err)
		}
		d.Attach(Clients{SMPP: smpp.NewServer(smpp.Config{}, nil), HTTP: new(HTTPClients)})
		d.moving.Store(true)
		leading := d.Status()
		d.mustLead.Store(true)
		if d.clients.HTTP.connections.Add(1); d.Status().Empty || leading.Empty == leading.Leader {
			t.Errorf("status = %+v and %+v; want neither a leader nor a node with an HTTP connection to be empty", leading, d.Status())
		}
	})
}
