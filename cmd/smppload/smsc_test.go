package main

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"smppbridge/cluster/testdata/lowport"
	"smppbridge/smpp"
)

func TestMain(m *testing.M) {
	// These tests mostly wait, so six can run in parallel even on a small machine. The flag
	// -parallel overrides this.
	_ = flag.Set("test.parallel", "6")
	goleak.VerifyTestMain(m)
}

// A fakeSMSC is an SMPP server for tests. It responds to each submit_sm immediately, and sends
// the receipt on the same session. Receipts for a transmitter go to any session that can
// receive.
type fakeSMSC struct {
	password string
	// decide returns how to handle the nth message, counting from 1. The zero reaction means
	// that the message is accepted and delivered.
	decide func(n int) reaction

	forced    bool // also send receipts that were not requested
	redeliver bool // resend unacknowledged receipts on another session
	version   byte // required interface_version (0 = any)
	tls       *tls.Config
	server    *smpp.Server

	mu       sync.Mutex // guards the fields below
	accepted int
	queues   map[*smpp.Session][]*smpp.DeliverSM
	phones   map[string]int // number of submits per phone number
	texts    map[string]int // number of submits per text
	marked   int            // number of submits that have a user_message_reference
	bound    []*smpp.Session
	binds    int               // total number of binds so far
	parked   []*smpp.DeliverSM // receipts that wait for the next bind
}

// A reaction tells a fakeSMSC how to handle one message.
type reaction struct {
	status      smpp.Status
	receipts    int // number of extra receipts (-1 = no receipt at all)
	unknown     bool
	textOnly    bool
	wrongTextID bool
	disconnect  bool // close the connection without accepting the message
	silent      bool
	early       bool // send the receipt before the response
	from        string
	state       smpp.MessageState // state in the receipt (0 = delivered)
	textState   smpp.MessageState // state in the receipt's text (0 = same as the TLV)
	lost        bool              // accept the message, but close the connection before the response
	cut         bool              // close the connection after the receipt
}

// serve runs c until the test ends, and returns its address.
func (c *fakeSMSC) serve(t *testing.T) string {
	t.Helper()
	c.queues = make(map[*smpp.Session][]*smpp.DeliverSM)
	c.phones, c.texts = make(map[string]int), make(map[string]int)
	l := lowport.Listen(t) // After a drain, the port must refuse connections.
	if c.tls != nil {
		l = tls.NewListener(l, c.tls)
	}
	c.server = smpp.NewServer(smpp.Config{SystemID: "centre"}, c)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- c.server.Serve(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("serve: %v", err)
		}
	})
	return l.Addr().String()
}

func (c *fakeSMSC) Bind(_ context.Context, s *smpp.Session, req *smpp.Bind) (smpp.Options, error) {
	if req.Password != c.password {
		return smpp.Options{}, &smpp.StatusError{Status: smpp.StatusInvPaswd, Err: errors.New("wrong password")}
	}
	if c.version != 0 && req.InterfaceVersion != c.version {
		return smpp.Options{}, &smpp.StatusError{Status: smpp.StatusBindFail, Err: errors.New("wrong version")}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.bound = append(c.bound, s)
	c.binds++
	parked := c.parked
	c.parked = nil
	for _, d := range parked {
		c.queueLocked(nil, d)
	}
	return smpp.Options{}, nil
}

func (*fakeSMSC) Handle(s *smpp.Session, r smpp.Request, _ smpp.PDU) {
	s.Respond(r, smpp.StatusInvCmdID, "", 0)
}

func (c *fakeSMSC) SubmitSM(s *smpp.Session, r smpp.Request, m *smpp.SubmitSM) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.accepted++
	c.noteLocked(m)
	var v reaction
	if c.decide != nil {
		v = c.decide(c.accepted)
	}
	id := fmt.Sprintf("%010x", c.accepted)
	answer := func() { s.Respond(r, smpp.StatusOK, id, 0) }
	switch {
	case v.disconnect:
		s.Close(errors.New("test"))
		return
	case v.silent:
		return
	case v.status != smpp.StatusOK:
		s.Respond(r, v.status, "", 0)
		return
	case v.lost:
		s.Close(errors.New("test"))
		answer = func() {}
	}
	if !v.early {
		answer()
	}
	c.receiptsLocked(s, m, id, v)
	if v.early {
		answer()
	}
	if v.cut {
		s.Close(errors.New("test"))
	}
}

