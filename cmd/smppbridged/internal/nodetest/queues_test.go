package nodetest

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

// These are the names of the simulator's message queues.
const (
	reportQueue = "Alicom-Queue-1-SmsReport"
	upQueue     = "Alicom-Queue-1-SmsUp"
)

// newQueueSimulator starts an Alibaba Cloud simulator with two queues, for delivery reports and
// for incoming messages. The node must delete each entry after reading it. Otherwise the entry
// reappears after 3 seconds.
func newQueueSimulator(t *testing.T, faults ...aliyunsim.Fault) (*aliyunsim.Server, string) {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Window: 5 * time.Millisecond}
	cfg.Accounts[0].ReportQueue, cfg.Accounts[0].UpQueue = reportQueue, upQueue
	cfg.Queues.Visibility = 3 * time.Second
	cfg.Faults = faults
	sim, err := aliyunsim.New(onTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	return sim, ServeSimulator(t, sim)
}

// readsQueues configures a node to read the queues of the simulator at addr.
func readsQueues(addr string) func(*node.Options) {
	return func(o *node.Options) {
		o.Policy = bytes.Replace(o.Policy, []byte("accounts:"), fmt.Appendf(nil,
			"queues: [{name: sim, endpoint: %q, token_endpoint: %q, plain: true, reports: %s, incoming: %s}]\naccounts:",
			addr, addr, reportQueue, upQueue), 1)
	}
}

// drainQueues waits until the simulator's queues are empty. It then reads from c until the node
// has no receipts or incoming messages left to deliver.
func (s *System) drainQueues(c *client) {
	s.T.Helper()
	for _, queue := range []string{reportQueue, upQueue} {
		s.Eventually("an empty queue: "+queue, func() bool { return s.Sim.Queues()[queue].Left == 0 })
	}
	s.Eventually("an empty outbox", func() bool {
		c.readAll()
		s.Sync()
		figures := s.Store.Figures()
		return figures.Outbox+figures.Incoming == 0
	})
}

// readAll sends an enquire_link and reads all PDUs up to its response.
func (c *client) readAll() {
	c.t.Helper()
	seq := c.Send(&smpp.EnquireLink{})
	for {
		if h, _ := c.take(); h.ID == smpp.EnquireLinkRespID && h.Sequence == seq {
			return
		}
	}
}

// The node turns delivery reports from the provider's queue into receipts. This includes
// reports that arrived while the node was down. The node deletes all reports from the queue.
func TestReceiptsFromTheQueue(t *testing.T) {
	NeedsRealTime(t)
	t.Parallel()
	sim, addr := newQueueSimulator(t,
		aliyunsim.Fault{Kind: aliyunsim.FaultReportDuplicate, Probability: 0.3},
		aliyunsim.Fault{Kind: aliyunsim.FaultReset, Action: "BatchDeleteMessage", Probability: 0.3},
		aliyunsim.Fault{Kind: aliyunsim.FaultHTML502, Action: "BatchReceiveMessage", Count: 2},
	)
	s := NewSystem(t, sim, addr, readsQueues(addr))
	s.Start()
	s.EndWithTest()
	c := s.Bind("test", smpp.Transceiver)
	for i := range 30 {
		id := c.MustSubmit(fmt.Sprintf("139%08d", i), "private")
		Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
	}
	if err := sim.Enqueue(reportQueue, []byte("not a report")); err != nil {
		t.Fatal(err)
	}
	late := c.MustSubmit(Phone, "private: late")
	s.restart()
	Want(t, "receipt state", s.Bind("test", smpp.Receiver).Receipt(late).State, smpp.StateDelivered)
	s.Eventually("an empty queue", func() bool { return sim.Queues()[reportQueue].Left == 0 })
}

// The node reads incoming messages from the provider's queue. Each message goes only to the
// ESME account that owns the destination number (dest_code). The message arrives exactly once,
// despite duplicates and restarts. Invalid messages and unknown destinations must not block the
// queue.
func TestIncomingFromTheQueue(t *testing.T) {
	NeedsRealTime(t)
	t.Parallel()
	sim, addr := newQueueSimulator(t, aliyunsim.Fault{Kind: aliyunsim.FaultReset, Action: "BatchDeleteMessage", Probability: 0.3})
	s := NewSystem(t, sim, addr, readsQueues(addr), ownsNumbers, func(o *node.Options) {
		o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte(`system_id: otp, incoming: {dest_codes: ["10690077"]},`), 1)
	})
	s.Start()
	s.EndWithTest()
	receive := func(list ...aliyunsim.SmsUp) {
		t.Helper()
		for i := range list {
			list[i].Phone, list[i].Queue, list[i].SendTime = Phone, upQueue, "2026-11-21 10:00:00"
		}
		if _, err := sim.Receive(list...); err != nil {
			t.Fatal(err)
		}
	}
	hears := func(c *client, wantDest, wantText string) {
		t.Helper()
		if from, dest, text := c.nextIncoming(); from != Phone || dest != wantDest || text != wantText {
			t.Errorf("incoming message: source length = %d, destination = %s, text length = %d; want destination %s and text length %d", len(from), dest, len(text), wantDest, len(wantText))
		}
	}
	if err := sim.Enqueue(upQueue, []byte("not a message")); err != nil {
		t.Fatal(err)
	}
	test, otp := s.Bind("test", smpp.Receiver), s.Bind("otp", smpp.Transceiver)
	receive(aliyunsim.SmsUp{DestCode: "4711", Content: "private: nobody's"},
		aliyunsim.SmsUp{DestCode: "106900001", Content: incomingText, SequenceID: 7},
		aliyunsim.SmsUp{DestCode: "106900001", Content: incomingText, SequenceID: 7},
		aliyunsim.SmsUp{DestCode: "10690077", Content: "private: otp's"})
	hears(test, "106900001", incomingText)
	hears(otp, "10690077", "private: otp's")
	s.drainQueues(test)
	otp.readAll()
	Want(t, "extra messages for account \"test\"", len(test.incoming), 0)
	Want(t, "extra messages for account \"otp\"", len(otp.incoming), 0)

	s.HangUp()
	s.Stop()
	receive(aliyunsim.SmsUp{DestCode: "106900002", Content: "private: late"})
	s.Start()
	test = s.Bind("test", smpp.Transceiver)
	hears(test, "106900002", "private: late")
	s.drainQueues(test)
	Want(t, "extra messages for account \"test\"", len(test.incoming), 0)
}
