package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/cmd/smppbridged/internal/process/service"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// BenchmarkLargePolicy applies a policy with two templates per account, and then changes one
// account. Each measurement lasts until the new policy is in force.
func BenchmarkLargePolicy(b *testing.B) {
	for _, accounts := range []int{2500, 10_000} {
		b.Run(fmt.Sprint(accounts), func(b *testing.B) {
			for b.Loop() {
				n := startLargeNode(b)
				before, doc := liveMemory(), n.largePolicy(accounts)
				reportTimes(b, "first", func() { n.applyDocument(doc) })
				reportTimes(b, "change", func() { n.applyDocument(append(doc, "    rate: 5\n"...)) })
				b.ReportMetric((liveMemory()-before)/(1<<20), "MiB")
			}
		})
	}
}

// BenchmarkAddAccount adds an account that may use all templates to the policy of a vendor's node.
func BenchmarkAddAccount(b *testing.B) {
	for _, accounts := range []int{20, 200, 2000} {
		b.Run(fmt.Sprint(accounts), func(b *testing.B) {
			n := startLargeNode(b)
			n.applyDocument(n.vendorPolicy(accounts))
			added := 0
			took := processorTime(b, func() {
				for b.Loop() {
					added++
					request := adminapi.NewAccount{Account: fmt.Sprint("new", added), Settings: adminapi.Settings{"sign_name": "物业0"}}
					if w := n.post("/v1/accounts", request); w.Code != http.StatusOK {
						b.Fatalf("status = %d, response = %.300s; want 200", w.Code, w.Body)
					}
				}
			})
			b.ReportMetric(took.Seconds()/float64(added), "cpu-s/op")
		})
	}
}

// BenchmarkLargeBinds binds transceivers, leaves them idle, and closes them all at once. The
// connections are in memory, so they need no file descriptors.
//
// All accounts stay below their bind limits. At the limit, the node would probe the existing
// sessions with enquire_link, and these clients never answer.
func BenchmarkLargeBinds(b *testing.B) {
	for _, size := range []struct{ binds, accounts int }{{12_500, 2500}, {50_000, 10_000}, {50_000, 10}, {2250, 1}, {9000, 1}} {
		b.Run(fmt.Sprintf("%d_of_%d_accounts", size.binds, size.accounts), func(b *testing.B) {
			for b.Loop() {
				n := startLargeNode(b)
				n.applyDocument(n.largePolicy(size.accounts))
				before, conns := liveMemory(), make([]net.Conn, size.binds)
				reportTimes(b, "bind", func() { n.bindAll(conns, size.accounts) })
				time.Sleep(time.Second) // Give the idle sessions time to free their buffers.
				b.ReportMetric((liveMemory()-before)/1024/float64(size.binds), "KiB/bind")
				reportCollection(b)
				const idle = 3 * time.Second
				b.ReportMetric(100*processorTime(b, func() { time.Sleep(idle) }).Seconds()/idle.Seconds(), "%cpu-idle")
				reportTimes(b, "scrape", func() { loadConsolePage(b, n.AdminHandler(), "/metrics") })
				reportTimes(b, "close", func() { n.closeAll(conns) })
			}
		})
	}
}

// BenchmarkLargeOptOuts measures the memory of opt-outs, and their cost for the garbage collector.
func BenchmarkLargeOptOuts(b *testing.B) {
	const optOuts, perRequest = 500_000, 10_000
	for b.Loop() {
		n := startLargeNode(b)
		before := liveMemory()
		for first := 0; first < optOuts; first += perRequest {
			request := adminapi.OptOutRequest{Account: "test"}
			for i := range perRequest {
				request.Add = append(request.Add, fmt.Sprint(13_900_000_000+int64(first+i)))
			}
			if w := n.post("/v1/optouts", request); w.Code != http.StatusOK {
				b.Fatalf("status = %d, response = %.300s; want 200", w.Code, w.Body)
			}
		}
		b.ReportMetric((liveMemory()-before)/(1<<20), "MiB")
		reportCollection(b)
	}
}

