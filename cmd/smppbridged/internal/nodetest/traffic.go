package nodetest

import (
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"smppbridge/bridge/feature/deadnumbers"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

// RetryUntilOK calls the function until it returns nil. After a timeout, it returns the last
// error.
func RetryUntilOK(try func() error) (err error) {
	for deadline := time.Now().Add(WaitTimeout); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		if err = try(); err == nil {
			return nil
		}
	}
	return err
}

// FailThirdTime makes the node treat a phone number as dead (unreachable). This takes three
// failed deliveries. The first two are written directly to the store. For the third,
// FailThirdTime submits a message and posts the delivery report INVALID_NUMBER.
func (s *System) FailThirdTime(c *Client, to string) {
	s.T.Helper()
	s.PutDeadNumberFailures("test", to, 3, 2)
	id := c.MustSubmit(to, "hello")
	s.Sync()
	s.Eventually("the message is sent", func() bool { return s.State(id) == store.StateSent })
	ledger := s.Sim.Ledger()
	sent := ledger[len(ledger)-1]
	s.Push("/callback/"+CallbackSecret+"/smsreport", fmt.Sprintf(`[{"phone_number":%q,"success":false,"err_code":"INVALID_NUMBER","biz_id":%q,"out_id":%q}]`, to, sent.BizID, sent.OutID))
	c.Receipt(id)
}

// PutDeadNumberFailures records that a number was reported as nonexistent on earlier days, oldest first.
func (s *System) PutDeadNumberFailures(account, phone string, daysAgo ...int) {
	s.T.Helper()
	record := deadnumbers.Removal(account, phone)
	for _, days := range daysAgo {
		record.Value = binary.BigEndian.AppendUint64(record.Value, uint64(time.Now().AddDate(0, 0, -days).UnixMilli()))
	}
	if _, err := s.Cluster.Propose(s.T.Context(), &store.Put{Items: []store.PutItem{record}}); err != nil {
		s.T.Fatal(err)
	}
}

// PushIncoming posts incoming messages to the node's callback URL, as Alibaba Cloud does. The
// argument is a comma-separated list of JSON objects.
func (s *System) PushIncoming(elements string) {
	s.T.Helper()
	url := "http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsup"
	s.Eventually("the node accepts the push", func() bool {
		status, _ := Request(s.T, "POST", url, "["+elements+"]")
		return status == 200
	})
}

// IncomingText is the text of an incoming message. It must not be logged.
const IncomingText = "回复：请回电"

// NextIncoming waits for the next incoming message and returns its addresses and text.
func (c *Client) NextIncoming() (from, dest, text string) {
	c.T.Helper()
	for len(c.Incoming) == 0 {
		c.Take()
	}
	m := c.Incoming[0]
	c.Incoming = c.Incoming[1:]
	text, err := smpp.DecodeText(m.DataCoding, smpp.AlphabetGSM7, m.ShortMessage)
	if err != nil {
		c.T.Fatal(err)
	}
	return m.SourceAddr, m.DestinationAddr, text
}

// OwnsNumbers changes the policy of the ESME account "test". The account receives all incoming
// messages whose destination begins with 1069. Opt-outs apply to the account's message class
// "notice".
func OwnsNumbers(o *node.Options) {
	o.Policy = []byte(strings.Replace(string(o.Policy), "system_id: test,",
		`system_id: test, incoming: {dest_codes: ["1069*"]}, opt_out: {classes: [notice]},`, 1))
}

// StopFor stops the node, and starts it again after d.
func (s *System) StopFor(d time.Duration) {
	s.Stop()
	time.Sleep(d)
	s.Start()
}

// ShippedText matches the simulator's template SMS_100000002, which the account "otp" lacks.
func ShippedText(i int) string {
	return fmt.Sprintf("尊敬的王伟，您的订单A%d已发货，请注意查收。", i)
}

// HoldDrain leaves a receipt unanswered, so that a stopping node keeps draining until release is
// called. The session idle gets its unbind when the drain begins.
func (s *System) HoldDrain() (idle *Client, release func()) {
	c := s.Bind("test", smpp.Transceiver)
	c.MustSubmit("+8613912345678", "hold the drain")
	c.Expect(smpp.DeliverSMID)
	return s.Bind("test", smpp.Transmitter), func() { c.Close() }
}
