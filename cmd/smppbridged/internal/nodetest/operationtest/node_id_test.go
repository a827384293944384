package operationtest

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/cluster"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// TestFromOneNodeToThree adds two nodes to a single-node cluster, as the manual describes. The
// first node also gets a new host name and address. It must keep its original node_id, although
// node_id defaults to the host name.
func TestFromOneNodeToThree(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := PrepareThree(t)
		s := f.Nodes[0]
		grown := s.Opts.Cluster
		s.Opts.NodeID, s.Opts.Cluster.Listen, s.Opts.Cluster.Advertise = "old-host", FreeAddr(t), ""
		s.Start()
		s.Stop()

		s.Opts.NodeID, s.Opts.Cluster = "n1", grown
		if r := MustReceive(t, s.StartLater(), "refusal"); !errors.Is(r.Err, cluster.ErrOtherNode) || !strings.Contains(r.Err.Error(), "old-host") {
			t.Fatalf("start with another node_id: error = %v, want ErrOtherNode and the old node_id", r.Err)
		}
		s.Opts.NodeID, s.Opts.DefaultID, s.Opts.Cluster.Bootstrap = "new-host", true, false
		f.Start()
		Want(t, "node", s.ClusterDoc().Node, "old-host")
		f.Nodes[2].Bind("test", smpp.Transmitter).MustSubmit(Phone, "private")
	})
}
