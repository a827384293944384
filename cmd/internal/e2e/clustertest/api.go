//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/alexedwards/argon2id"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

// The policy refers to these settings of the simulated SMS API.
const (
	apiPort = "8080"
	apiQPS  = 700 // the route's rate limit, twice the test's normal load
	// templateCapped is a template for one-time codes. It is used to test the API's limit on
	// messages per phone number.
	templateCapped = "SMS_100000005"
)

// An api is the simulated SMS API. It pushes delivery reports to the nodes through a load
// balancer.
type api struct {
	sim      *aliyunsim.Server
	password string // hash of the ESME accounts' password
	balancer *balancer
	gateway  *gateway // see hostile.go
	clear    *gateway // of the second route
	done     chan error
	last     int64 // result of the last call of api.mark
}

// newAPI starts the API at its address in the test network. The API runs until ctx ends.
func newAPI(ctx context.Context, o options) (*api, error) {
	hash, err := argon2id.CreateHash(password, &argon2id.Params{
		Memory: 8 << 10, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32,
	})
	if err != nil {
		return nil, err
	}
	a := &api{password: hash, balancer: newBalancer(), done: make(chan error, 1)}
	// This configuration has no rate limit, so the test can see whether the nodes exceed
	// apiQPS.
	cfg := aliyunsim.DevConfig()
	cfg.Accounts[0].Templates = append(cfg.Accounts[0].Templates, aliyunsim.Template{
		Code: templateCapped, Content: "动态密码${code}，请勿转发。", Type: aliyunsim.TypeCode,
	})
	cfg.Accounts = append(cfg.Accounts, secondAccount(cfg.Accounts[0]))
	for i := range cfg.Accounts {
		cfg.Accounts[i].Templates = append(cfg.Accounts[i].Templates, mixTemplates()...)
	}
	cfg.Outcomes = map[string]aliyunsim.Outcome{failingSuffix: {ErrCode: "MOBILE_NOT_ON_SERVICE"}}
	cfg.LedgerLimit = 0
	cfg.Seed = o.seed
	cfg.ReportURL = "http://callbacks/callback/" + callbackSecret + "/smsreport"
	cfg.Transport = a.balancer
	// The balancer handles only POST requests, and the simulator would check ReportURL with
	// another method.
	cfg.SkipURLCheck = true
	// With a short idle timeout, many API calls need a new connection. The test can then
	// suspend a node while the node is connecting.
	cfg.IdleTimeout = 300 * time.Millisecond
	cfg.Reports = aliyunsim.ReportConfig{
		Delay: 100 * time.Millisecond, Jitter: 200 * time.Millisecond, Window: 20 * time.Millisecond,
		Timeout: 2 * time.Second, Retries: repeated(300*time.Millisecond, 3000),
	}
	if a.sim, err = aliyunsim.New(cfg); err != nil {
		return nil, err
	}
	if a.gateway, err = newGateway(ctx, gatewayPort); err != nil {
		return nil, err
	}
	if a.clear, err = newGateway(ctx, clearPort); err != nil {
		return nil, err
	}
	var list []net.Listener
	for _, port := range []string{apiPort, mixPortA, mixPortB} {
		ln, err := net.Listen("tcp4", endpoint(port))
		if err != nil {
			return nil, err
		}
		list = append(list, ln)
	}
	go func() { a.done <- a.sim.Run(ctx, list[0], list[1:]...) }() // the goroutine ends when ctx ends
	return a, nil
}

// endpoint returns the API's address with the given port.
func endpoint(port string) string { return net.JoinHostPort(apiIP().String(), port) }

func (a *api) wait() { <-a.done }

// pushTo sets the nodes that receive delivery reports.
func (a *api) pushTo(nodes []*node) {
	var hosts []string
	for _, n := range nodes {
		hosts = append(hosts, net.JoinHostPort(n.ip.String(), callbackPort))
	}
	a.balancer.set(hosts)
}

func repeated(d time.Duration, n int) []time.Duration {
	list := make([]time.Duration, n)
	for i := range list {
		list[i] = d
	}
	return list
}

// A balancer distributes delivery reports over the nodes, because Alibaba Cloud pushes to only
// one URL. The balancer uses round-robin, and tries the next node after a failure.
type balancer struct {
	transport *http.Transport

	mu    sync.Mutex
	hosts []string     // guarded by mu
	next  int          // guarded by mu
	rates failureRates // guarded by mu
}

// failureRates holds the probabilities that the balancer responds with status 503.
type failureRates struct {
	before float64 // probability of a 503 before the push is forwarded
	after  float64 // probability of a 503 after a node has accepted the push
}

func newBalancer() *balancer {
	dialer := &net.Dialer{Timeout: 500 * time.Millisecond, LocalAddr: &net.TCPAddr{IP: apiIP()}}
	return &balancer{transport: &http.Transport{
		DialContext: dialer.DialContext, ResponseHeaderTimeout: time.Second, IdleConnTimeout: time.Second,
	}}
}

func (b *balancer) set(hosts []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.hosts = hosts
}

func (b *balancer) setFailureRates(s failureRates) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.rates = s
}

// fails decides whether and how one push fails.
func (b *balancer) fails() (before, after bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	x := rand.Float64()
	return x < b.rates.before, x >= b.rates.before && x < b.rates.before+b.rates.after
}

// order returns the hosts to try for one push, first choice first.
func (b *balancer) order() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	var list []string
	for i := range b.hosts {
		list = append(list, b.hosts[(b.next+i)%len(b.hosts)])
	}
	b.next++
	return list
}

// RoundTrip implements http.RoundTripper.
func (b *balancer) RoundTrip(req *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(req.Body)
	if err != nil {
		return nil, err
	}
	before, after := b.fails()
	if before {
		return unavailable(req), nil
	}
	err = fmt.Errorf("no node")
	for _, host := range b.order() {
		again := req.Clone(req.Context())
		again.URL.Host, again.Body = host, io.NopCloser(bytes.NewReader(body))
		var resp *http.Response
		if resp, err = b.transport.RoundTrip(again); err != nil {
			continue
		}
		if resp.StatusCode < http.StatusInternalServerError {
			if after {
				_ = resp.Body.Close()
				return unavailable(req), nil
			}
			return resp, nil
		}
		_ = resp.Body.Close()
		err = fmt.Errorf("status %d", resp.StatusCode)
	}
	return nil, err
}

// unavailable returns the balancer's own 503 response.
func unavailable(req *http.Request) *http.Response {
	return &http.Response{Request: req, StatusCode: http.StatusServiceUnavailable, Body: http.NoBody, Header: http.Header{}}
}

// mark returns the current end of the ledger. The ledger is the simulator's list of sent
// messages.
func (a *api) mark() int64 {
	_, a.last = a.sim.LedgerSince(a.last, 1<<30)
	return a.last
}

// entries returns the ledger entries, starting at the given position.
func (a *api) entries(since int64) []aliyunsim.Entry {
	list, _ := a.sim.LedgerSince(since, 1<<30)
	return list
}

// unreported counts the delivery reports that have not been pushed yet.
func (a *api) unreported() int { return a.sim.Counters().Reports.Pending }

// limitControls counts the calls that the API rejected because one phone number got too many
// messages.
func (a *api) limitControls() int {
	n := int64(0)
	for _, codes := range a.sim.Counters().Calls {
		n += codes["isv.BUSINESS_LIMIT_CONTROL"]
	}
	return int(n)
}
