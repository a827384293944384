package providertest

import (
	"fmt"
	"slices"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// A queueCluster is a three-node cluster with one ESME. The cluster reads delivery reports and
// incoming messages from the queues of a simulated provider.
type queueCluster struct {
	*Three
	home *System // the node that the ESME is bound to
	esme *Client
	ids  []string // message_ids of the messages that the ESME has submitted
	ups  int      // number of incoming messages so far
}

// Only the leader reads the provider's queues. After a leader change, the new leader continues
// without losing a message. The old leader may have stored a message without deleting it from
// the queue. The new leader then reads that message again, but the ESME must get no duplicate.
func TestQueuesMoveWithTheLeader(t *testing.T) {
	t.Parallel()
	sim, addr := NewQueueSimulator(t)
	f := PrepareThreeAt(t, sim, addr, ReadsQueues(addr), OwnsNumbers)
	f.Start()
	m := &queueCluster{Three: f, home: f.AwaitLeader()}
	m.esme = m.home.Bind("test", smpp.Transceiver)
	m.esme.Timeout = WaitTimeout
	m.onlyLeaderReceives()
	m.testHandOver(t)
	m.testStop(t)
	m.onlyLeaderReceives()

	drainQueues(m.home, m.esme)
	Want(t, "receipts", len(m.esme.Receipts), len(m.ids))
	Want(t, "incoming messages", len(m.esme.Incoming), m.ups)
	texts := map[string]bool{}
	for _, sm := range m.esme.Incoming {
		texts[string(sm.ShortMessage)] = true
	}
	Want(t, "distinct texts", len(texts), m.ups)
	Want(t, "SMS sent", len(sim.Ledger()), len(m.ids))
}

// addMessages submits n messages over SMPP, and adds n incoming messages to the simulator's
// queue.
func (m *queueCluster) addMessages(n int) {
	m.T.Helper()
	for range n {
		m.ids = append(m.ids, m.esme.MustSubmit(fmt.Sprintf("139%08d", len(m.ids)), "private"))
		up := aliyunsim.SmsUp{Phone: Phone, DestCode: "106900001", Content: fmt.Sprintf("private %d", m.ups), Queue: UpQueue}
		if _, err := m.Sim.Receive(up); err != nil {
			m.T.Fatal(err)
		}
		m.ups++
	}
}

// awaitDelivery waits until the ESME has all receipts and incoming messages.
func (m *queueCluster) awaitDelivery() {
	m.T.Helper()
	for _, id := range m.ids {
		Want(m.T, "receipt state", m.esme.Receipt(id).State, smpp.StateDelivered)
	}
	for len(m.esme.Incoming) < m.ups {
		m.esme.Take()
	}
}

// onlyLeaderReceives checks that no follower reads the queues. Messages are added one by one,
// so that any polling follower would get some. A former leader may keep polling for a moment,
// so the check is retried.
func (m *queueCluster) onlyLeaderReceives() {
	m.T.Helper()
	m.Nodes[0].Eventually("only the leader receives", func() bool {
		leader := m.AwaitLeader()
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
	m.T.Helper()
	for _, s := range m.Nodes {
		families, err := s.Registry.Gather()
		if err != nil {
			m.T.Fatal(err)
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
	leader := m.AwaitLeader()
	for leader == m.home {
		m.moveLeadership()
		leader = m.AwaitLeader()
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
	if m.AwaitLeader() == leader {
		t.Errorf("the stopped node %s is still the leader", leader.Opts.NodeID)
	}
}

// moveLeadership is HandOver for real time.
func (m *queueCluster) moveLeadership() {
	next := m.Nodes[(slices.Index(m.Nodes, m.AwaitLeader())+1)%len(m.Nodes)]
	next.MoveLeadershipTo(next.Opts.NodeID)
}
