package main

import (
	"strings"
	"testing"

	"smppbridge/smpp"
)

// TestFromOneNodeToThree adds two nodes to a single-node cluster, as the manual describes. The
// first node also gets a new host name and address. It must keep its original node_id, although
// node_id defaults to the host name.
func TestFromOneNodeToThree(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := prepareThree(t)
		s := f.nodes[0]
		grown := s.opts.Cluster
		s.opts.NodeID, s.opts.Cluster.Listen, s.opts.Cluster.Advertise = "old-host", freeAddr(t), ""
		s.start()
		s.stop()

		s.opts.NodeID, s.opts.Cluster = "n1", grown
		if r := mustReceive(t, s.startLater(), "refusal"); exitCode(r.err) != exitUsage || !strings.Contains(r.err.Error(), "old-host") {
			t.Fatalf("start with another node_id: error = %v, want exit code %d and the old node_id", r.err, exitUsage)
		}
		awaitForks()
		s.opts.NodeID, s.opts.DefaultID, s.opts.Cluster.Bootstrap = "new-host", true, false
		f.start()
		want(t, "node", s.clusterDoc().Node, "old-host")
		f.nodes[2].bind("test", smpp.Transmitter).mustSubmit(phone, "private")
	})
}
