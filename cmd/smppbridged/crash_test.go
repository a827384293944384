package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppbridged/internal/nodetest"
)

// crashPolicy is the policy of the crash test. After a crash, the outcome of some API calls is
// unknown. The node waits for resend_after before resending those messages, so this policy
// keeps the delay short.
const crashPolicy = `
signatures: [阿里云测试]
classes:
  notice: {resend_after: 3s}
templates:
  - {code: SMS_100000003, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 100}}}
routes:
  - {name: sim, kind: dysmsapi, endpoint: "%s", plain: true, qps: 100000, workers: 32, timeout: 2s}
accounts:
  - {system_id: crash, password_hash: "%s", binds: 100, sign_name: 阿里云测试}
`

// TestKilledAtRandomMoments repeatedly kills a node under load and restarts it on the same
// data. Every accepted message must be sent exactly once and get its receipt. A refused message
// must never be sent. These are promises 1 to 4 in cmd/manual/en/promises.md.
func TestKilledAtRandomMoments(t *testing.T) {
	daemontest.SkipIfShort(t)
	t.Parallel()
	rounds := 100
	if s := os.Getenv("SMPPBRIDGE_CRASH_ROUNDS"); s != "" {
		var err error
		if rounds, err = strconv.Atoi(s); err != nil {
			t.Fatal(err)
		}
	}
	c := newCrashRig(t)
	ctx, cancel := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	for range 4 {
		e := &esme{c.esmes}
		clients.Go(func() { e.run(ctx) })
	}
	defer func() { cancel(); clients.Wait() }()

	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 1))
	for round := range rounds {
		d := nodetest.StartDaemon(t, c.config)
		// Every fifth round waits until the node accepts messages. Otherwise, on a slow
		// machine, every kill would happen during startup.
		if round%5 == 4 {
			c.awaitLoad(t, ctx)
		}
		daemontest.Sleep(t, ctx, time.Duration(random.IntN(700))*time.Millisecond)
		_ = d.Process.Kill()
		_ = d.Wait()
	}
	d := nodetest.StartDaemon(t, c.config)
	c.awaitLoad(t, ctx)
	c.esmes.stop()
	c.awaitReceipts(t, ctx)
	c.check(t)
	_ = d.Process.Signal(os.Interrupt)
	if err := d.Wait(); err != nil {
		t.Errorf("the node did not exit cleanly: %v", err)
	}
}

// A crashRig holds the daemon under test, the ESMEs and a simulator. The simulator keeps
// running when the daemon is killed.
type crashRig struct {
	config, http string
	sim          *aliyunsim.Server
	esmes        *esmeGroup
}

func newCrashRig(t *testing.T) *crashRig {
	t.Helper()
	dir := t.TempDir()
	c := &crashRig{config: filepath.Join(dir, "node.yaml")}
	cfg := aliyunsim.DevConfig()
	cfg.Reports = aliyunsim.ReportConfig{
		Delay: 50 * time.Millisecond, Jitter: 200 * time.Millisecond, Window: 10 * time.Millisecond,
		Retries: daemontest.RetryEvery(200*time.Millisecond, 2000),
	}
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	// The simulator adds faults of its own. It drops or throttles some API calls, and sends
	// some delivery reports early or twice.
	if err := sim.SetFaults(aliyunsim.Faults{
		{Kind: aliyunsim.FaultDrop, Executed: true, Probability: 0.01},
		{Kind: aliyunsim.FaultDrop, Probability: 0.01},
		{Kind: aliyunsim.FaultThrottle, Probability: 0.01},
		{Kind: aliyunsim.FaultReportEarly, Probability: 0.1},
		{Kind: aliyunsim.FaultReportDuplicate, Probability: 0.05, DelayMS: 20},
	}); err != nil {
		t.Fatal(err)
	}
	c.sim = sim
	srv := nodetest.ServeSimulator(t, sim)
	smppAddr, callback := nodetest.FreeAddr(t), nodetest.FreeAddr(t)
	c.http = nodetest.FreeAddr(t)
	const secret = "0123456789abcdef"
	sim.SetReportURL("http://" + callback + "/callback/" + secret + "/smsreport")
	daemontest.WriteFile(t, filepath.Join(dir, "policy.yaml"), fmt.Sprintf(crashPolicy, srv, daemontest.HashOf(t, "secret")))
	daemontest.WriteFile(t, filepath.Join(dir, "key"), "sim-key\nsim-secret\n")
	daemontest.WriteFile(t, c.config, fmt.Sprintf(`
node_id: n1
data_dir: %s/data
smpp: {listen: "%s"}
http: {listen: "%s"}
callback: {listen: "%s", secret: "%s"}
cluster: {listen: "%s"}
credentials: {default: {source: file, file: %s/key}}
log: {level: warn, format: text}
`, dir, smppAddr, c.http, callback, secret, nodetest.FreeAddr(t), dir))
	c.esmes = newESMEGroup(smppAddr, "crash", 8)
	return c
}

