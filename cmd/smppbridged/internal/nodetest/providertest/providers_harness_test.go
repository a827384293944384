package providertest

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// providersPolicy lacks routes: prepareProviders appends one for each provider. The policy
// allows a resend after an API call with an unknown outcome. Only the route to Alibaba Cloud's
// China site may use this permission.
const providersPolicy = `
signatures: [阿里云测试]
classes:
  otp: {validity: 10m, on_uncertain: resend, resend_after: 1s, phone_limits: [{per: minute, limit: 3}]}
templates:
  - code: SMS_100000001
    class: otp
    text: 您的验证码是${code}，5分钟内有效，请勿泄露。
    tencent: {id: "1000001", signature: 速通银行}
    aliyun_intl: {id: SMS_100000001}
accounts:
  - {system_id: once, password_hash: "%[1]s", sign_name: 阿里云测试}
  - {system_id: twice, password_hash: "%[1]s", sign_name: 阿里云测试, second_way: 2s}
routes:
`

// A simulatedProvider wraps one provider's simulator, so that tests can treat all providers
// alike.
type simulatedProvider struct {
	kind, addr string
	routeKeys  string // provider-specific YAML settings of the route

	setFaults      func(aliyunsim.Faults) error
	releaseReports func()
	refuse         func()                 // closes the listener and all connections
	pushTo         func(baseURL string)   // sets the URL for delivery reports
	smsCount       func(phone string) int // phone has no country code
	// faultsUsed reports whether all injected faults have occurred. Each fault must have Count
	// 1.
	faultsUsed func(total int) bool
}

func simulateAliyun(t *testing.T, kind, callbackPath string) *simulatedProvider {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.International = kind == configs.KindAliyunIntl
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Retries: RetryEvery(50*time.Millisecond, 1000)}
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	ledger := &System{Sim: sim}
	return &simulatedProvider{
		kind: kind, addr: ServeSimulator(t, sim), routeKeys: "account: " + kind,
		setFaults: sim.SetFaults, releaseReports: func() { sim.ReleaseReports() },
		refuse: func() {
			Want(t, "error of BeginOutage", sim.BeginOutage(aliyunsim.Outage{Kind: aliyunsim.OutageRefuse}), nil)
		},
		pushTo:     func(baseURL string) { sim.SetReportURL(baseURL + callbackPath) },
		smsCount:   func(phone string) int { return ledger.SMSCount(phone) + ledger.SMSCount("86"+phone) },
		faultsUsed: func(int) bool { return len(sim.Faults()) == 0 },
	}
}

func simulateTencent(t *testing.T) *simulatedProvider {
	t.Helper()
	cfg := tencentsim.DevConfig()
	// Turn off the rate limit per phone number, because it would hide a duplicate SMS.
	cfg.ReportDelay, cfg.NoLimits = 20*time.Millisecond, true
	sim := tencentsim.New(cfg)
	addr, stop := serveTencent(t, sim)
	return &simulatedProvider{
		kind: configs.KindTencent, addr: addr, routeKeys: `credentials: tencent, tencent: {app_id: "1400000000"}`,
		setFaults: sim.SetFaults, releaseReports: sim.ReleaseReports, refuse: stop,
		pushTo: func(baseURL string) { sim.SetCallbackURL(baseURL + "/tencent") },
		smsCount: func(phone string) (n int) {
			for _, sms := range sim.Ledger() {
				n += strings.Count(sms.Phone, phone)
			}
			return n
		},
		faultsUsed: func(total int) bool {
			for _, n := range sim.Injected() {
				total -= n
			}
			return total == 0
		},
	}
}

// serveTencent runs the simulator until the returned function is called or the test ends.
func serveTencent(t *testing.T, sim *tencentsim.Server) (addr string, stop func()) {
	t.Helper()
	ln, err := Listen("tcp", FreeAddr(t))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- sim.Run(ctx, ln) }()
	stop = sync.OnceFunc(func() {
		cancel()
		Want(t, "error of the simulator", <-done, nil)
	})
	t.Cleanup(stop)
	return ln.Addr().String(), stop
}

// A providersRig is a three-node cluster whose policy has routes to all three providers.
type providersRig struct {
	*Three
	tested  *simulatedProvider
	others  []*simulatedProvider
	keyFile string  // file with an API key that all simulators accept
	entry   *System // node that serves the ESMEs and receives the delivery reports
	clients map[string]*Client
}

