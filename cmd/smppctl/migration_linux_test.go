package main

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/smpp"
)

// This test runs every code block of migration.md and compares the real output with the
// documented output. A separate smppbridged process acts as the SMSC that the user migrates
// from.
func TestMigrationPage(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	t.Parallel()
	m := newMigration(t)
	steps, _, _ := strings.Cut(m.readWithAddresses("../manual/en/migration.md"), "\n## What the import converts\n")
	// The page leaves the review and the filing to drafts.md.
	const adopt = "$ smppctl template adopt"
	steps = strings.Replace(steps, adopt, m.readWithAddresses("testdata/migration/approval.txt")+adopt, 1)
	for _, s := range pageSteps(t, steps) {
		switch {
		case s.command == "":
			m.editPolicy(s)
		case strings.HasSuffix(s.command, "&"):
			m.startNode(strings.TrimSuffix(s.command, "&"))
		default:
			m.run(s)
		}
	}
	// The exit status is ignored. The output must say that the simulator lacks the template
	// SMS_OTHER.
	lint, _ := m.shell("smppctl template lint --policy policy.yaml --ask").CombinedOutput()
	if !strings.Contains(string(lint), "is absent in account") || strings.Contains(string(lint), "has another text") {
		t.Errorf("lint must report the missing template, and must not report a text difference for the reworded template:\n%s", lint)
	}
	var calls []string
	for _, a := range m.sim.Applications() {
		calls = append(calls, a.Action)
	}
	if want := strings.Fields("CreateSmsSign CreateSmsTemplate CreateSmsTemplate CreateSmsTemplate UpdateSmsTemplate"); !slices.Equal(calls, want) {
		t.Fatalf("API calls that request approval = %v, want %v", calls, want)
	}
	sent := m.sim.Ledger()
	if len(sent) != 2 {
		t.Fatalf("messages sent by the simulator = %d, want 2", len(sent))
	}
	if got, reworded := sent[1], m.sim.Applications()[4].Template; got.Template != reworded || got.Params != `{"amount":"35.50"}` {
		t.Errorf("last message = %+v, want the template %s with the amount 35.50", got, reworded)
	}
	m.checkOldProviderSendsTheRest(sent[1].Template)
}

// onlyAlibaba is the policy that the example in move.md extends.
const onlyAlibaba = `signatures: [青禾书店]
templates:
  - {code: %s, class: notice, text: "退款${amount}元已原路退回，如有疑问请联系客服。"}
routes:
  - {name: alibaba, endpoint: "127.0.0.1:18080", plain: true}
accounts:
  - system_id: shop
    password_hash: %q
    sign_name: 青禾书店
`

// checkOldProviderSendsTheRest applies the example in move.md to the running node.
func (m *migration) checkOldProviderSendsTheRest(refundTemplate string) {
	policy := fmt.Sprintf(m.addresses.Replace(onlyAlibaba), refundTemplate, daemontest.HashOf(m.t, "secret"))
	m.check(os.WriteFile(filepath.Join(m.dir, "policy.yaml"), []byte(policy), 0o600))
	_, section, _ := strings.Cut(m.readWithAddresses("../manual/en/move.md"), `<a id="old-provider">`)
	section, _, _ = strings.Cut(section, "\n## ")
	for _, s := range pageSteps(m.t, section) {
		m.editPolicy(s)
	}
	m.run(pageStep{command: "smppctl policy apply policy.yaml --yes"})

	send := m.addresses.Replace("SMPP_PASSWORD=secret smppctl send --addr 127.0.0.1:2775 --account shop --phone 13900139000 --text ")
	before := len(m.sim.Ledger())
	// Two routes that can send a template take turns, so each kind of text is sent twice.
	for _, text := range []string{
		"退款1元已原路退回，如有疑问请联系客服。",
		"退款2元已原路退回，如有疑问请联系客服。",
		"门店停电，今日暂停营业。",
		"支付验证码771234，请勿告知他人。",
	} {
		m.run(pageStep{command: send + text, output: []string{"stat=DELIVRD err=000"}})
	}
	if got := len(m.sim.Ledger()) - before; got != 2 {
		m.t.Errorf("messages sent by the simulator = %d, want the 2 refunds", got)
	}
}

const (
	migrationSecret = "callback0secret0of0the0bookshop0test"
	migrationNode   = `
node_id: books
data_dir: %s/data
smpp: {listen: %q}
http: {listen: %q}
callback: {listen: %q, secret_file: callback_secret}
cluster: {listen: %q}
log: {level: warn}
credentials:
  default: {source: file, file: sending.key}
  old: {source: smpp, file: logins/old.password}
`
)

// A migration holds the files and servers that the commands in migration.md need.
type migration struct {
	t         *testing.T
	check     func(error)
	dir       string
	env       []string
	sim       *aliyunsim.Server
	reportURL string
	addresses *strings.Replacer // maps addresses in migration.md to the test servers
}

