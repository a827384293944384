package nodetest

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
	*Three
	home *System // the node that the ESME is bound to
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
	m := &queueCluster{Three: f, home: f.awaitLeader()}
	m.esme = m.home.Bind("test", smpp.Transceiver)
	m.esme.Timeout = WaitTimeout
	m.onlyLeaderReceives()
	m.testHandOver(t)
	m.testStop(t)
	m.onlyLeaderReceives()

	m.home.drainQueues(m.esme)
	Want(t, "receipts", len(m.esme.receipts), len(m.ids))
	Want(t, "incoming messages", len(m.esme.incoming), m.ups)
	texts := map[string]bool{}
	for _, sm := range m.esme.incoming {
		texts[string(sm.ShortMessage)] = true
	}
	Want(t, "distinct texts", len(texts), m.ups)
	Want(t, "SMS sent", len(sim.Ledger()), len(m.ids))
}

// addMessages submits n messages over SMPP, and adds n incoming messages to the simulator's
// queue.
func (m *queueCluster) addMessages(n int) {
	m.t.Helper()
	for range n {
		m.ids = append(m.ids, m.esme.MustSubmit(fmt.Sprintf("139%08d", len(m.ids)), "private"))
		up := aliyunsim.SmsUp{Phone: Phone, DestCode: "106900001", Content: fmt.Sprintf("private %d", m.ups), Queue: upQueue}
		if _, err := m.Sim.Receive(up); err != nil {
			m.t.Fatal(err)
		}
		m.ups++
	}
}

// awaitDelivery waits until the ESME has all receipts and incoming messages.
func (m *queueCluster) awaitDelivery() {
	m.t.Helper()
	for _, id := range m.ids {
		Want(m.t, "receipt state", m.esme.Receipt(id).State, smpp.StateDelivered)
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
	m.Nodes[0].Eventually("only the leader receives", func() bool {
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
func (m *queueCluster) receivedByFollowers(leader *System) (n float64) {
	m.t.Helper()
	for _, s := range m.Nodes {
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
	if err := m.Sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultDrop, Action: "BatchDeleteMessage"}}); err != nil {
		t.Fatal(err)
	}
	m.addMessages(10)
	m.awaitDelivery()
	m.moveLeadership()
	m.addMessages(10)
	if err := m.Sim.SetFaults(nil); err != nil {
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
	go func() { defer close(stopped); leader.Stop() }()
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
		t.Errorf("the stopped node %s is still the leader", leader.Opts.NodeID)
	}
}

// moveLeadership is handOver for real time.
func (m *queueCluster) moveLeadership() {
	next := m.Nodes[(slices.Index(m.Nodes, m.awaitLeader())+1)%len(m.Nodes)]
	next.moveLeadershipTo(next.Opts.NodeID)
}
