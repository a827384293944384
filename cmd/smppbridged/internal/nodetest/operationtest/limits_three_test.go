package operationtest

import (
	"bytes"
	"fmt"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// calmQPS is the rate limit of the route "calm", in API calls per second.
const calmQPS = 20

// Each limit applies to the cluster as a whole and survives leader changes. More detailed tests
// are in the packages "cluster" and "bridge".
func TestLimitsOverThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, WithoutBatching, func(o *node.Options) {
			route := regexp.MustCompile(`(?m)^  - {name: sim, .*$`).Find(o.Policy)
			calm := bytes.Replace(bytes.Replace(route, []byte("name: sim"), []byte("name: calm"), 1), []byte("qps: 100000"), fmt.Appendf(nil, "qps: %d", calmQPS), 1)
			o.Policy = bytes.Replace(o.Policy, route, append(append(bytes.Clone(route), '\n'), calm...), 1)
			o.Policy = fmt.Appendf(o.Policy, "  - {system_id: calm, password_hash: %q, sign_name: 阿里云测试, templates: [SMS_100000003], route: calm}\n", HashOf(t, Password))
		})
		Subtest(t, "rate", func(t *testing.T) { testShared(f, t, "slow", 5) })
		Subtest(t, "quota", func(t *testing.T) { testShared(f, t, "quota", 4) })
		Subtest(t, "window", func(t *testing.T) { testSharedWindow(f, t) })
		Subtest(t, "binds", func(t *testing.T) { testBindStorm(f, t) })
		Subtest(t, "qps", func(t *testing.T) { testSharedQPS(f, t) })
		Subtest(t, "phone", func(t *testing.T) { testSharedPhone(f, t) })
	})
}

// bindAll binds one ESME of the given account to each node.
func bindAll(f *Three, account string) (clients []*Client) {
	f.T.Helper()
	for _, s := range f.Nodes {
		clients = append(clients, s.Bind(account, smpp.Transceiver))
	}
	return clients
}

// submitAtOnce submits on all clients before it reads any response.
func submitAtOnce(clients []*Client, to string) (ids []string, others []smpp.Status) {
	seqs := make([]uint32, len(clients))
	for i, c := range clients {
		seqs[i] = c.Send(&smpp.SubmitSM{SourceAddr: "1069", DestinationAddr: to, ShortMessage: "private",
			RegisteredDelivery: smpp.RegisteredDeliveryAlways})
	}
	for i, c := range clients {
		for answered := false; !answered; {
			h, p := c.Take()
			resp, ok := p.(*smpp.SubmitSMResp)
			if answered = ok && h.Sequence == seqs[i]; !answered {
				continue
			}
			if h.Status == smpp.StatusOK {
				ids = append(ids, resp.MessageID)
			} else {
				others = append(others, h.Status)
			}
		}
	}
	return ids, others
}

// testShared submits to three nodes concurrently. Together, the nodes must accept exactly as
// many messages as the account's limit allows, and throttle the rest.
func testShared(f *Three, t *testing.T, account string, want int) {
	clients := bindAll(f, account)
	accepted := 0
	for i := range 4 {
		if i == 1 || i == 3 {
			f.HandOver()
		}
		ids, others := submitAtOnce(clients, Phone)
		accepted += len(ids)
		if accepted > want || len(others) > 0 && accepted < want {
			t.Errorf("round %d: total accepted = %d, refusals = %v; want %d accepted", i, accepted, others, want)
		}
		for _, st := range others {
			if st != smpp.StatusThrottled {
				t.Errorf("refusal with the unexpected status %v", st)
			}
		}
	}
	f.HangUp()
}

// testSharedWindow uses the account "narrow", which may have three unfinished messages.
// Submitting to different nodes must not get around this limit.
func testSharedWindow(f *Three, t *testing.T) {
	clients := bindAll(f, "narrow")
	f.Nodes[0].PostToAllMembers("/v1/pause")
	var ids []string
	for i := range 3 {
		if i > 0 {
			f.HandOver()
		}
		got, others := submitAtOnce(clients, Phone)
		ids = append(ids, got...)
		if len(ids) != 3 {
			t.Fatalf("round %d: total accepted = %d, refusals = %v; want 3 accepted", i, len(ids), others)
		}
		for _, st := range others {
			if st != smpp.StatusMsgQFul {
				t.Errorf("refusal with the unexpected status %v", st)
			}
		}
	}
	f.Nodes[1].PostToAllMembers("/v1/resume")
	for _, s := range f.Nodes {
		for _, id := range ids {
			n, err := store.ParseNumber(id)
			if err != nil {
				t.Fatal(err)
			}
			s.Eventually("final: "+id, func() bool { _, st, err := s.Store.Lookup(n); return err == nil && st.State == store.StateFinal })
		}
	}
	if got, others := submitAtOnce(clients, Phone); len(got) != 3 {
		t.Errorf("with an empty window: accepted = %d, refusals = %v; want 3 accepted", len(got), others)
	}
	f.HangUp()
}

// In testBindStorm, twelve ESMEs repeatedly bind to three nodes and disconnect, while the
// leader changes. Their shared account allows only five binds at a time. Afterwards, no bind
// may remain in the store.
func testBindStorm(f *Three, t *testing.T) {
	var storm bindStorm
	var esmes sync.WaitGroup
	for i := range 12 {
		addr := f.Nodes[i%3].SMPPAddr.String()
		esmes.Go(func() {
			for k := range 6 {
				storm.bindBriefly(addr, (i+k)%2 == 0)
			}
		})
	}
	f.HandOver()
	f.HandOver()
	esmes.Wait()
	t.Logf("binds: %d in total, at most %d concurrent, %d refused, %d closed by a node", storm.binds.Load(), storm.most.Load(), storm.refused.Load(), storm.cut.Load())
	if most := 5 + storm.cut.Load(); storm.most.Load() > most {
		t.Errorf("concurrent binds = %d, want at most %d", storm.most.Load(), most)
	}
	if storm.binds.Load() < 12 || storm.refused.Load() == 0 {
		t.Errorf("successful binds = %d, refused binds = %d; want at least 12 and at least 1", storm.binds.Load(), storm.refused.Load())
	}
	for _, s := range f.Nodes {
		s.Eventually("all bind slots are free", func() bool { return len(s.Store.AllBinds()) == 0 })
	}
	testBindLimit(f, t)
}

