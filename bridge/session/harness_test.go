package session

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alexedwards/argon2id"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
	"smppbridge/store"
)

// rigPassword is the password of all accounts of rigPolicy.
const rigPassword = "secret"

func wrongPassword(i int) string { return fmt.Sprintf("no%d", i) }

// rigPolicy is the test policy. It has one account for each kind of bind restriction.
const rigPolicy = `
signatures: [测试]
templates:
  - {code: SMS_2, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 500}}}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
  - {system_id: two, password_hash: "HASH", sign_name: 测试, binds: 2}
  - {system_id: window, password_hash: "HASH", sign_name: 测试, binds: 2, session: {window: 3}}
  - {system_id: near, password_hash: "HASH", sign_name: 测试, bind: {from: [192.0.2.0/24, "2001:db8:1::/48"]}}
  - {system_id: listed, password_hash: "HASH", sign_name: 测试, bind: {from: [0.0.0.0/0, 192.0.2.7]}}
  - {system_id: receiver, password_hash: "HASH", sign_name: 测试, bind: {types: [receiver]}}
  - {system_id: tls, password_hash: "HASH", sign_name: 测试, bind: {tls: required}}
  - {system_id: cert, password_hash: "HASH", sign_name: 测试, bind: {tls: certificate}}
  - {system_id: named, password_hash: "HASH", sign_name: 测试, bind: {tls: certificate, certificates: [core.bank.example, Bank Core]}}
  - {system_id: quirks, password_hash: "HASH", sign_name: 测试, error_body: none,
     session: {enquire_link: 2s, response_timeout: 3s, deliver_window: 1}}
`

// A rig is a test fixture with a Registry, an in-memory SMPP server and a real store. It runs
// in fake time. A stub backend answers the submits, and no receipts are sent.
type rig struct {
	*Registry
	t        *testing.T
	cluster  *statetest.Cluster
	gatherer *prometheus.Registry
	backend  *backend
	listener *listener
	logs     *logs
	ends     error // expected result of Run
	gates    []func()
}

// inRig runs f with a new rig, in fake time.
func inRig(t *testing.T, f func(*testing.T, *rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		ctx, cancel := context.WithCancel(t.Context())
		var running, serving sync.WaitGroup
		running.Go(func() { _ = r.policy.Follow(ctx) })
		running.Go(func() {
			if err := r.Run(ctx); !errors.Is(err, r.ends) {
				t.Errorf("Run: %v, want %v", err, r.ends)
			}
		})
		if err := r.node.Announce(ctx); err != nil {
			t.Fatal(err)
		}
		srv := smpp.NewServer(smpp.Config{SystemID: "rig", Log: r.node.Log}, r.backend)
		accepting, stop := context.WithCancel(t.Context())
		serving.Go(func() {
			if err := srv.Serve(accepting, r.listener); err != nil {
				t.Errorf("Serve: %v", err)
			}
		})
		defer func() {
			r.cluster.Decide(nil)
			for _, open := range r.gates {
				open()
			}
			stop()
			serving.Wait()
			cancel()
			running.Wait()
			r.logs.check(t)
		}()
		f(t, r)
	})
}

func newRig(t *testing.T) *rig {
	t.Helper()
	node := statetest.NewNode(t)
	r := &rig{
		t: t, cluster: node.Cluster.(*statetest.Cluster), gatherer: prometheus.NewPedanticRegistry(), logs: new(logs),
		listener: &listener{conns: make(chan net.Conn), closed: make(chan struct{})}, ends: context.Canceled,
	}
	node.Log = slog.New(slog.NewTextHandler(r.logs, &slog.HandlerOptions{Level: slog.LevelDebug}))
	current := policy.NewCurrent(node, policy.Hooks{
		Missing: func(*configs.Policy) map[string]*policy.Missing { return nil },
		After:   func(p *policy.Policy) { r.UsePolicy(p) },
	}, r.gatherer)
	r.Registry = NewRegistry(node, current, smpp.Options{}, r.gatherer)
	r.DeliverTo(noReceipts{})
	r.backend = &backend{Registry: r.Registry}
	r.putPolicy(rigPolicy)
	if _, err := current.LoadPauses(); err != nil {
		t.Fatal(err)
	}
	if err := current.Reload(); err != nil {
		t.Fatal(err)
	}
	return r
}

// putPolicy commits doc as the new policy.
func (r *rig) putPolicy(doc string) {
	r.t.Helper()
	hash, err := argon2id.CreateHash(rigPassword,
		&argon2id.Params{Memory: 8, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32})
	if err != nil {
		r.t.Fatal(err)
	}
	put := &store.PutPolicy{Base: r.node.Store.Policy().Version, Doc: []byte(strings.ReplaceAll(doc, "HASH", hash))}
	if res, err := r.cluster.Apply(put); err != nil || !res.(*store.PolicyResult).OK {
		r.t.Fatalf("put policy: %v %v", res, err)
	}
	// Each call makes a new hash, so a bind that overlaps the loading would be refused.
	synctest.Wait()
}

// refusals returns the number of binds that were refused for the given reason. It returns 0 for
// an empty reason.
func (r *rig) refusals(reason string) int {
	if reason == "" {
		return 0
	}
	return int(testutil.ToFloat64(r.metrics.refused.WithLabelValues(reason)))
}

// gate returns a channel and a function that closes the channel. The test's cleanup calls that
// function too, so that a failed test does not hang.
func (r *rig) gate() (passed <-chan struct{}, open func()) {
	c := make(chan struct{})
	open = sync.OnceFunc(func() { close(c) })
	r.gates = append(r.gates, open)
	return c, open
}

