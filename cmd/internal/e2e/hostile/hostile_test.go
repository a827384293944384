// Package hostile tests a built daemon with malformed PDUs, floods and slow clients.
package hostile

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"flag"
	"math/big"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/alexedwards/argon2id"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
)

const password = daemontest.Password

// hostilePolicy has one account for a well-behaved ("healthy") ESME, and one for each kind of
// attack.
const hostilePolicy = `
signatures: [阿里云测试]
classes:
  notice: {validity: 1h, resend_after: 1s}
templates:
  - {code: SMS_100000003, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 1000}}}
routes:
  - {name: sim, kind: dysmsapi, endpoint: "ENDPOINT", plain: true, qps: 100000, workers: 32, timeout: 5s}
accounts:
  - {system_id: healthy, password_hash: "HASH", sign_name: 阿里云测试}
  - {system_id: mark, password_hash: "HASH", sign_name: 阿里云测试, binds: 300}
  - {system_id: mallory, password_hash: "HASH", sign_name: 阿里云测试, binds: 100, window: 1000}
  - {system_id: mute, password_hash: "HASH", sign_name: 阿里云测试, binds: 100, window: 1000, session: {enquire_link: 5s, response_timeout: 1s}}
  - {system_id: mob, password_hash: "HASH", sign_name: 阿里云测试, binds: 2500, session: {enquire_link: 10m}}
  - {system_id: single, password_hash: "HASH", sign_name: 阿里云测试, binds: 1}
  - {system_id: slow, password_hash: "HASH", sign_name: 阿里云测试, binds: 100, rate: 20, burst: 20}
  - {system_id: victim, password_hash: "HASH", sign_name: 阿里云测试, binds: 100}
  - {system_id: deaf, password_hash: "HASH", sign_name: 阿里云测试, binds: 100, session: {enquire_link: 500ms, response_timeout: 500ms}}
  - {system_id: lazy, password_hash: "HASH", sign_name: 阿里云测试, binds: 100, session: {enquire_link: 500ms, response_timeout: 5s}}
  - {system_id: parts, password_hash: "HASH", sign_name: 阿里云测试, binds: 100, window: 6000}
`

// hostileConfig configures a node with a TLS listener and short timeouts.
const hostileConfig = `
node_id: n1
data_dir: DIR/data
smpp:
  listen: SMPP
  tls: {listen: TLS, cert_file: DIR/cert.pem, key_file: DIR/key.pem}
  proxy: {from: [127.9.0.0/16]}
  max_sessions: 6000
  max_unbound: 2500
  max_buffered: 64
  bind_timeout: 7s
  response_timeout: 2s
  write_timeout: 2s
http: {listen: HTTP}
callback: {listen: CALLBACK, secret: a-secret-of-callbacks}
cluster: {listen: CLUSTER}
credentials: {default: {source: file, file: DIR/key}}
log: {level: LEVEL, format: text}
`

// A hostileGroup is a list of similar attacks, and the memory growth allowed during these
// attacks.
type hostileGroup struct {
	name  string
	cases []hostileCase
	peak  float64 // allowed growth of heap and stacks, in MiB
}

// A hostileCase runs one attack and checks the node's reaction.
type hostileCase struct {
	name string
	run  func(t *testing.T, h *attackTarget)
}

// The helper "together" runs cases concurrently. This saves time for cases that mostly wait for
// one of the node's timeouts.
func together(name string, cases ...hostileCase) hostileCase {
	return hostileCase{name, func(t *testing.T, h *attackTarget) {
		var running sync.WaitGroup
		for _, c := range cases {
			running.Go(func() { t.Run(c.name, func(t *testing.T) { c.run(t, h) }) })
		}
		running.Wait()
	}}
}

// long marks a case that takes many seconds. The flag -short skips it.
func long(run func(*testing.T, *attackTarget)) func(*testing.T, *attackTarget) {
	return func(t *testing.T, h *attackTarget) {
		if testing.Short() {
			t.Skip("runs with LONG=1")
		}
		run(t, h)
	}
}

// These are the limits for the healthy session's latency and for the node's resources.
const (
	maxP99Latency = 100 * time.Millisecond // 99th percentile of submit latency (checked only with -judge)
	maxLatency    = 10 * time.Second       // latency of any submit (raised on a busy machine)
	minSamples    = 150                    // submits by the healthy session per group of cases
	// The node starts some goroutines at their first use, such as an account's delivery.
	lateGoroutines = 30
	maxHeapGrowth  = 48.0 // maximum memory growth over the whole test, in MiB
)

// The -judge flag enables the strict limits for latency and memory. The node meets these limits
// only on an otherwise idle machine.
var judge = flag.Bool("judge", false, "TestHostile: enforce a 99th percentile of 100 ms and the strict memory limits; needs an idle machine")

