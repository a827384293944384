package volumetest

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/netutil"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/daemontest"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// A reportMethod is the way in which delivery reports reach a node.
type reportMethod int

const (
	byPolling reportMethod = iota
	byQueue
	byPush
)

const queryAction = "QuerySendDetails"

// A volumeSetup describes a site with the policy of "smppctl init", and a realistic provider.
type volumeSetup struct {
	reports     reportMethod
	queryQPS    int // 0 keeps the default
	queryQuota  int // the provider's; 0 keeps the documented one
	connections int // the provider's limit; 0 means none
	faults      aliyunsim.Faults
	threeNodes  bool
	withoutSDK  bool
}

// A volumeSite has one bind for lists of notifications, and one for one-time codes.
type volumeSite struct {
	*System     // the node of both binds, which is a follower if there are three
	list, codes *timedBind
}

func (v volumeSetup) start(t *testing.T) *volumeSite {
	sim, addr := v.startSimulator(t)
	configure := func(o *node.Options) {
		o.Policy = v.policy(t, addr)
		o.Log = slog.New(slog.DiscardHandler)
		if v.reports == byQueue {
			ReadsQueues(addr)(o)
		}
	}
	var s *System
	if v.threeNodes {
		three := PrepareThreeAt(t, sim, addr, configure)
		three.Start()
		_, s = three.Leader()
	} else {
		s = NewSystem(t, sim, addr, configure)
		s.Start()
		s.EndWithTest()
	}
	if v.reports != byPush {
		sim.SetReportURL("")
	}
	return &volumeSite{System: s, list: bindTimed(s), codes: bindTimed(s)}
}

func (v volumeSetup) startSimulator(t *testing.T) (*aliyunsim.Server, string) {
	cfg := aliyunsim.DevConfig().Realistic()
	cfg.Faults = v.faults
	if v.queryQuota > 0 {
		cfg.QPS = map[string]int{queryAction: v.queryQuota}
	}
	if v.reports == byQueue {
		cfg.Accounts[0].ReportQueue = ReportQueue
		cfg.Accounts[0].UpQueue = UpQueue
	}
	// The provider rejects an order number with letters, while the policy allows it.
	cfg.Accounts[0].Templates[1].Variables = map[string]aliyunsim.Variable{"order": {Attribute: aliyunsim.AttributeMoney}}
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	listener := ListenAnywhere(t)
	if v.connections > 0 {
		listener = netutil.LimitListener(listener, v.connections)
	}
	return sim, daemontest.ServeSimulatorOn(t, sim, listener)
}

func (v volumeSetup) policy(t *testing.T, endpoint string) []byte {
	text, err := os.ReadFile("testdata/init_policy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if v.withoutSDK {
		text = bytes.Replace(text, []byte("client: sdk"), nil, 1)
	}
	route := "plain: true"
	if v.queryQPS > 0 {
		route += fmt.Sprintf("\n    query_qps: %d", v.queryQPS)
	}
	return []byte(strings.NewReplacer("ENDPOINT", endpoint, "HASH", HashOf(t, Password), "plain: true", route).Replace(string(text)))
}

// codeSuffix ends the phone number of each code, and of no notification.
const codeSuffix = "9"

func shipped(order any) string {
	return fmt.Sprintf("尊敬的王先生，您的订单%v已发货，请注意查收。", order)
}

// sendList submits 2,000 notifications a second.
func (s *volumeSite) sendList(count int) {
	for i := range count {
		s.list.submit(fmt.Sprintf("138%07d0", i), shipped(i))
		if i%100 == 99 {
			time.Sleep(50 * time.Millisecond)
		}
	}
}

// sendCodes submits codes in the background, until the test ends or calls stop.
func (s *volumeSite) sendCodes(every time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(s.T.Context())
	var sending sync.WaitGroup
	sending.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			s.codes.submit(fmt.Sprintf("139%07d%s", i, codeSuffix), "您的验证码是123456，5分钟内有效，请勿泄露。")
			time.Sleep(every)
		}
	})
	s.T.Cleanup(sending.Wait)
	return cancel
}

// unreported returns the number of sent messages whose report is hours late, or never comes.
func (s *volumeSite) unreported() int {
	faults := s.Sim.Counters().Faults
	return faults[string(aliyunsim.FaultReportLate)] + faults[string(aliyunsim.FaultReportNone)]
}