func newMigration(t *testing.T) *migration {
	smsc := startDevNode(t)
	m := &migration{t: t, check: smsc.check, dir: t.TempDir()}
	smppAddr, admin, callback := daemontest.FreeAddr(t), daemontest.FreeAddr(t), daemontest.FreeAddr(t)
	_, centrePort, _ := strings.Cut(smsc.addrs["SMPP"], ":")
	m.addresses = strings.NewReplacer("127.0.0.1:18080", m.startSimulator(), "127.0.0.1:2775", smppAddr,
		"port = 2776", "port = "+centrePort, "smsc.example.com:2775", smsc.addrs["SMPP"])
	m.reportURL = "http://" + callback + "/callback/" + migrationSecret + "/smsreport"
	daemontest.Program(t, "smppctl") // The daemon's folder may hold an outdated one.
	// smppctl finds the socket by itself only if the node has the default address.
	socket := filepath.Join(m.dir, "data", adminapi.SocketName)
	m.env = []string{"PATH=" + filepath.Dir(daemontest.Program(t, "smppbridged")) + ":" + os.Getenv("PATH"), "HOME=" + m.dir, cli.HTTPEnv + "=" + socket}
	for name, content := range map[string]string{
		"kannel.conf":      m.readWithAddresses("testdata/migration/kannel.conf"),
		"smpplogins.txt":   m.readWithAddresses("testdata/migration/smpplogins.txt"),
		"access.log":       m.accessLog(),
		"filing.key":       "filing-key\nfiling-secret\n",
		"sending.key":      "sim-key\nsim-secret\n",
		"callback_secret":  migrationSecret,
		"smppbridged.yaml": fmt.Sprintf(migrationNode, m.dir, smppAddr, admin, callback, daemontest.FreeAddr(t)),
	} {
		m.check(os.WriteFile(filepath.Join(m.dir, name), []byte(content), 0o600))
	}
	return m
}

// startSimulator starts a simulated Alibaba Cloud API and returns its address. At first, the
// simulator has no templates or SMS signatures (sender names). The first response to
// CreateSmsTemplate is dropped. Templates that contain the word 小二 are rejected.
func (m *migration) startSimulator() string {
	cfg := aliyunsim.DevConfig()
	account := &cfg.Accounts[0]
	account.Signs, account.Templates = nil, nil
	account.Keys = append(account.Keys, aliyunsim.Key{ID: "filing-key", Secret: "filing-secret"})
	cfg.Filing = aliyunsim.FilingConfig{Approve: true, RejectWords: []string{"小二"}}
	cfg.Faults = aliyunsim.Faults{{Kind: aliyunsim.FaultDrop, Action: "CreateSmsTemplate", Executed: true, Count: 1}}
	cfg.Reports.Timeout = time.Minute
	l, err := net.Listen("tcp", "127.0.0.1:0")
	m.check(err)
	m.sim, err = aliyunsim.New(cfg)
	m.check(err)
	done := make(chan error)
	go func() { done <- m.sim.Run(m.t.Context(), l) }()
	m.t.Cleanup(func() { <-done })
	return l.Addr().String()
}

func (m *migration) readWithAddresses(path string) string {
	content, err := os.ReadFile(path)
	m.check(err)
	return m.addresses.Replace(string(content))
}

// accessLog generates a Kannel access log with login codes, shipping notices and refund
// notices.
func (m *migration) accessLog() string {
	var log strings.Builder
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 600 {
		text := fmt.Sprintf("您的登录验证码是%06d，5分钟内有效。", random.IntN(1e6))
		switch i % 6 {
		case 3, 4:
			text = fmt.Sprintf("您的订单20260104%04d已发货，请注意查收。", i)
		case 5:
			text = fmt.Sprintf("退款%.2f元已原路退回，有事找小二。", 200*random.Float64())
		}
		octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, "【青禾书店】"+text)
		m.check(err)
		fmt.Fprintf(&log, "2026-01-04 10:00:00 Sent SMS [SMSC:old] [SVC:shop] [ACT:] [BINF:] [FID:%d] [META:] [from:1069] "+
			"[to:13800138000] [flags:-1:2:-1:-1:-1] [msg:%d:%X] [udh:0:]\n", i, len(octets), octets)
	}
	return log.String()
}

func (m *migration) shell(command string) *exec.Cmd {
	cmd := exec.CommandContext(m.t.Context(), "sh", "-c", command)
	cmd.Dir, cmd.Env = m.dir, m.env
	return cmd
}

// polledCommand matches read-only commands whose output can lag behind a change. The test
// repeats such a command until the expected output appears.
var polledCommand = regexp.MustCompile(`^smppctl (status|compare|count|template list)`)

func (m *migration) run(s pageStep) {
	for deadline := time.Now().Add(time.Minute); ; <-time.After(50 * time.Millisecond) {
		cmd := m.shell(s.command)
		cmd.Stdin = strings.NewReader(s.input)
		out, err := cmd.CombinedOutput()
		missing := s.missingLine(string(out))
		if err == nil && missing == "" {
			m.t.Logf("$ %s\n%s", s.command, out)
			return
		}
		if !polledCommand.MatchString(s.command) || time.Now().After(deadline) {
			m.t.Fatalf("$ %s\n%serror = %v, missing line = %q", s.command, out, err, missing)
		}
	}
}

func (m *migration) editPolicy(s pageStep) {
	path := filepath.Join(m.dir, "policy.yaml")
	policy, err := os.ReadFile(path)
	m.check(err)
	if n := strings.Count(string(policy), s.before); n != 1 {
		m.t.Fatalf("the policy contains %q %d times, want once:\n%s", s.before, n, policy)
	}
	m.check(os.WriteFile(path, []byte(strings.Replace(string(policy), s.before, s.after, 1)), 0o600))
}

func (m *migration) startNode(command string) {
	m.run(pageStep{command: "smppctl config check smppbridged.yaml"})
	node := m.shell("exec " + command)
	node.Stderr = m.t.Output()
	m.check(node.Start())
	m.t.Cleanup(func() { _ = node.Wait() }) // The process is killed when the test's context ends.
	m.run(pageStep{command: "smppctl status", output: []string{`"ready": "ready"…`}})
	m.sim.SetReportURL(m.reportURL)
}