// reportCollection reports the collector's processor time for each GiB that the node allocates.
func reportCollection(b *testing.B) {
	took := processorTime(b, runtime.GC)
	heap := []metrics.Sample{{Name: "/gc/heap/goal:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(heap)
	growth := float64(heap[0].Value.Uint64() - heap[1].Value.Uint64())
	b.ReportMetric(growth/(1<<20), "growth-MiB")
	b.ReportMetric(took.Seconds()*(1<<30)/growth, "gc-cpu-s/GiB")
}

// reportTimes reports the elapsed time and the processor time of f.
func reportTimes(b *testing.B, name string, f func()) {
	began := time.Now()
	b.ReportMetric(processorTime(b, f).Seconds(), name+"-cpu-s")
	b.ReportMetric(time.Since(began).Seconds(), name+"-s")
}

// liveMemory returns the bytes in use on the heap and on stacks.
func liveMemory() float64 {
	debug.FreeOSMemory()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc + m.StackInuse)
}

// A largeNode is a node that runs until its benchmark ends.
type largeNode struct {
	*node.Node
	b        *testing.B
	endpoint string // address of the simulator
}

var tuneCollector = sync.OnceFunc(service.TuneCollector)

func startLargeNode(b *testing.B) largeNode {
	tuneCollector()
	const anyPort = "127.0.0.1:0"
	log := slog.New(slog.DiscardHandler)
	sim, err := startSimulator(b.Context(), anyPort, devFlags{}, log)
	benchMust(b, err)
	b.Cleanup(sim.stop)
	opts, err := devOptions(devFlags{smpp: anyPort, http: anyPort, callback: anyPort, cluster: anyPort, data: b.TempDir()}, sim.addr)
	benchMust(b, err)
	opts.Log, opts.SMPP.MaxSessions, opts.Node.Policy.Follow = log, 60_000, false
	n, err := node.Start(context.WithoutCancel(b.Context()), opts)
	benchMust(b, err)
	b.Cleanup(func() { benchMust(b, n.Wait(b.Context())) })
	return largeNode{n, b, sim.addr}
}

// largePolicy returns a policy in which every second account is restricted to two templates.
func (n largeNode) largePolicy(accounts int) []byte {
	hash := regexp.MustCompile(`\$argon2id[^"]+`).Find(n.Store.Policy().Doc)
	doc := fmt.Appendf(nil, "signatures: [阿里云测试]\nsync: {every: 0s}\nroutes: [{name: main, endpoint: %q, plain: true}]\ntemplates:\n", n.endpoint)
	for i := range 2 * accounts {
		doc = fmt.Appendf(doc, "  - {code: SMS_%d, class: notice, text: \"尊敬的${name}，您在商户%d的订单${order}已发货。\"}\n", i, i)
	}
	doc = append(doc, "accounts:\n"...)
	for i := range accounts {
		doc = fmt.Appendf(doc, "  - system_id: shop%d\n    password_hash: %q\n    binds: 10000\n", i, hash)
		if i%2 == 0 {
			doc = fmt.Appendf(doc, "    templates: [SMS_%d, SMS_%d]\n", 2*i, 2*i+1)
		}
	}
	return doc
}

// vendorPolicy returns a policy in which each account has a signature, and its own copies of the same seven wordings.
func (n largeNode) vendorPolicy(accounts int) []byte {
	hash := regexp.MustCompile(`\$argon2id[^"]+`).Find(n.Store.Policy().Doc)
	var signatures, templates, entries []byte
	for i := range accounts {
		signatures = fmt.Appendf(signatures, "  - 物业%d\n", i)
		entries = fmt.Appendf(entries, "  - system_id: shop%d\n    password_hash: %q\n    signatures: [物业%[1]d]\n    templates:\n", i, hash)
		for wording := range 7 {
			code := fmt.Sprintf("SMS_%05d%d", i, wording)
			templates = fmt.Appendf(templates, "  - {code: %s, class: notice, text: \"您的第%d类账单${amount}元已出账。\"}\n", code, wording)
			entries = fmt.Appendf(entries, "      - %s\n", code)
		}
	}
	return fmt.Appendf(nil, "sync: {every: 0s}\nroutes: [{name: main, endpoint: %q, plain: true}]\nsignatures:\n%stemplates:\n%saccounts:\n%s",
		n.endpoint, signatures, templates, entries)
}

func (n largeNode) post(path string, request any) *httptest.ResponseRecorder {
	body, err := json.Marshal(request)
	benchMust(n.b, err)
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, path, bytes.NewReader(body))
	r.Host, r.RemoteAddr = "127.0.0.1", "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	n.AdminHandler().ServeHTTP(w, r)
	return w
}

func (n largeNode) applyDocument(doc []byte) {
	w := n.post("/v1/policy", adminapi.PolicyRequest{Document: string(doc)})
	var change adminapi.PolicyChange
	if err := json.Unmarshal(w.Body.Bytes(), &change); err != nil || change.Nodes["dev"] != adminapi.PolicyInForce {
		n.b.Fatalf("nodes = %v, response = %.300s; want the policy in force", change.Nodes, w.Body)
	}
}

// bindAll fills conns with bound connections. It runs up to 500 binds concurrently.
func (n largeNode) bindAll(conns []net.Conn, accounts int) {
	listener := smpptest.NewListener()
	go n.Server.Serve(n.b.Context(), listener)
	var g errgroup.Group
	g.SetLimit(500)
	for i := range conns {
		g.Go(func() (err error) {
			if conns[i], err = listener.Dial(); err != nil {
				return err
			}
			return bindTransceiver(conns[i], fmt.Sprint("shop", i%accounts))
		})
	}
	benchMust(n.b, g.Wait())
}

func bindTransceiver(conn net.Conn, account string) error {
	if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, 1, &smpp.Bind{Type: smpp.Transceiver, SystemID: account, Password: "secret"})); err != nil {
		return err
	}
	response := make([]byte, 64)
	if _, err := io.ReadAtLeast(conn, response, smpp.HeaderLen); err != nil {
		return err
	}
	if status := smpp.Status(binary.BigEndian.Uint32(response[8:])); status != smpp.StatusOK {
		return fmt.Errorf("bind status = %v, want ESME_ROK", status)
	}
	return nil
}

// closeAll closes the connections and waits until their bind records are removed.
func (n largeNode) closeAll(conns []net.Conn) {
	if got := n.Store.Figures().Binds; got != len(conns) {
		n.b.Fatalf("bind records = %d, want %d", got, len(conns))
	}
	for _, conn := range conns {
		conn.Close()
	}
	for n.Store.Figures().Binds > 0 {
		time.Sleep(10 * time.Millisecond)
	}
}