// forEachProvider runs a subtest for each provider. The subtest must start the nodes itself.
// The tested provider's route has priority 1. The argument otherRouteKeys holds YAML settings
// for the other two routes.
func forEachProvider(t *testing.T, run func(*testing.T, string, func(*testing.T)), otherRouteKeys string, test func(*testing.T, *providersRig)) {
	kinds := []string{configs.KindDysmsapi, configs.KindAliyunIntl, configs.KindTencent}
	if testing.Short() { // The other two also have their own tests under faults.
		kinds = kinds[:1]
	}
	for _, kind := range kinds {
		run(t, kind, func(t *testing.T) {
			test(t, prepareProviders(t, kind, otherRouteKeys))
		})
	}
}

func prepareProviders(t *testing.T, testedKind, otherRouteKeys string) *providersRig {
	t.Helper()
	r := &providersRig{keyFile: filepath.Join(t.TempDir(), "key")}
	policy := fmt.Appendf(nil, providersPolicy, HashOf(t, Password))
	for _, p := range []*simulatedProvider{
		simulateAliyun(t, configs.KindDysmsapi, "/smsreport"), simulateAliyun(t, configs.KindAliyunIntl, "/aliyun-intl"), simulateTencent(t),
	} {
		keys := otherRouteKeys
		if p.kind == testedKind {
			r.tested, keys = p, "priority: 1, timeout: 1m"
		} else {
			r.others = append(r.others, p)
		}
		policy = fmt.Appendf(policy, "  - {name: %s, kind: %[1]s, endpoint: %q, plain: true, %s, %s}\n", p.kind, p.addr, p.routeKeys, keys)
	}
	Write(t, r.keyFile, "sim-key\n"+SimSecret+"\n")
	keys, err := nodefiles.TencentKeys(map[string]configs.Credential{"tencent": {Source: configs.SourceTencent, File: r.keyFile}})
	if err != nil {
		t.Fatal(err)
	}
	r.Three = PrepareThree(t, func(o *node.Options) { o.Policy, o.TencentKeys = policy, keys })
	return r
}

// connect binds the ESME accounts "once" and "twice" to the second node. It makes the
// simulators push their delivery reports to that node.
func (r *providersRig) connect() {
	r.entry = r.Nodes[1]
	for _, p := range append(r.others, r.tested) {
		p.pushTo("http://" + r.entry.CallbackAddr.String() + "/callback/" + CallbackSecret)
	}
	r.clients = map[string]*Client{"once": r.entry.Bind("once", smpp.Transceiver), "twice": r.entry.Bind("twice", smpp.Transceiver)}
}

// startWithLeaderProcess starts the cluster and makes the first node the leader. That node runs
// in a separate process, so that the test can kill it.
func (r *providersRig) startWithLeaderProcess() *exec.Cmd {
	first := r.Nodes[0]
	process := first.StartProcess(filepath.Dir(r.keyFile), "credentials: {default: {source: file, file: key}, tencent: {source: tencent, file: key}}")
	for _, s := range r.Nodes[1:] {
		started := s.StartLater()
		first.Join(s)
		r.AwaitStart(s, started)
	}
	r.Nodes[1].MoveLeadershipTo("n1")
	return process
}

// A testCode is an SMS with a one-time code. Each testCode goes to a different phone number.
type testCode struct {
	account, phone, id string
	fault              aliyunsim.Fault // optional fault for the message's first API call
}

func newTestCode(account string, index int) *testCode {
	return &testCode{account: account, phone: fmt.Sprintf("139%08d", index)}
}

// submit submits c until it is accepted. After a leader is killed, the node refuses it until
// the election ends.
func (r *providersRig) submit(c *testCode) {
	r.entry.Eventually("the message is accepted", func() bool {
		status, id := r.clients[c.account].Submit(c.phone, tencentCodeText)
		c.id = id
		return status == smpp.StatusOK
	})
}

// awaitCall waits until the API call for c has succeeded or has ended with an unknown outcome.
func (r *providersRig) awaitCall(c *testCode) {
	r.entry.Eventually("the API call for message "+c.id, func() bool {
		state := r.entry.State(c.id)
		return state == store.StateSent || state == store.StateUncertain || state == store.StateFinal
	})
}

// result waits for the receipt of c and returns the receipt's state. It also returns how many
// SMS each provider has sent to c.phone.
func (r *providersRig) result(c *testCode) (state string, alibaba, tencent int) {
	state = r.clients[c.account].Receipt(c.id).State.String()
	for _, p := range append(r.others, r.tested) {
		if p.kind == configs.KindTencent {
			tencent += p.smsCount(c.phone)
		} else {
			alibaba += p.smsCount(c.phone)
		}
	}
	return state, alibaba, tencent
}