// noteLocked records m for the test's assertions.
func (c *fakeSMSC) noteLocked(m *smpp.SubmitSM) {
	c.phones[m.DestinationAddr]++
	if _, ok := m.TLVs.Get(tagUserMessageReference); ok {
		c.marked++
	}
	if _, octets, _, err := m.SegmentIn(smpp.AlphabetGSM7); err == nil {
		if text, err := smpp.DecodeText(m.DataCoding, smpp.AlphabetGSM7, octets); err == nil {
			c.texts[text]++
		}
	}
}

// receiptsLocked sends the receipts that v specifies.
func (c *fakeSMSC) receiptsLocked(s *smpp.Session, m *smpp.SubmitSM, id string, v reaction) {
	if m.RegisteredDelivery == 0 && !c.forced {
		return
	}
	if v.unknown {
		id = fmt.Sprintf("f%09x", c.accepted)
	}
	for range 1 + v.receipts {
		c.queueLocked(s, receiptFor(m, id, v))
	}
}

// queueLocked sends d on s, or on another session if s cannot receive.
func (c *fakeSMSC) queueLocked(s *smpp.Session, d *smpp.DeliverSM) {
	for _, other := range c.bound {
		if s == nil || !s.CanReceive() {
			s = other
		}
	}
	if s == nil {
		c.parked = append(c.parked, d)
		return
	}
	c.queues[s] = append(c.queues[s], d)
	c.flushLocked(s)
}

func receiptFor(m *smpp.SubmitSM, id string, v reaction) *smpp.DeliverSM {
	r := smpp.Receipt{MessageID: id, Sub: 1, Dlvrd: 1, State: smpp.StateDelivered, Err: "000"}
	if v.state != 0 {
		r.State = v.state
	}
	d := &smpp.DeliverSM{
		SourceAddr: m.DestinationAddr, SourceAddrTON: m.DestAddrTON, SourceAddrNPI: m.DestAddrNPI,
		DestinationAddr: m.SourceAddr, DestAddrTON: m.SourceAddrTON, DestAddrNPI: m.SourceAddrNPI,
		ESMClass: smpp.ESMClassReceipt,
	}
	if v.from != "" {
		d.SourceAddr = v.from
	}
	if !v.textOnly {
		d.TLVs = r.TLVs()
	}
	if v.wrongTextID {
		r.MessageID = "0000000000"
	}
	if v.textState != 0 {
		r.State = v.textState
	}
	d.ShortMessage = r.ShortMessage()
	return d
}

// flushLocked sends queued receipts until the window is full.
func (c *fakeSMSC) flushLocked(s *smpp.Session) {
	for q := c.queues[s]; len(q) > 0; q = c.queues[s] {
		d := q[0]
		err := s.DeliverSM(d, func(_ smpp.Status, err error) {
			c.mu.Lock()
			defer c.mu.Unlock()
			if err != nil && c.redeliver {
				c.removeLocked(s)
				c.queueLocked(nil, d)
				return
			}
			c.flushLocked(s)
		})
		if errors.Is(err, smpp.ErrClosed) && c.redeliver {
			c.removeLocked(s)
			for _, d := range q {
				c.queueLocked(nil, d)
			}
			return
		}
		if err != nil {
			return
		}
		c.queues[s] = q[1:]
	}
}

// removeLocked forgets a session and its queued receipts.
func (c *fakeSMSC) removeLocked(s *smpp.Session) {
	delete(c.queues, s)
	c.bound = slices.DeleteFunc(slices.Clone(c.bound), func(other *smpp.Session) bool { return s == other })
}

func (c *fakeSMSC) Closed(s *smpp.Session) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeLocked(s)
}

// optionsFor returns the options for a small load test with receipts.
func optionsFor(addr string) fleetOptions {
	return fleetOptions{
		addr: addr, systemID: "test", password: "secret", binds: 4, window: 20,
		schedule: schedule{messages: 2000},
		message:  messageOptions{text: "{n}", registered: true, destPrefix: "138"},
		receipts: 20 * time.Second, timeout: 20 * time.Second, backoff: time.Millisecond,
	}
}
