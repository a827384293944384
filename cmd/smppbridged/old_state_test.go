package main

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The test copies the data directories while messages are waiting. After the messages have been
// sent, it restarts the nodes from the old copies. No SMS may be sent again, and all receipts
// must arrive. The nodes must not reuse a message_id or an OutId (their ID for an API call).
func TestOldStateSendsNothingTwice(t *testing.T) {
	one := func(t *testing.T) []*nodetest.System {
		return []*nodetest.System{nodetest.StartSystem(t, nodetest.WithoutBatching, func(o *node.Options) { o.HTTP.Listen = nodetest.FreeAddr(t) })}
	}
	nodetest.RunInFakeTime(t, "one node", func(t *testing.T) { testOldState(t, one(t), func() {}) })
	nodetest.RunInFakeTime(t, "three nodes", func(t *testing.T) {
		testOldState(t, nodetest.StartThree(t, nodetest.WithoutBatching).Nodes[:], func() {})
	})
	nodetest.RunInFakeTime(t, "recovered", func(t *testing.T) {
		nodes := one(t)
		testOldState(t, nodes, func() {
			wantRecoverError(nodes[0], exitUsage, "--restored", "--yes")
			mustRecover(nodes[0], "--restored")
		})
	})
}

func testOldState(t *testing.T, nodes []*nodetest.System, beforeStart func()) {
	const waiting = 40
	s := nodes[0]
	s.Eventually("the cluster has switched to the newest version", func() bool { return s.Store.ClusterVersion() == store.Version })
	s.Eventually("all nodes are paused", func() bool { code, _ := s.Ask(http.MethodPost, "/v1/pause", ""); return code == http.StatusOK })
	c := s.Bind("test", smpp.Transmitter)
	var ids, copies []string
	for i := range waiting {
		ids = append(ids, c.MustSubmit(fmt.Sprint(13900000000+i), "private waiting"))
	}
	nodetest.StopAll(nodes)
	for i, n := range nodes {
		copies = append(copies, t.TempDir())
		if err := os.CopyFS(copies[i], os.DirFS(n.Opts.DataDir)); err != nil {
			t.Fatal(err)
		}
	}
	run := func(to string) (id string) {
		nodetest.StartAll(t, nodes)
		s.PostToAllMembers("/v1/resume")
		c := s.Bind("test", smpp.Transceiver)
		for _, id := range ids {
			nodetest.Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
		}
		id = c.MustSubmit(to, "private new")
		nodetest.Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
		return id
	}
	lost := run("13800000001")
	nodetest.StopAll(nodes)
	for i, n := range nodes {
		n.Opts.DataDir = copies[i]
	}
	beforeStart()
	if id := run("13800000002"); id == lost {
		t.Errorf("message_id %s was assigned twice", id)
	}
	nodetest.StopAll(nodes)
	var outIDs []string
	for _, e := range s.Sim.Ledger() {
		outIDs = append(outIDs, e.OutID)
	}
	nodetest.Want(t, "SMS", len(outIDs), waiting+2)
	slices.Sort(outIDs)
	nodetest.Want(t, "number of distinct OutIds", len(slices.Compact(outIDs)), len(outIDs))
}
