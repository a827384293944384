package main

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun"
	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/daemontest"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
	"smppbridge/store"
)

// systemPolicy has an ESME account for each tested feature. The resend delays are short.
const systemPolicy = `
signatures: [阿里云测试, 速通银行]
classes:
  otp: {validity: 5m, on_uncertain: report, resend_after: 1s}
  notice: {validity: 1h, on_uncertain: resend, resend_after: 1s}
templates:
  - {code: SMS_100000001, class: otp, text: "您的验证码是${code}，5分钟内有效，请勿泄露。", vars: {code: {kind: digits, min: 4, max: 6}}}
  - {code: SMS_100000003, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 1000}}}
routes:
  - {name: sim, kind: dysmsapi, endpoint: "ENDPOINT", plain: true, qps: 100000, workers: 32, timeout: 20s}
accounts:
  - {system_id: test, password_hash: "HASH", binds: 5, sign_name: 阿里云测试, templates: [SMS_100000003]}
  - {system_id: otp, password_hash: "HASH", sign_name: 阿里云测试, templates: [SMS_100000001]}
  - {system_id: slow, password_hash: "HASH", sign_name: 阿里云测试, templates: [SMS_100000003], rate: 0.01, burst: 5}
  - {system_id: narrow, password_hash: "HASH", sign_name: 阿里云测试, templates: [SMS_100000003], window: 3}
  - {system_id: quota, password_hash: "HASH", sign_name: 阿里云测试, templates: [SMS_100000003], daily_quota: 4}
`

const (
	password       = daemontest.Password
	simSecret      = daemontest.SimSecret
	callbackSecret = daemontest.CallbackSecret
	privateCode    = daemontest.Code
	phone          = "13912345678"
)

// A system runs a node and a simulated SMS API inside the test process. It records the node's
// log. The test fails if the log contains message texts, phone numbers or secrets.
type system struct {
	*node.Node
	t    *testing.T
	sim  *aliyunsim.Server
	opts node.Options
	logs *logBuffer
	end  func()        // stops the node
	done chan struct{} // closed when the node has stopped
	err  error         // result of node.wait, set before done is closed

	clients []*client
}

// startSystem starts a node with an empty data directory. Each function in change can modify
// the node's options.
func startSystem(t *testing.T, change ...func(*node.Options)) *system {
	t.Helper()
	sim, addr := newSimulator(t)
	s := newSystem(t, sim, addr, change...)
	s.start()
	s.endWithTest()
	return s
}

// newSimulator starts a simulator that sends delivery reports quickly.
func newSimulator(t *testing.T, change ...func(*aliyunsim.Config)) (*aliyunsim.Server, string) {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Window: 5 * time.Millisecond,
		Retries: retryEvery(50*time.Millisecond, 1000)}
	for _, f := range change {
		f(&cfg)
	}
	sim, err := aliyunsim.New(onTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	return sim, serveSimulator(t, sim)
}

