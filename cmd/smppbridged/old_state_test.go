package main

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

// startAll starts the stopped nodes concurrently, and waits until all have started.
func startAll(t *testing.T, nodes []*system) {
	var started []<-chan result
	for _, s := range nodes {
		started = append(started, s.startLater())
	}
	for i, s := range nodes {
		(&testCluster{t: t}).awaitStart(s, started[i])
	}
}

func stopAll(nodes []*system) {
	var stopped sync.WaitGroup
	for _, s := range nodes {
		s.hangUp()
		stopped.Go(s.stop)
	}
	stopped.Wait()
}

// The test copies the data directories while messages are waiting. After the messages have been
// sent, it restarts the nodes from the old copies. No SMS may be sent again, and all receipts
// must arrive. The nodes must not reuse a message_id or an OutId (their ID for an API call).
func TestOldStateSendsNothingTwice(t *testing.T) {
	one := func(t *testing.T) []*system {
		return []*system{startSystem(t, withoutBatching, func(o *node.Options) { o.HTTP.Listen = freeAddr(t) })}
	}
	runInFakeTime(t, "one node", func(t *testing.T) { testOldState(t, one(t), func() {}) })
	runInFakeTime(t, "three nodes", func(t *testing.T) { testOldState(t, startThree(t, withoutBatching).nodes[:], func() {}) })
	runInFakeTime(t, "recovered", func(t *testing.T) {
		nodes := one(t)
		testOldState(t, nodes, func() {
			nodes[0].wantRecoverError(exitUsage, "--restored", "--yes")
			nodes[0].mustRecover("--restored")
		})
	})
}

func testOldState(t *testing.T, nodes []*system, beforeStart func()) {
	const waiting = 40
	s := nodes[0]
	s.eventually("the cluster has switched to the newest version", func() bool { return s.Store.ClusterVersion() == store.Version })
	s.eventually("all nodes are paused", func() bool { code, _ := s.ask(http.MethodPost, "/v1/pause", ""); return code == http.StatusOK })
	c := s.bind("test", smpp.Transmitter)
	var ids, copies []string
	for i := range waiting {
		ids = append(ids, c.mustSubmit(fmt.Sprint(13900000000+i), "private waiting"))
	}
	stopAll(nodes)
	for i, n := range nodes {
		copies = append(copies, t.TempDir())
		if err := os.CopyFS(copies[i], os.DirFS(n.opts.DataDir)); err != nil {
			t.Fatal(err)
		}
	}
	run := func(to string) (id string) {
		startAll(t, nodes)
		s.postToAllMembers("/v1/resume")
		c := s.bind("test", smpp.Transceiver)
		for _, id := range ids {
			want(t, "receipt state", c.receipt(id).State, smpp.StateDelivered)
		}
		id = c.mustSubmit(to, "private new")
		want(t, "receipt state", c.receipt(id).State, smpp.StateDelivered)
		return id
	}
	lost := run("13800000001")
	stopAll(nodes)
	for i, n := range nodes {
		n.opts.DataDir = copies[i]
	}
	beforeStart()
	if id := run("13800000002"); id == lost {
		t.Errorf("message_id %s was assigned twice", id)
	}
	stopAll(nodes)
	var outIDs []string
	for _, e := range s.sim.Ledger() {
		outIDs = append(outIDs, e.OutID)
	}
	want(t, "SMS", len(outIDs), waiting+2)
	slices.Sort(outIDs)
	want(t, "number of distinct OutIds", len(slices.Compact(outIDs)), len(outIDs))
}
