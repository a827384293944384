package dispatch

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/liveness"
	"smppbridge/bridge/provider/upstream"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// partsPolicy needs further settings of its route.
const partsPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, text: "码${content}", phone_limit: false}
  - {code: SMS_2, class: notice, text: "知${a}，${b}", phone_limit: false}
accounts:
  - {system_id: site, password_hash: "HASH", sign_name: 测试}
routes:
  - {name: carrier, kind: smpp, endpoint: "127.0.0.1:1", credentials: carrier, %s}
`

const responseTime = 50 * time.Millisecond

// A limiter decides whether an SMSC accepts a submit_sm. Parts count from 1.
type limiter func(phone string, part int) bool

// perSecond allows n submit_sm in each second of the clock.
func perSecond(n int) limiter {
	used := make(map[int64]int)
	return func(string, int) bool {
		used[time.Now().Unix()]++
		return used[time.Now().Unix()] <= n
	}
}

// inAnySecond accepts n submit_sm in a sliding window.
func inAnySecond(n int) limiter {
	var accepted []time.Time
	return func(string, int) bool {
		if len(accepted) >= n && time.Since(accepted[len(accepted)-n]) < time.Second {
			return false
		}
		accepted = append(accepted, time.Now())
		return true
	}
}

// atRandom throttles the given share of the submit_sm.
func atRandom(share float64) limiter {
	tries := make(map[string]int)
	return func(phone string, _ int) bool {
		tries[phone]++
		return chance(*modelSeed, phone, tries[phone]) >= share
	}
}

func unlimited(string, int) bool { return true }

// A handset holds what an SMSC has accepted for one phone.
type handset struct {
	parts       []int
	total       int
	first, last time.Time
}

func (h *handset) isWhole() bool {
	return len(h.parts) == h.total && !h.hasDuplicate()
}

func (h *handset) hasDuplicate() bool {
	return len(slices.Compact(slices.Sorted(slices.Values(h.parts)))) < len(h.parts)
}

// A limitedSMSC counts each submit_sm, and responds after responseTime.
type limitedSMSC struct {
	mu       sync.Mutex
	allows   limiter             // guarded by mu
	status   smpp.Status         // for a submit_sm that is not allowed, guarded by mu
	handsets map[string]*handset // guarded by mu
	conn     net.Conn            // the latest connection, guarded by mu
	// stall returns the further delay of a response, or "never". It may be nil, and is guarded by mu.
	stall func(smpp.CommandID) time.Duration
}

const never time.Duration = -1

func newLimitedSMSC(allows limiter) *limitedSMSC {
	return &limitedSMSC{allows: allows, status: smpp.StatusThrottled, handsets: make(map[string]*handset)}
}

func (s *limitedSMSC) stallWith(stall func(smpp.CommandID) time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stall = stall
}

func (s *limitedSMSC) delayOf(id smpp.CommandID) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stall == nil {
		return 0
	}
	return s.stall(id)
}

func (s *limitedSMSC) throttleWith(status smpp.Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status = status
}

func (s *limitedSMSC) dial(context.Context, string, string) (net.Conn, error) {
	ours, theirs := net.Pipe()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conn = theirs
	go s.serve(theirs) // ends with the connection
	return ours, nil
}

func (s *limitedSMSC) serve(conn net.Conn) {
	frames := smpp.NewReader(conn, smpp.MaxPDU)
	for {
		h, body, err := frames.Next()
		if err != nil {
			return
		}
		request, _ := smpp.Decode(h, body)
		id, _ := h.ID.Response()
		status, response := smpp.StatusOK, smpp.NewPDU(id)
		if m, ok := request.(*smpp.SubmitSM); ok {
			status, response = s.submit(m)
		}
		if delay := s.delayOf(h.ID); delay != never {
			time.AfterFunc(responseTime+delay, func() { _, _ = conn.Write(smpp.Append(nil, status, h.Sequence, response)) })
		}
	}
}

func (s *limitedSMSC) submit(m *smpp.SubmitSM) (smpp.Status, smpp.PDU) {
	s.mu.Lock()
	defer s.mu.Unlock()
	place, _, _, _ := m.SegmentIn(smpp.AlphabetGSM7)
	phone, part := strings.TrimPrefix(m.DestinationAddr, "86"), max(1, int(place.Seq))
	if !s.allows(phone, part) {
		return s.status, &smpp.SubmitSMResp{}
	}
	if s.handsets[phone] == nil {
		s.handsets[phone] = &handset{total: max(1, int(place.Total)), first: time.Now()}
	}
	h := s.handsets[phone]
	h.parts = append(h.parts, part)
	h.last = time.Now()
	return smpp.StatusOK, &smpp.SubmitSMResp{MessageID: fmt.Sprintf("%s-%d", phone, part)}
}

// A partsRig runs a leader with the real SMPP client. Each message goes to its own phone.
type partsRig struct {
	*rig
	smsc       *limitedSMSC
	backup     *limitedSMSC // for any further route
	dispatcher *Dispatcher
	phones     []string
	stop       func() // ends the leader
}

// inPartsRig runs f as a subtest, in fake time. settings are those of the route.
func inPartsRig(t *testing.T, name, settings string, allows limiter, f func(*testing.T, *partsRig)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &partsRig{rig: newRig(t, fmt.Sprintf(partsPolicy, settings))}
			r.smsc = newLimitedSMSC(allows)
			r.backup = newLimitedSMSC(unlimited)
			r.cluster.Decide(func(store.Command) statetest.Fate {
				time.Sleep(commitTime)
				return statetest.Applied
			})
			r.lead()
			defer func() { r.stop() }()
			f(t, r)
		})
	})
}

// lead starts a new leader, and waits for its bind.
func (r *partsRig) lead() {
	client := r.newClient()
	monitor := liveness.NewMonitor(client, nil, r.node.Steady)
	outcomes := outcome.NewOutcomes(outcome.Options{
		Node: r.node, Policy: r.current, Sender: monitor,
		Retention: 72 * time.Hour, Expire: func(context.Context) error { return nil },
	})
	client.Deliver(struct {
		*outcome.Outcomes
		provider.Inbox
	}{Outcomes: outcomes})
	r.dispatcher = NewDispatcher(Options{Node: r.node, Policy: r.current, Sender: monitor, Monitor: monitor, Outcomes: outcomes})
	r.stop = r.runLeader(outcomes, client.Run, r.dispatcher.Lead)
	pass(time.Second)
}

func (r *partsRig) runLeader(outcomes *outcome.Outcomes, others ...func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(r.t.Context())
	if err := outcomes.PrepareLead(ctx); err != nil {
		r.t.Fatal(err)
	}
	var tasks sync.WaitGroup
	for _, task := range append(others, outcomes.Lead) {
		tasks.Go(func() {
			if err := task(ctx); ctx.Err() == nil {
				r.t.Errorf("a task of the leader has ended: %v", err)
			}
		})
	}
	return func() {
		cancel()
		tasks.Wait()
	}
}

func (r *partsRig) newClient() *upstream.Client {
	file := filepath.Join(r.t.TempDir(), "login")
	if err := os.WriteFile(file, []byte("bridge\nsecret\n"), 0o600); err != nil {
		r.t.Fatal(err)
	}
	login, err := upstream.FromFile(file, "")
	if err != nil {
		r.t.Fatal(err)
	}
	client, err := upstream.New(upstream.Config{Dial: r.dial})
	if err != nil {
		r.t.Fatal(err)
	}
	var routes []upstream.Route
	for _, route := range r.current.Load().Routes {
		routes = append(routes, upstream.Route{
			Name: route.Name, Account: route.Account, Endpoint: route.Endpoint, Credentials: login,
			QPS: route.QPS, Timeout: route.Timeout.Std(), SMPP: route.SMPP,
		})
	}
	if err := client.SetRoutes(routes); err != nil {
		r.t.Fatal(err)
	}
	return client
}

func (r *partsRig) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	if addr == r.route("carrier").Endpoint {
		return r.smsc.dial(ctx, network, addr)
	}
	return r.backup.dial(ctx, network, addr)
}

// submit accepts a list with one message for each number of parts, and returns its phones. The
// text is a code or a notice.
func (r *partsRig) submit(isCode bool, parts ...int) (phones []string) {
	list := make([]store.Submission, len(parts))
	for i, n := range parts {
		text := "知甲，乙"
		if isCode {
			text = "码1234"
		}
		list[i] = r.submission("site", text, len(r.phones))
		list[i].Message.Text = strings.Repeat("长", 67*n)
		phones = append(phones, list[i].Message.Phone)
		r.phones = append(r.phones, list[i].Message.Phone)
	}
	r.commit(list)
	return phones
}

func (r *partsRig) notices(parts ...int) []string { return r.submit(false, parts...) }

func (r *partsRig) code(parts int) string { return r.submit(true, parts)[0] }

// handset returns what a phone has received so far.
func (r *partsRig) handset(phone string) handset {
	r.smsc.mu.Lock()
	defer r.smsc.mu.Unlock()
	if h := r.smsc.handsets[phone]; h != nil {
		return *h
	}
	return handset{total: 1}
}

// wantAllWhole waits until each phone has each part once. It returns the time of the last part.
func (r *partsRig) wantAllWhole() (last time.Time) {
	r.t.Helper()
	deadline := time.Now().Add(20 * time.Minute)
	for _, phone := range r.phones {
		h := r.handset(phone)
		for ; !h.isWhole() && time.Now().Before(deadline); h = r.handset(phone) {
			pass(time.Second)
		}
		if h.last.After(last) {
			last = h.last
		}
	}
	pass(20 * time.Second) // for duplicates
	for _, phone := range r.phones {
		if h := r.handset(phone); !h.isWhole() {
			r.t.Errorf("%s got the parts %v, want each of %d once", phone, h.parts, h.total)
		}
	}
	return last
}