// newSystem prepares a node that sends to the simulator at addr.
func newSystem(t *testing.T, sim *aliyunsim.Server, addr string, change ...func(*node.Options)) *system {
	t.Helper()
	daemontest.AvoidMidnight(t)
	key, err := aliyun.Static("sim-key", simSecret, "")
	if err != nil {
		t.Fatal(err)
	}
	s := &system{t: t, sim: sim, logs: new(logBuffer), end: func() {}}
	s.opts = node.Options{
		Node:           configs.DefaultNode(),
		Host:           testHost(),
		CallbackSecret: callbackSecret,
		Credentials:    map[string]aliyun.Credentials{configs.DefaultCredential: key},
		Policy:         []byte(strings.NewReplacer("ENDPOINT", addr, "HASH", hashOf(t, password)).Replace(systemPolicy)),
		Log:            slog.New(slog.NewTextHandler(s.logs, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
	s.opts.NodeID, s.opts.DataDir = "n1", t.TempDir()
	for _, l := range []*string{&s.opts.SMPP.Listen, &s.opts.HTTP.Listen, &s.opts.Callback.Listen, &s.opts.Cluster.Listen} {
		*l = "127.0.0.1:0"
	}
	s.opts.SegmentBytes = 2 << 20 // A new node fills its first segment with zeros.
	s.opts.DrainTime = configs.Duration(5 * time.Second)
	s.opts.SMPP.EnquireLink = configs.Duration(time.Hour) // A client answers only while its test reads.
	for _, d := range []*configs.Duration{&s.opts.SMPP.BindTimeout, &s.opts.SMPP.ResponseTimeout, &s.opts.SMPP.WriteTimeout} {
		*d = configs.Duration(waitTimeout)
	}
	for _, f := range change {
		f(&s.opts)
	}
	t.Cleanup(s.showLogAfterFailure)
	return s
}

// showLogAfterFailure prints the log without its debug lines, and then its end with them.
func (s *system) showLogAfterFailure() {
	if !s.t.Failed() {
		return
	}
	lines := slices.Collect(strings.Lines(s.logs.String()))
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, " level=DEBUG ") })
	s.t.Logf("log of %s:\n%sits end, with debug lines:\n%s", s.opts.NodeID, strings.Join(lines, ""), s.logs.Tail())
}

// endWithTest registers a test cleanup. The cleanup stops the node and checks the node's log
// for private data.
func (s *system) endWithTest() {
	s.t.Cleanup(func() {
		s.hangUp()
		s.stop()
		s.logs.Check(s.t)
	})
}

func (s *system) start() {
	s.t.Helper()
	if err := s.tryStart(); err != nil {
		s.t.Fatal(err)
	}
}

// tryStart starts the node, and returns the error of a failed start.
func (s *system) tryStart() error {
	n, err := node.Start(s.t.Context(), s.opts)
	if err == nil {
		s.runInBackground(n)
	}
	return err
}

// runInBackground keeps a started node running in the background until s.stop is called.
func (s *system) runInBackground(n *node.Node) {
	s.Node = n
	s.sim.SetReportURL("http://" + n.CallbackAddr.String() + "/callback/" + callbackSecret + "/smsreport")
	ctx, cancel := context.WithCancel(context.Background())
	s.done = make(chan struct{})
	go func() { defer close(s.done); s.err = n.Wait(ctx) }()
	s.end = func() {
		cancel()
		<-s.done
		awaitForks()
		if s.err != nil {
			s.t.Errorf("node %s stopped with an error: %v", s.opts.NodeID, s.err)
		}
	}
}

func (s *system) stop() { s.end() }

// hangUp closes the clients' connections.
func (s *system) hangUp() {
	for _, c := range s.clients {
		c.Close()
	}
	s.clients = nil
}

// restart stops the node cleanly and starts it on the same data.
func (s *system) restart() {
	s.t.Helper()
	s.hangUp()
	s.stop()
	s.start()
}

// bind returns a bound ESME.
func (s *system) bind(account string, typ smpp.BindType) *client {
	s.t.Helper()
	c := &client{ESME: dialESME(s.t, s.SMPPAddr.String()), t: s.t}
	c.Timeout = waitTimeout
	s.clients = append(s.clients, c)
	c.MustBind(typ, account, password)
	return c
}

// smsCount returns the number of SMS that the simulator has sent to a phone number.
func (s *system) smsCount(phone string) (n int) {
	for _, e := range s.sim.Ledger() {
		if e.Phone == phone {
			n++
		}
	}
	return n
}

// leaveToSimulation skips a slow test in the short run. The simulation's fixed seeds must notice the
// faults that the test guards against.
func leaveToSimulation(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
}