// awaitLoad waits until the node has accepted one more message.
func (c *crashRig) awaitLoad(t *testing.T, ctx context.Context) {
	t.Helper()
	accepted := func() int {
		c.esmes.mu.Lock()
		defer c.esmes.mu.Unlock()
		return len(c.esmes.accepted)
	}
	for before, began := accepted(), time.Now(); accepted() == before; {
		if time.Since(began) > 2*time.Minute {
			t.Fatal("the node has accepted no message for two minutes")
		}
		daemontest.Sleep(t, ctx, 10*time.Millisecond)
	}
}

// awaitReceipts waits until every accepted message has its receipt. A slow disk can cause a
// large backlog, so there is no overall deadline. The test fails only if receipts stop
// arriving.
func (c *crashRig) awaitReceipts(t *testing.T, ctx context.Context) {
	t.Helper()
	left, moved := 0, time.Now()
	for {
		missing := c.esmes.missing()
		if len(missing) == 0 {
			return
		}
		if len(missing) != left {
			left, moved = len(missing), time.Now()
		}
		if time.Since(moved) > time.Minute {
			t.Fatalf("no receipt arrived for a minute; %d are missing, including the receipt for message %s: %s", len(missing), missing[0], c.where(missing[0]))
		}
		daemontest.Sleep(t, ctx, 50*time.Millisecond)
	}
}

// The helper "where" asks the node for the state of a message.
func (c *crashRig) where(id string) string {
	resp, err := http.Get("http://" + c.http + "/v1/messages/" + id)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	var v json.RawMessage
	if err := json.NewDecoder(resp.Body).Decode(&v); err != nil {
		return err.Error()
	}
	return string(v)
}

// check compares the ESMEs' responses and receipts with the simulator's list of sent SMS. Each
// message is identified by its unique text.
func (c *crashRig) check(t *testing.T) {
	t.Helper()
	executed := make(map[string]int)
	for _, e := range c.sim.Ledger() {
		var p struct{ Content string }
		if err := json.Unmarshal([]byte(e.Params), &p); err != nil {
			t.Fatal(err)
		}
		executed[p.Content]++
	}
	f := c.esmes
	f.mu.Lock()
	defer f.mu.Unlock()
	lost, doubled, ghosts, early, undelivered, repeated := 0, 0, 0, 0, 0, 0
	for n, id := range f.accepted {
		if executed[f.text(n)] == 0 {
			lost++
		}
		if f.stats[id] != "DELIVRD" {
			undelivered++
		}
	}
	for n := range f.refused {
		ghosts += executed[f.text(n)]
	}
	for _, k := range executed {
		if k > 1 {
			doubled++
		}
	}
	// A receipt may overtake its submit_sm_resp, but not on the same bind.
	for id, e := range f.early {
		if f.byID[id] == e {
			early++
		}
	}
	for _, k := range f.receipts {
		repeated += k - 1
	}
	t.Logf("submits: %d accepted, %d unanswered, %d refused; SMS sent: %d; receipts: %d unique, %d repeated",
		len(f.accepted), len(f.unknown), len(f.refused), len(executed), len(f.receipts), repeated)
	if lost+doubled+ghosts+early+undelivered > 0 || len(f.accepted) == 0 {
		t.Errorf("lost = %d, sent twice = %d, refused but sent = %d, receipts before their submit_sm_resp = %d, not delivered = %d; want 0 for all",
			lost, doubled, ghosts, early, undelivered)
	}
}