// noReceipts implements Receivers for sessions that get no receipts.
type noReceipts struct{}

func (noReceipts) Join(*Session)                           {}
func (noReceipts) Leave(*Session)                          {}
func (noReceipts) Settled(context.Context, *Session) error { return nil }

// A backend passes binds to the Registry. It accepts every submit_sm that has a text.
type backend struct {
	*Registry

	mu      sync.Mutex
	holding bool     // true while responses are delayed, guarded by mu
	held    []func() // delayed responses, guarded by mu
}

// SubmitSM implements smpp.Backend.
func (b *backend) SubmitSM(s *smpp.Session, r smpp.Request, m *smpp.SubmitSM) {
	status := smpp.StatusOK
	if len(m.ShortMessage) == 0 {
		status = smpp.StatusInvMsgLen
	}
	answer := func() { s.Respond(r, status, "id", 0) }
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.holding {
		b.held = append(b.held, answer)
		return
	}
	answer()
}

// Handle implements smpp.Backend.
func (b *backend) Handle(s *smpp.Session, r smpp.Request, _ smpp.PDU) {
	s.Respond(r, smpp.StatusSysErr, "", 0)
}

// hold delays the responses to submits until b.release is called.
func (b *backend) hold() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.holding = true
}

func (b *backend) release() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.holding = false
	for _, answer := range b.held {
		answer()
	}
	b.held = nil
}

// A listener accepts in-memory connections with fake IP addresses.
type listener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *listener) Close() error { l.once.Do(func() { close(l.closed) }); return nil }

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return &net.TCPAddr{} }

// An addrConn is a connection with a fake remote address.
type addrConn struct {
	net.Conn
	remote net.Addr
}

// RemoteAddr implements net.Conn.
func (c *addrConn) RemoteAddr() net.Addr { return c.remote }

// A tlsConn is an addrConn with a fake TLS state.
type tlsConn struct {
	addrConn
	state tls.ConnectionState
}

// ConnectionState returns the state that the test has chosen.
func (c *tlsConn) ConnectionState() tls.ConnectionState { return c.state }

// An esme is the client side of a connection to the rig.
type esme struct {
	*smpptest.ESME
	t *testing.T
}

// The helper "from" connects an ESME from the given IP address.
func (r *rig) from(addr string) *esme { return r.fromTLS(addr, nil) }

// fromTLS connects an ESME with the given fake TLS state. A nil state gives a plain connection.
func (r *rig) fromTLS(addr string, state *tls.ConnectionState) *esme {
	r.t.Helper()
	ours, theirs := net.Pipe()
	c := addrConn{theirs, net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(addr), 40000))}
	if state != nil {
		r.listener.conns <- &tlsConn{c, *state}
	} else {
		r.listener.conns <- &c
	}
	e := &esme{smpptest.New(r.t, ours), r.t}
	e.Timeout = time.Minute
	return e
}

// bindFrom binds once from an address, closes the connection and returns the status of the bind.
func (r *rig) bindFrom(addr, account, password string) smpp.Status {
	r.t.Helper()
	e := r.from(addr)
	defer e.Close()
	return e.Bind(smpp.Receiver, account, password)
}

// bind connects and binds an ESME.
func (r *rig) bind(addr, account string, typ smpp.BindType) *esme {
	r.t.Helper()
	e := r.from(addr)
	e.MustBind(typ, account, rigPassword)
	return e
}

// submit sends a submit_sm without waiting for its answer.
func (e *esme) submit(text string) {
	e.t.Helper()
	e.Send(&smpp.SubmitSM{DestinationAddr: "13800138000", ShortMessage: text})
}

// The helper "accepted" submits a text and expects ESME_ROK.
func (e *esme) accepted(text string) {
	e.t.Helper()
	e.submit(text)
	e.expectAccepted()
}

// expectAccepted reads a submit_sm_resp and expects ESME_ROK.
func (e *esme) expectAccepted() {
	e.t.Helper()
	if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusOK {
		e.t.Fatalf("submit_sm status = %v, want ESME_ROK", h.Status)
	}
}

// The helper "answering" starts a goroutine that responds to enquire_link until the connection
// ends. Call the returned function to get the number of enquire_link requests so far.
func (e *esme) answering() (asked func() int) {
	var mu sync.Mutex
	n := 0
	conn := e.Conn()
	go func() {
		for frames := smpp.NewReader(conn, smpp.MaxPDU); ; {
			h, _, err := frames.Next()
			if err != nil {
				return
			}
			if h.ID != smpp.EnquireLinkID {
				continue
			}
			mu.Lock()
			n++
			mu.Unlock()
			if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.EnquireLinkResp{})); err != nil {
				return
			}
		}
	}()
	return func() int { mu.Lock(); defer mu.Unlock(); return n }
}

// pass advances fake time by d and waits until all goroutines are blocked.
func pass(d time.Duration) {
	time.Sleep(d) // takes no real time in a synctest bubble
	synctest.Wait()
}

// The type "logs" collects a rig's log output.
type logs struct {
	mu  sync.Mutex
	buf bytes.Buffer // guarded by mu
}

// Write implements io.Writer.
func (l *logs) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.Write(b)
}

func (l *logs) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.String()
}

// check fails the test if the log contains a password, an SMS text or a phone number. The
// failure message does not repeat the private data.
func (l *logs) check(t *testing.T) {
	t.Helper()
	for i, line := range strings.Split(l.String(), "\n") {
		for _, private := range []string{rigPassword, "4711", "hello", "13800138000"} {
			if strings.Contains(line, private) {
				t.Errorf("line %d of the log contains %d bytes of private data", i+1, len(private))
			}
		}
	}
}