// eventually waits until ok returns true, or fails the test after a timeout.
func (s *system) eventually(what string, ok func() bool) {
	s.t.Helper()
	for began := time.Now(); !ok(); {
		waited := time.Since(began)
		if waited > waitTimeout {
			s.t.Fatalf("timed out after %v waiting for: %s", waitTimeout, what)
		}
		// A long wait polls less often, because ok can be as dear as a request to three nodes.
		wait(s.t, s.t.Context(), min(5*time.Millisecond+waited/20, 100*time.Millisecond))
	}
}

// sync waits until the node has applied all Raft entries committed so far.
func (s *system) sync() {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), waitTimeout)
	defer cancel()
	if err := s.Cluster.Sync(ctx); err != nil {
		s.t.Fatal(err)
	}
}

// state returns a message's state.
func (s *system) state(id string) store.State {
	s.t.Helper()
	n, err := store.ParseNumber(id)
	if err != nil {
		s.t.Fatal(err)
	}
	s.sync()
	_, st, err := s.Store.Lookup(n)
	if err != nil {
		s.t.Fatal(err)
	}
	return st.State
}

// client is an ESME that answers the node's requests.
type client struct {
	*smpptest.ESME
	t        *testing.T
	receipts []receivedReceipt // in the order of arrival
	incoming []*smpp.DeliverSM
}

// A receivedReceipt holds a parsed receipt and its PDU.
type receivedReceipt struct {
	smpp.Receipt
	pdu *smpp.DeliverSM
}

// submit sends a text and returns the status and message_id from the response.
func (c *client) submit(to, text string, change ...func(*smpp.SubmitSM)) (smpp.Status, string) {
	c.t.Helper()
	dc := smpp.ChooseDataCoding(smpp.AlphabetGSM7, text)
	octets, err := smpp.EncodeText(dc, smpp.AlphabetGSM7, text)
	if err != nil {
		c.t.Fatal(err)
	}
	m := &smpp.SubmitSM{
		SourceAddrTON: 3, SourceAddr: "10690000", DestAddrTON: 1, DestAddrNPI: 1, DestinationAddr: to,
		DataCoding: dc, ShortMessage: octets, RegisteredDelivery: smpp.RegisteredDeliveryAlways,
	}
	for _, f := range change {
		f(m)
	}
	seq := c.Send(m)
	for {
		h, p := c.take()
		if resp, ok := p.(*smpp.SubmitSMResp); ok && h.Sequence == seq {
			return h.Status, resp.MessageID
		}
	}
}

// mustSubmit submits a text, expects ESME_ROK and returns the message_id.
func (c *client) mustSubmit(to, text string, change ...func(*smpp.SubmitSM)) string {
	c.t.Helper()
	st, id := c.submit(to, text, change...)
	if st != smpp.StatusOK || id == "" {
		c.t.Fatalf("submit_sm_resp: status = %v, message_id = %q; want ESME_ROK and an id", st, id)
	}
	return id
}

// take reads one PDU. It answers deliver_sm and enquire_link, and records each deliver_sm.
func (c *client) take() (smpp.Header, smpp.PDU) {
	c.t.Helper()
	h, p := c.Next()
	switch p := p.(type) {
	case *smpp.DeliverSM:
		if p.ESMClass&smpp.ESMClassReceipt == 0 {
			c.incoming = append(c.incoming, p)
			c.Respond(h.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
			break
		}
		r, err := smpp.ParseReceipt(p.ShortMessage, time.UTC)
		if err != nil {
			c.t.Fatalf("deliver_sm is not a receipt: %v", err)
		}
		c.receipts = append(c.receipts, receivedReceipt{r, p})
		c.Respond(h.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
	case *smpp.EnquireLink:
		c.Respond(h.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
	}
	return h, p
}

// receipt waits for the receipt of a message.
func (c *client) receipt(id string) receivedReceipt {
	c.t.Helper()
	for {
		for _, r := range c.receipts {
			if r.MessageID == id {
				return r
			}
		}
		c.take()
	}
}