// within waits for a condition, and fails the test after the limit.
func (s *volumeSite) within(limit time.Duration, what string, done func() bool) {
	s.T.Helper()
	began := time.Now()
	for !done() {
		if time.Since(began) >= limit {
			s.T.Fatalf("%s: not within %v; %d notifications and %d codes lack a receipt, and %d are unreported",
				what, limit, s.list.waiting(), s.codes.waiting(), s.unreported())
		}
		time.Sleep(time.Second)
	}
	s.T.Logf("%s: after %v", what, time.Since(began))
}

// awaitReceipts waits for the receipt of each message whose report is on time. It also checks
// that no phone has got two SMS.
func (s *volumeSite) awaitReceipts(limit time.Duration) {
	s.T.Helper()
	s.within(limit, "the remaining receipts", func() bool { return s.list.waiting()+s.codes.waiting() == s.unreported() })
	Want(s.T, "SMS for each phone", len(s.Sim.Ledger()), len(s.sentAt()))
}

// sentAt returns the time of each phone's SMS.
func (s *volumeSite) sentAt() map[string]time.Time {
	times := map[string]time.Time{}
	for _, e := range s.Sim.Ledger() {
		times[e.Phone] = e.Time
	}
	return times
}

// A timedBind submits without waiting for responses, and records when receipts arrive.
type timedBind struct {
	t    *testing.T
	conn net.Conn

	mu                  sync.Mutex
	submitted, received map[string]time.Time // by phone, guarded by mu
}

func bindTimed(s *System) *timedBind {
	b := &timedBind{t: s.T, conn: s.Bind("app", smpp.Transceiver).Conn(), submitted: map[string]time.Time{}, received: map[string]time.Time{}}
	if err := b.conn.SetDeadline(time.Time{}); err != nil {
		s.T.Fatal(err)
	}
	go b.read() // It ends when the test closes the connection.
	return b
}

func (b *timedBind) read() {
	frames := smpp.NewReader(b.conn, smpp.MaxPDU)
	for {
		h, body, err := frames.Next()
		if err != nil {
			return
		}
		p, err := smpp.Decode(h, body)
		if err != nil || h.Status != smpp.StatusOK {
			b.t.Errorf("%v: status = %v, err = %v", h.ID, h.Status, err)
			return
		}
		if receipt, ok := p.(*smpp.DeliverSM); ok {
			b.mu.Lock()
			b.received[receipt.SourceAddr] = time.Now()
			b.mu.Unlock()
			_, _ = b.conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.DeliverSMResp{})) // The next read fails too.
		}
	}
}

func (b *timedBind) submit(phone, text string) {
	coding := smpp.ChooseDataCoding(smpp.AlphabetGSM7, text)
	octets, err := smpp.EncodeText(coding, smpp.AlphabetGSM7, text)
	if err != nil {
		b.t.Error(err)
	}
	b.mu.Lock()
	b.submitted[phone] = time.Now()
	seq := uint32(len(b.submitted))
	b.mu.Unlock()
	m := &smpp.SubmitSM{DestinationAddr: phone, DataCoding: coding, ShortMessage: octets, RegisteredDelivery: smpp.RegisteredDeliveryAlways}
	if _, err := b.conn.Write(smpp.Append(nil, smpp.StatusOK, seq, m)); err != nil {
		b.t.Error(err)
	}
}

// waiting returns the number of messages without a receipt.
func (b *timedBind) waiting() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.submitted) - len(b.received)
}

// slowest returns the longest time from a submit to its event, such as its entry in b.received.
func (b *timedBind) slowest(events map[string]time.Time) (longest time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for phone, at := range b.submitted {
		longest = max(longest, events[phone].Sub(at))
	}
	return longest
}

// span returns the time from the first submit to the last receipt.
func (b *timedBind) span() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	first := slices.MinFunc(slices.Collect(maps.Values(b.submitted)), time.Time.Compare)
	last := slices.MaxFunc(slices.Collect(maps.Values(b.received)), time.Time.Compare)
	return last.Sub(first)
}

func wantWithin(t *testing.T, what string, got, limit time.Duration) {
	t.Helper()
	t.Logf("%s: %.1f s", what, got.Seconds())
	if got > limit {
		t.Errorf("%s: got %v, want at most %v", what, got, limit)
	}
}
