package main

import (
	"fmt"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/smpp"
)

// A queueCluster is a three-node cluster with one ESME. It reads delivery reports and incoming
// messages from the simulator's queues.
type queueCluster struct {
	*testCluster
	home *system // the node that the ESME is bound to
	esme *client
	ids  []string // message_ids of the messages that the ESME has submitted
	ups  int      // number of incoming messages so far
}

// Only the leader reads the provider's queues. After a leader change, the new leader continues
// without losing a message. If the old leader stored a message but did not delete it from the
// queue, the new leader receives it again. The ESME must still get it only once.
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

// addMessages submits n messages and queues n incoming messages.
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

// onlyLeaderReceives checks that no follower reads the queues. It adds messages one by one, so
// that a follower that wrongly polls would get some of them. A former leader may keep polling
// for a moment, so the check is retried.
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
		families, err := s.registry.Gather()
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

// testHandOver changes the leader while deletions from the queue fail. The new leader therefore
// receives messages that the old leader has already stored. It must delete them without
// delivering them again.
func (m *queueCluster) testHandOver(t *testing.T) {
	if err := m.sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultDrop, Action: "BatchDeleteMessage"}}); err != nil {
		t.Fatal(err)
	}
	m.addMessages(10)
	m.awaitDelivery()
	m.handOver()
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
		m.handOver()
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