// TestHostile attacks the daemon over real TCP and TLS connections. Meanwhile, a healthy ESME
// submits 100 messages a second and must get all responses and receipts. The node's memory must
// stay bounded, and the log must contain no private data.
func TestHostile(t *testing.T) {
	if !*judge {
		t.Parallel()
	}
	h := startHostile(t)
	h.healthy, h.stall = startHealthyESME(t, h.addr), daemontest.WatchStalls(t)
	quiet := h.baselineLatency(t)
	base := h.settle(t)
	before := h.busyGoroutines(t)
	t.Logf("before the attacks: p99 latency %v; node: %s", quiet.Round(time.Millisecond), base)
	cases := 0
	for _, g := range hostileGroups() {
		if g.name == "floods" { // Debug logging of each PDU would make the remaining groups too slow.
			h.setLevel(t, "info")
		}
		cases += len(g.cases)
		t.Run(g.name, func(t *testing.T) { h.runGroup(t, &g, base) })
	}
	h.healthy.stop(t)
	end := h.settle(t)
	slices.Sort(h.attacked)
	p99 := h.attacked[len(h.attacked)*99/100]
	t.Logf("end: %d cases, %d healthy submits, p99 %v (%v without attacks); node: %s", cases, len(h.attacked),
		p99.Round(time.Millisecond), quiet.Round(time.Millisecond), end)
	if cases < 60 {
		t.Errorf("test cases = %d, want at least 60", cases)
	}
	if *judge && p99 > maxP99Latency {
		t.Errorf("healthy session: overall p99 latency = %v, want at most %v", p99, maxP99Latency)
	}
	if grown, most := end.memory()-base.memory(), memoryLimit(maxHeapGrowth); grown > most {
		t.Errorf("memory growth at the end = %.0f MiB, want at most %.0f", grown, most)
	}
	h.eventually(t, "no goroutine has leaked", func() bool { return h.busyGoroutines(t) <= before+lateGoroutines })
	h.stop(t)
	h.checkLog(t)
}

func hostileGroups() []hostileGroup {
	return []hostileGroup{
		{"framing", framingCases(), 64},
		{"states", stateCases(), 80},
		{"parameters", parameterCases(), 64},
		{"texts", textCases(), 64},
		{"operations", operationCases(), 64},
		{"transport", transportCases(), 96},
		{"receivers", receiverCases(), 64},
		{"floods", floodCases(), 160},
		{"slow", slowCases(), 160},
		{"crowds", crowdCases(), 160},
		{"buffer limit", bufferLimitCases(), 512},
	}
}

// memoryLimit doubles a memory limit, unless -judge is set. On a busy machine, queues are longer
// and garbage is collected later.
func memoryLimit(mib float64) float64 {
	if *judge {
		return mib
	}
	return 2 * mib
}

// runGroup runs a group's cases. It then checks the healthy session's latency and the node's
// memory.
func (h *attackTarget) runGroup(t *testing.T, g *hostileGroup, base usage) {
	from := h.healthy.count()
	h.stall()
	high := h.playGroup(t, g, from)
	late := h.stall()
	p99, slowest := h.healthy.p99(from), h.healthy.slowest(from)
	h.attacked = append(h.attacked, h.healthy.latencies(from)...)
	t.Logf("%d cases; healthy session: %d submits, p99 %v, slowest %v; longest delay of the test machine %v; node: %s", len(g.cases),
		h.healthy.count()-from, p99.Round(time.Millisecond), slowest.Round(time.Millisecond), late.Round(time.Millisecond), high)
	if *judge && p99 > maxP99Latency {
		t.Errorf("healthy session: p99 latency = %v, want at most %v", p99, maxP99Latency)
	}
	// A submit waits for the test process, the node, an earlier write to the disk and its own.
	if most := maxLatency + 4*late; slowest > most {
		t.Errorf("healthy session: highest latency = %v, want at most %v", slowest, most)
	}
	if grown, most := high.memory()-base.memory(), memoryLimit(g.peak); grown > most {
		t.Errorf("peak memory growth = %.0f MiB, want at most %.0f", grown, most)
	}
}

// playGroup runs the cases and logs the latency and resource usage for each case. It returns
// the node's peak resource usage.
func (h *attackTarget) playGroup(t *testing.T, g *hostileGroup, from int) usage {
	w := h.watch()
	var high usage
	for pass := 0; pass == 0 || h.healthy.count()-from < minSamples && !testing.Short(); pass++ {
		for _, c := range g.cases {
			t.Run(c.name, func(t *testing.T) {
				began, first := time.Now(), h.healthy.count()
				c.run(t, h)
				peak := w.take()
				high = high.maxWith(peak)
				t.Logf("%5.2f s, %4d healthy submits, slowest %4d ms; node: %s", time.Since(began).Seconds(),
					h.healthy.count()-first, h.healthy.slowest(first).Milliseconds(), peak)
			})
		}
	}
	h.healthy.check(t)
	w.end(t)
	return high
}

// baselineLatency returns the healthy session's 99th percentile latency without attacks.
func (h *attackTarget) baselineLatency(t *testing.T) time.Duration {
	t.Helper()
	from := h.healthy.count()
	h.healthy.await(t, minSamples)
	return h.healthy.p99(from)
}

