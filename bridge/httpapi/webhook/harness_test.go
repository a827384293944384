package webhook

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

const rigPolicy = `
signatures: [测试]
templates: [{code: SMS_2, class: notice, text: "${content}", vars: {content: {kind: free, max: 500}}}]
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts:
  - {system_id: web, password_hash: %[1]q, sign_name: 测试, bind: {types: [http]}, webhook: %[2]q}
  - {system_id: other, password_hash: %[1]q, sign_name: 测试, bind: {types: [http]}, webhook: "http://127.0.0.1/other", session: {deliver_window: 2}}
`

const (
	rigHash = "$argon2id$v=19$m=8192,t=1,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
	webURL  = "http://127.0.0.1/web"
	// silent is a pseudo HTTP status. It tells the test server not to respond.
	silent = 0
)

// A post is a webhook request that the test's HTTP server has received.
type post struct {
	path, body string
	header     http.Header
	at         time.Duration // arrival time, relative to the start of the test
}

// verifies reports whether the Standard Webhooks library accepts the request's signature.
func (p post) verifies(key accountkey.Key) bool {
	w, err := standard.NewWebhook(key.Text())
	return err == nil && w.Verify([]byte(p.body), p.header) == nil
}

// A rig is a test fixture that runs a Poster in fake time. The store is real, and the HTTP
// server uses in-memory connections.
type rig struct {
	*Poster
	t        *testing.T
	key      accountkey.Key // signing key of the account "web"
	stop     func()         // ends the leadership
	registry *prometheus.Registry
	phones   int64 // used by queue
	mu       sync.Mutex
	posts    []post // guarded by mu
	// work runs before each response, if it is set. Set it before the first event is queued.
	work func(http.Header)
}

type pipeListener chan net.Conn

func (l pipeListener) Close() error   { close(l); return nil }
func (l pipeListener) Addr() net.Addr { return &net.TCPAddr{} }
func (l pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

// inRig runs a test with a new rig. The function "status" chooses the HTTP status of each
// response.
func inRig(t *testing.T, status func(post) int, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		node := statetest.NewNode(t)
		current := policy.NewCurrent(node, policy.Hooks{
			Missing: func(*configs.Policy) map[string]*policy.Missing { return nil }, After: func(*policy.Policy) {},
		}, nil)
		r := &rig{t: t, registry: prometheus.NewRegistry()}
		r.Poster = NewPoster(node, current, new(refusal.Tally), nil, r.registry)
		r.setURL(webURL)
		r.key = r.newKey("web")
		listener, server := make(pipeListener), &http.Server{Handler: r.receiver(status)}
		r.client.Transport.(*http.Transport).DialContext = func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			listener <- far
			return near, nil
		}
		go server.Serve(listener)
		defer server.Close()
		ctx, stop := context.WithCancel(t.Context())
		r.stop = stop
		go r.Lead(ctx)
		defer func() { stop(); synctest.Wait() }()
		test(r)
	})
}

func (r *rig) receiver(status func(post) int) http.HandlerFunc {
	start := time.Now()
	return func(w http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body)
		p := post{req.URL.Path, string(body), req.Header, time.Since(start)}
		r.mu.Lock()
		r.posts = append(r.posts, p)
		code := status(p)
		r.mu.Unlock()
		if code == silent {
			<-req.Context().Done()
			return
		}
		if r.work != nil {
			r.work(w.Header())
		}
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(code)
	}
}

// The method "after" advances fake time by d. It returns the recorded requests and clears the
// list.
func (r *rig) after(d time.Duration) (posts []post) {
	time.Sleep(d)
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	posts, r.posts = r.posts, nil
	return posts
}

func (r *rig) want(what string, got, want any) {
	r.t.Helper()
	if got != want {
		r.t.Fatalf("%s = %v, want %v", what, got, want)
	}
}

func (r *rig) apply(cmd store.Command) store.Result {
	res, err := r.node.Commit(r.t.Context(), cmd)
	r.want("commit error", err, nil)
	return res
}

func (r *rig) setURL(url string) {
	r.apply(&store.PutPolicy{Base: r.node.Store.Policy().Version, Doc: fmt.Appendf(nil, rigPolicy, rigHash, url)})
	r.want("policy error", r.policy.Reload(), nil)
}

func (r *rig) newKey(account string) accountkey.Key {
	key, err := accountkey.New(r.t.Context(), r.node, account)
	r.want("key error", err, nil)
	return key
}

// queue stores n incoming SMS for delivery to the account's webhook, each from another phone.
func (r *rig) queue(account, text string, n int) {
	cmd := &store.Incoming{}
	for range n {
		phone := store.Address{Addr: fmt.Sprint(13800138000 + r.phones)}
		r.phones++
		cmd.Items = append(cmd.Items, store.IncomingItem{Account: account, Source: phone, Dest: store.Address{Addr: "1234"}, Text: text})
	}
	r.apply(cmd)
}

func (r *rig) waiting(account string) int { return store.OutboxSize(r.node.Store, account) }
