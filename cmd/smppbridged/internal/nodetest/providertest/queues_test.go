package providertest

import (
	"bytes"
	"fmt"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// drainQueues waits until the simulator's queues are empty. It then reads from c until the node
// has no receipts or incoming messages left to deliver.
func drainQueues(s *System, c *Client) {
	s.T.Helper()
	for _, queue := range []string{ReportQueue, UpQueue} {
		s.Eventually("an empty queue: "+queue, func() bool { return s.Sim.Queues()[queue].Left == 0 })
	}
	s.Eventually("an empty outbox", func() bool {
		readAll(c)
		s.Sync()
		figures := s.Store.Figures()
		return figures.Outbox+figures.Incoming == 0
	})
}

// readAll sends an enquire_link and reads all PDUs up to its response.
func readAll(c *Client) {
	c.T.Helper()
	seq := c.Send(&smpp.EnquireLink{})
	for {
		if h, _ := c.Take(); h.ID == smpp.EnquireLinkRespID && h.Sequence == seq {
			return
		}
	}
}

// The node turns delivery reports from the provider's queue into receipts. This includes
// reports that arrived while the node was down. The node deletes all reports from the queue.
func TestReceiptsFromTheQueue(t *testing.T) {
	NeedsRealTime(t)
	t.Parallel()
	sim, addr := NewQueueSimulator(t,
		aliyunsim.Fault{Kind: aliyunsim.FaultReportDuplicate, Probability: 0.3},
		aliyunsim.Fault{Kind: aliyunsim.FaultReset, Action: "BatchDeleteMessage", Probability: 0.3},
		aliyunsim.Fault{Kind: aliyunsim.FaultHTML502, Action: "BatchReceiveMessage", Count: 2},
	)
	s := NewSystem(t, sim, addr, ReadsQueues(addr))
	s.Start()
	s.EndWithTest()
	c := s.Bind("test", smpp.Transceiver)
	for i := range 30 {
		id := c.MustSubmit(fmt.Sprintf("139%08d", i), "private")
		Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
	}
	if err := sim.Enqueue(ReportQueue, []byte("not a report")); err != nil {
		t.Fatal(err)
	}
	late := c.MustSubmit(Phone, "private: late")
	s.Restart()
	Want(t, "receipt state", s.Bind("test", smpp.Receiver).Receipt(late).State, smpp.StateDelivered)
	s.Eventually("an empty queue", func() bool { return sim.Queues()[ReportQueue].Left == 0 })
}

// The node reads incoming messages from the provider's queue. Each message goes only to the
// ESME account that owns the destination number (dest_code). The message arrives exactly once,
// despite duplicates and restarts. Invalid messages and unknown destinations must not block the
// queue.
func TestIncomingFromTheQueue(t *testing.T) {
	NeedsRealTime(t)
	t.Parallel()
	sim, addr := NewQueueSimulator(t, aliyunsim.Fault{Kind: aliyunsim.FaultReset, Action: "BatchDeleteMessage", Probability: 0.3})
	s := NewSystem(t, sim, addr, ReadsQueues(addr), OwnsNumbers, func(o *node.Options) {
		o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte(`system_id: otp, incoming: {dest_codes: ["10690077"]},`), 1)
	})
	s.Start()
	s.EndWithTest()
	receive := func(list ...aliyunsim.SmsUp) {
		t.Helper()
		for i := range list {
			list[i].Phone, list[i].Queue, list[i].SendTime = Phone, UpQueue, "2026-11-21 10:00:00"
		}
		if _, err := sim.Receive(list...); err != nil {
			t.Fatal(err)
		}
	}
	hears := func(c *Client, wantDest, wantText string) {
		t.Helper()
		if from, dest, text := c.NextIncoming(); from != Phone || dest != wantDest || text != wantText {
			t.Errorf("incoming message: source length = %d, destination = %s, text length = %d; want destination %s and text length %d", len(from), dest, len(text), wantDest, len(wantText))
		}
	}
	if err := sim.Enqueue(UpQueue, []byte("not a message")); err != nil {
		t.Fatal(err)
	}
	test, otp := s.Bind("test", smpp.Receiver), s.Bind("otp", smpp.Transceiver)
	receive(aliyunsim.SmsUp{DestCode: "4711", Content: "private: nobody's"},
		aliyunsim.SmsUp{DestCode: "106900001", Content: IncomingText, SequenceID: 7},
		aliyunsim.SmsUp{DestCode: "106900001", Content: IncomingText, SequenceID: 7},
		aliyunsim.SmsUp{DestCode: "10690077", Content: "private: otp's"})
	hears(test, "106900001", IncomingText)
	hears(otp, "10690077", "private: otp's")
	drainQueues(s, test)
	readAll(otp)
	Want(t, "extra messages for account \"test\"", len(test.Incoming), 0)
	Want(t, "extra messages for account \"otp\"", len(otp.Incoming), 0)

	s.HangUp()
	s.Stop()
	receive(aliyunsim.SmsUp{DestCode: "106900002", Content: "private: late"})
	s.Start()
	test = s.Bind("test", smpp.Transceiver)
	hears(test, "106900002", "private: late")
	drainQueues(s, test)
	Want(t, "extra messages for account \"test\"", len(test.Incoming), 0)
}