// An attackTarget is the daemon that TestHostile attacks. It runs as a separate process, so its
// metrics do not include the test's memory.
type attackTarget struct {
	daemon               *exec.Cmd
	addr, tls, http, dir string
	config               string // node configuration, with LEVEL in place of the log level
	logs                 *daemontest.Log
	healthy              *healthyESME
	stall                func() time.Duration
	sources              atomic.Uint32
	attacked             []time.Duration // latencies of the healthy session during attacks
	home                 net.IP          // usual source address of the account "victim"
}

func startHostile(t *testing.T) *attackTarget {
	t.Helper()
	h := &attackTarget{dir: t.TempDir(), logs: new(daemontest.Log), addr: daemontest.FreeAddr(t), tls: daemontest.FreeAddr(t), http: daemontest.FreeAddr(t)}
	h.home = h.source()
	binary := daemontest.Program(t, "smppbridged")
	cfg := aliyunsim.DevConfig()
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Window: 10 * time.Millisecond,
		Retries: daemontest.RetryEvery(100*time.Millisecond, 1000)}
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	endpoint, callback := daemontest.ServeSimulator(t, sim), daemontest.FreeAddr(t)
	sim.SetReportURL("http://" + callback + "/callback/" + daemontest.CallbackSecret + "/smsreport")
	h.config = strings.NewReplacer("DIR", h.dir, "SMPP", strconv.Quote(h.addr), "TLS", strconv.Quote(h.tls),
		"HTTP", strconv.Quote(h.http), "CALLBACK", strconv.Quote(callback), "CLUSTER", strconv.Quote(daemontest.FreeAddr(t))).Replace(hostileConfig)
	// A flood of wrong passwords must cost the node real time and memory.
	hash, err := argon2id.CreateHash(password, &argon2id.Params{Memory: 8 << 10, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32})
	if err != nil {
		t.Fatal(err)
	}
	daemontest.WriteFile(t, filepath.Join(h.dir, "policy.yaml"), strings.NewReplacer("ENDPOINT", endpoint, "HASH", hash).Replace(hostilePolicy))
	daemontest.WriteFile(t, filepath.Join(h.dir, "key"), "sim-key\n"+daemontest.SimSecret+"\n")
	h.certificate(t)
	h.writeConfig(t, "debug")
	h.daemon = exec.Command(binary, "run", "--config", filepath.Join(h.dir, "node.yaml"))
	// The measured heap includes garbage. With the daemon's default GOGC, a password hash that
	// survives one slow collection adds five times its 19 MiB.
	h.daemon.Env = append(os.Environ(), "GOGC=100", "SMPPBRIDGE_TEST_NO_LOGIN=1")
	h.daemon.Stderr = h.logs
	if err := h.daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.daemon.Process.Kill() })
	h.eventually(t, "the node is ready", func() bool {
		resp, err := http.Get("http://" + h.http + "/readyz")
		if err != nil {
			return false
		}
		resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	})
	return h
}

// certificate writes a key and a self-signed certificate.
func (h *attackTarget) certificate(t *testing.T) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"localhost"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	daemontest.WriteFile(t, filepath.Join(h.dir, "cert.pem"), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})))
	daemontest.WriteFile(t, filepath.Join(h.dir, "key.pem"), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8})))
}

func (h *attackTarget) writeConfig(t *testing.T, level string) {
	t.Helper()
	daemontest.WriteFile(t, filepath.Join(h.dir, "node.yaml"), strings.Replace(h.config, "LEVEL", level, 1))
}

// setLevel changes the log's level while the node runs.
func (h *attackTarget) setLevel(t *testing.T, level string) {
	t.Helper()
	h.writeConfig(t, level)
	if err := h.daemon.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	h.eventually(t, "the node has reloaded", func() bool { return strings.Contains(h.logs.String(), "msg=reloaded") })
}

// stop checks that the node still shuts down cleanly.
func (h *attackTarget) stop(t *testing.T) {
	t.Helper()
	if err := h.daemon.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := h.daemon.Wait(); err != nil {
		t.Errorf("the node did not exit cleanly: %v", err)
	}
}

// checkLog checks that the log has no private data, control characters or forged lines.
func (h *attackTarget) checkLog(t *testing.T) {
	t.Helper()
	h.logs.Check(t)
	for i, line := range strings.Split(strings.TrimSuffix(h.logs.String(), "\n"), "\n") {
		if strings.ContainsFunc(line, func(r rune) bool { return r < ' ' || r == 0x7F || r == 0x9B }) {
			t.Errorf("line %d of the log has a control character", i+1)
		}
		if !strings.HasPrefix(line, "time=") || strings.HasPrefix(line, "time=forged") {
			t.Errorf("line %d of the log is forged", i+1)
		}
	}
}

// eventually waits until ok returns true. The timeout is a full minute, because the node may
// have to close thousands of sessions.
func (h *attackTarget) eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for !ok() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after a minute waiting for: %s", what)
		}
		daemontest.Sleep(t, t.Context(), 10*time.Millisecond)
	}
}
