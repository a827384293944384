package main

import (
	"fmt"
	"slices"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/smpp"
)

// A queueCluster is a three-node cluster with one ESME. The cluster reads delivery reports and
// incoming messages from the queues of a simulated provider.
type queueCluster struct {
	*testCluster
	home *system // the node that the ESME is bound to
	esme *client
	ids  []string // message_ids of the messages that the ESME has submitted
	ups  int      // number of incoming messages so far
}

// Only the leader reads the provider's queues. After a leader change, the new leader continues
// without losing a message. The old leader may have stored a message without deleting it from
// the queue. The new leader then reads that message again, but the ESME must get no duplicate.
func TestQueuesMoveWithTheLeader(t *testing.T) {
	t.Parallel()
	sim, addr := newQueueSimulator(t)
	f := prepareThreeAt(t, sim, addr, readsQueues(addr), ownsNumbers)
	f.start()
	m := &queueCluster{testCluster: f, home: f.awaitLeader()}
	m.esme = m.home.bind("test", smpp.Transceiver)
	m.esme.Timeout = waitTimeout
	m.onlyLeaderReceives()
	m.testHandOver(t)
	m.testStop(t)
	m.onlyLeaderReceives()

	m.home.drainQueues(m.esme)
	want(t, "receipts", len(m.esme.receipts), len(m.ids))
	want(t, "incoming messages", len(m.esme.incoming), m.ups)
	texts := map[string]bool{}
	for _, sm := range m.esme.incoming {
		texts[string(sm.ShortMessage)] = true
	}
	want(t, "distinct texts", len(texts), m.ups)
	want(t, "SMS sent", len(sim.Ledger()), len(m.ids))
}

// addMessages submits n messages over SMPP, and adds n incoming messages to the simulator's
// queue.
func (m *queueCluster) addMessages(n int) {
	m.t.Helper()
	for range n {
		m.ids = append(m.ids, m.esme.mustSubmit(fmt.Sprintf("139%08d", len(m.ids)), "private"))
		up := aliyunsim.SmsUp{Phone: phone, DestCode: "106900001", Content: fmt.Sprintf("private %d", m.ups), Queue: upQueue}
		if _, err := m.sim.Receive(up); err != nil {
			m.t.Fatal(err)
		}
		m.ups++
	}
}

// awaitDelivery waits until the ESME has all receipts and incoming messages.
func (m *queueCluster) awaitDelivery() {
	m.t.Helper()
	for _, id := range m.ids {
		want(m.t, "receipt state", m.esme.receipt(id).State, smpp.StateDelivered)
	}
	for len(m.esme.incoming) < m.ups {
		m.esme.take()
	}
}

// onlyLeaderReceives checks that no follower reads the queues. Messages are added one by one,
// so that any polling follower would get some. A former leader may keep polling for a moment,
// so the check is retried.
func (m *queueCluster) onlyLeaderReceives() {
	m.t.Helper()
	m.nodes[0].eventually("only the leader receives", func() bool {
		leader := m.awaitLeader()
		before := m.receivedByFollowers(leader)
		for range 8 {
			m.addMessages(1)
			m.awaitDelivery()
		}
		return m.receivedByFollowers(leader) == before
	})
}

// receivedByFollowers returns the total number of queue messages that the followers have received.
func (m *queueCluster) receivedByFollowers(leader *system) (n float64) {
	m.t.Helper()
	for _, s := range m.nodes {
		families, err := s.Registry.Gather()
		if err != nil {
			m.t.Fatal(err)
		}
		for _, family := range families {
			for _, metric := range family.GetMetric() {
				if s != leader && family.GetName() == "smppbridge_aliyun_queue_messages_total" {
					n += metric.GetCounter().GetValue()
				}
			}
		}
	}
	return n
}

// testHandOver makes deletions from the queue fail, and then changes the leader. The new leader
// therefore reads messages that the old leader has already stored. The new leader must delete
// these messages without delivering them again.
func (m *queueCluster) testHandOver(t *testing.T) {
	if err := m.sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultDrop, Action: "BatchDeleteMessage"}}); err != nil {
		t.Fatal(err)
	}
	m.addMessages(10)
	m.awaitDelivery()
	m.moveLeadership()
	m.addMessages(10)
	if err := m.sim.SetFaults(nil); err != nil {
		t.Fatal(err)
	}
	m.awaitDelivery()
	m.onlyLeaderReceives()
}

// testStop stops the leader while messages keep arriving. The ESME is bound to another node.
func (m *queueCluster) testStop(t *testing.T) {
	leader := m.awaitLeader()
	for leader == m.home {
		m.moveLeadership()
		leader = m.awaitLeader()
	}
	m.addMessages(10)
	stopped := make(chan struct{})
	go func() { defer close(stopped); leader.stop() }()
	for over := false; !over; {
		m.addMessages(1)
		select {
		case <-stopped:
			over = true
		default:
		}
	}
	m.awaitDelivery()
	if m.awaitLeader() == leader {
		t.Errorf("the stopped node %s is still the leader", leader.opts.NodeID)
	}
}

// moveLeadership is handOver for real time.
func (m *queueCluster) moveLeadership() {
	next := m.nodes[(slices.Index(m.nodes, m.awaitLeader())+1)%len(m.nodes)]
	next.moveLeadershipTo(next.opts.NodeID)
}