// A bindStorm counts the binds of many short-lived ESMEs.
type bindStorm struct {
	bound, most, binds, refused, cut atomic.Int64
}

// bindBriefly binds, answers enquire_link for a short time, and disconnects. The ESME counts as
// bound from its bind_resp until it starts to disconnect.
func (b *bindStorm) bindBriefly(addr string, unbind bool) {
	conn, err := Dial("tcp", addr)
	if err != nil {
		return
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(20 * time.Second))
	bind := &smpp.Bind{Type: smpp.Transceiver, SystemID: "test", Password: Password, InterfaceVersion: 0x34}
	if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, 1, bind)); err != nil {
		return
	}
	r := smpp.NewReader(conn, smpp.MaxPDU)
	if h, _, err := r.Next(); err != nil || h.Status != smpp.StatusOK {
		b.refused.Add(1)
		return
	}
	b.binds.Add(1)
	now := b.bound.Add(1)
	for most := b.most.Load(); now > most && !b.most.CompareAndSwap(most, now); most = b.most.Load() {
	}
	_ = conn.SetReadDeadline(time.Now().Add(50 * time.Millisecond))
	for {
		h, _, err := r.Next()
		if e, ok := err.(net.Error); err != nil && !(ok && e.Timeout()) {
			b.cut.Add(1)
		}
		if err != nil {
			break
		}
		if h.ID == smpp.EnquireLinkID {
			_, _ = conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.EnquireLinkResp{}))
		}
	}
	b.bound.Add(-1)
	if unbind {
		_, _ = conn.Write(smpp.Append(nil, smpp.StatusOK, 2, &smpp.Unbind{}))
	}
}

// testSharedQPS checks that API calls stay within the route's qps while the leader changes.
// Calls that have passed the rate limiter can still be delayed, and then reach the API in a
// burst. The check allows for a delay of one second.
func testSharedQPS(f *Three, t *testing.T) {
	const messages = 60
	before := len(f.Sim.Ledger())
	clients := bindAll(f, "calm")
	for i := range messages / 3 {
		if ids, others := submitAtOnce(clients, fmt.Sprintf("1391234%04d", i)); len(ids) != 3 {
			t.Fatalf("submits were refused with the statuses %v", others)
		}
	}
	for sent := 15; sent < messages; sent += 15 {
		f.Nodes[0].Eventually("more messages are sent", func() bool { return len(f.Sim.Ledger()) >= before+sent })
		f.HandOver()
	}
	f.Nodes[0].Eventually("all messages are sent", func() bool { return len(f.Sim.Ledger()) >= before+messages })
	calls, underWay := f.Sim.Ledger()[before:], time.Second
	Want(t, "calls", len(calls), messages)
	for i := range calls {
		for j := i; j < len(calls); j++ {
			took := calls[j].Time.Sub(calls[i].Time)
			if most := calmQPS/10 + calmQPS*(took+underWay).Seconds(); float64(j-i+1) > most {
				t.Fatalf("%d calls in %v exceed the rate limit", j-i+1, took)
			}
		}
	}
	if took, least := calls[messages-1].Time.Sub(calls[0].Time), time.Second*(messages-calmQPS/10-1)/calmQPS-underWay; took < least {
		t.Errorf("%d calls took %v, want at least %v", messages, took, least)
	}
	f.HangUp()
}

// testSharedPhone checks that a phone number gets at most one verification code per minute.
// This must hold for submits to different nodes and after leader changes. The provider has the
// same limit, and must never need to reject an API call.
func testSharedPhone(f *Three, t *testing.T) {
	awaitNextMinute()
	const to = "13912349999"
	clients := bindAll(f, "otp")
	text := "您的验证码是471153，5分钟内有效，请勿泄露。"
	first := clients[0].MustSubmit(to, text)
	f.Nodes[0].Eventually("the first code is sent", func() bool { return f.Nodes[0].SMSCount(to) == 1 })
	f.HandOver()
	short := func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000000002000R" } // 2 s
	second, third := clients[1].MustSubmit(to, text, short), clients[2].MustSubmit(to, text, short)
	f.HandOver()
	final := func(id string) func() bool {
		n, err := store.ParseNumber(id)
		if err != nil {
			t.Fatal(err)
		}
		return func() bool {
			_, st, err := f.Nodes[0].Store.Lookup(n)
			return err == nil && st.State == store.StateFinal
		}
	}
	for _, id := range []string{first, second, third} {
		f.Nodes[0].Eventually("final: "+id, final(id))
	}
	Want(t, "SMS sent", f.Nodes[0].SMSCount(to), 1)
	for api, codes := range f.Sim.Counters().Calls {
		for code, n := range codes {
			if strings.Contains(code, "LIMIT") || strings.Contains(code, "Throttling") {
				t.Errorf("the API %s returned the unexpected error %s (%d times)", api, code, n)
			}
		}
	}
	f.HangUp()
}

// awaitNextMinute gives a test of a limit per minute a whole calendar minute.
func awaitNextMinute() { time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute))) }
