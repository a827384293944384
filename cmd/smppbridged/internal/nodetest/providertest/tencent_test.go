package providertest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// tencentPolicy sets "on_uncertain: resend". This normally lets the node resend a message after
// an API call with an unknown outcome. On a Tencent route, however, the node must never resend
// such a message.
const tencentPolicy = `
signatures: [速通银行]
classes:
  otp: {validity: 10m, on_uncertain: resend, resend_after: 1s}
templates:
  - {code: SMS_100000001, class: otp, text: "您的验证码是${code}，5分钟内有效，请勿泄露。", vars: {code: {kind: digits, min: 4, max: 6}}, tencent: {id: "1000001"}}
  - {code: SMS_100000002, class: notice, text: "您尾号${card}的账户支出${amount}元。", tencent: {id: "1000002", text: "支出{1}元，账户尾号{2}。", vars: [amount, card]}}
routes:
  - {name: tencent, kind: tencent, credentials: tencent, endpoint: "TENCENT", plain: true, timeout: 20s, priority: 1, tencent: {app_id: "1400000000", pull: false}}
accounts:
  - {system_id: bank, password_hash: "HASH", sign_name: 速通银行}
`

const tencentCodeText = "您的验证码是" + PrivateCode + "，5分钟内有效，请勿泄露。"

// startTencentSystem starts a node and a Tencent simulator. The simulator has no callback URL
// yet. The edits are pairs of old and new strings, which are replaced in tencentPolicy.
func startTencentSystem(t *testing.T, edits ...string) (*System, *tencentsim.Server) {
	t.Helper()
	cfg := tencentsim.DevConfig()
	cfg.ReportDelay, cfg.Queues, cfg.QueryContext, cfg.NoLimits, cfg.Seed = 0, true, true, true, 1
	cfg.Undeliverable, cfg.PushRetry = map[string]string{"+8613800000000": "MK:0001"}, time.Second
	sim := tencentsim.New(cfg)
	addr, _ := serveTencent(t, sim)

	file := filepath.Join(t.TempDir(), "tencent.key")
	Write(t, file, "sim-key\n"+SimSecret+"\n")
	credentials := map[string]configs.Credential{"tencent": {Source: configs.SourceTencent, File: file}}
	keys, err := nodefiles.TencentKeys(credentials)
	if err != nil {
		t.Fatal(err)
	}
	edits = append(edits, "TENCENT", addr, "HASH", HashOf(t, Password))
	return StartSystem(t, func(o *node.Options) {
		o.TencentKeys, o.Policy = keys, []byte(strings.NewReplacer(edits...).Replace(tencentPolicy))
		maps.Copy(credentials, o.Node.Credentials)
		o.Node.Credentials = credentials // A change of the policy checks them.
	}), sim
}

func tencentCallbackURL(s *System) string {
	return "http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/tencent"
}

func TestTencentCarriesCodesAlone(t *testing.T) {
	for _, pull := range []bool{false, true} {
		RunInFakeTime(t, fmt.Sprint("pull ", pull), func(t *testing.T) {
			unreachable := fmt.Sprintf("routes:\n  - {name: alibaba, endpoint: %q, plain: true}", FreeAddr(t))
			s, sim := startTencentSystem(t, "routes:", unreachable, "pull: false", fmt.Sprint("pull: ", pull))
			if !pull {
				sim.SetCallbackURL(tencentCallbackURL(s))
			}
			c := s.Bind("bank", smpp.Transceiver)
			for i, tt := range []struct {
				to, text, sent string
				state          any
			}{
				{Phone, tencentCodeText, tencentCodeText, smpp.StateDelivered},
				{"13800000000", "您尾号1234的账户支出50元。", "支出50元，账户尾号1234。", smpp.StateUndeliverable},
			} {
				Want(t, "receipt state", c.Receipt(c.MustSubmit(tt.to, tt.text)).State, tt.state)
				Want(t, "SMS sent", len(sim.Ledger()), i+1)
				Want(t, "text on the phone", sim.Ledger()[i].Text, "【速通银行】"+tt.sent)
			}
			Want(t, "error of Receive", sim.Receive(tencentsim.Reply{Phone: "+86" + Phone, Text: "private", SignName: "速通银行"}), nil)
			_, _, text := c.NextIncoming()
			Want(t, "text of the reply", text, "private")
		})
	}
}

// The successor has the values in another order than the counterpart, whose order the policy has left implicit.
func TestTencentKeepsItsOrderThroughASwitch(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const (
			before = `text: "您尾号${card}的账户支出${amount}元。", tencent: {id: "1000002", text: "支出{1}元，账户尾号{2}。", vars: [amount, card]}`
			after  = `text: "支出${amount}元，账户尾号${card}。", tencent: {id: "1000002"}`
		)
		_, addr := NewSimulator(t, func(c *aliyunsim.Config) {
			c.Accounts[0].Templates = []aliyunsim.Template{
				{Code: "SMS_100000002", Type: aliyunsim.TypeNotice, Content: "支出${amount}元，账户尾号${card}。"},
				{Code: "SMS_7", Type: aliyunsim.TypeNotice, Content: "尾号${tail}的账户支出${sum}元。"},
			}
		})
		s, sim := startTencentSystem(t, before, after, "accounts:", fmt.Sprintf("  - {name: alibaba, endpoint: %q, plain: true, priority: 2}\naccounts:", addr))
		c := s.Bind("bank", smpp.Transmitter)
		wantSMS := func(count int) {
			t.Helper()
			c.MustSubmit(fmt.Sprint("1390000000", count), "支出50元，账户尾号1234。")
			s.Eventually("the SMS", func() bool { return len(sim.Ledger()) == count })
			Want(t, "text on the phone", sim.Ledger()[count-1].Text, "【速通银行】支出50元，账户尾号1234。")
		}
		done := RootOf(s).Expect(200, `POST /v1/templates/SMS_100000002/remove {"use":"SMS_7","approved_text":"尾号${card}的账户支出${amount}元。"}`)
		WantTexts(t, done.Body, "!another approved text")
		wantSMS(1)
		PostPolicy(s, adminapi.PolicyRequest{Version: 1}, 200)
		wantSMS(2)
	})
}

func TestTencentCatalogShowsAMissingTemplate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, _ := startTencentSystem(t, `"1000002"`, `"999"`)
		s.Eventually("/v1/catalog shows that one template of the policy is missing at Tencent", func() bool {
			accounts := Decoded[adminapi.Catalogs](s, "/v1/catalog").Accounts
			return len(accounts) == 1 && len(accounts[0].Templates) == 3 && len(accounts[0].Lacking.Templates) == 1
		})
		UserAt(t, s.HTTPAddr.String()).Browse(200, "/templates").Shows("!Carrier registration")
	})
}

// The test runs the manual's two YAML examples for Tencent Cloud, a node configuration
// and a policy. It renames the Tencent credentials to "default". The manual advises this for a
// node that does not use Alibaba Cloud.
func TestTencentOnlyNodeFromTheManual(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../../manual/en/providers.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Tencent Cloud\n")
	tencent, dir := simulateTencent(t), t.TempDir()
	example := func(number int, old, replacement string) string {
		text, _, _ := strings.Cut(strings.Split(section, "```yaml\n")[number], "```")
		if !strings.Contains(text, old) {
			t.Fatalf("YAML example %d does not contain %q", number, old)
		}
		return strings.NewReplacer(old, replacement, "HASH", HashOf(t, Password)).Replace(text)
	}
	Write(t, filepath.Join(dir, "tencent.key"), "sim-key\n"+SimSecret+"\n")
	s := &System{T: t}
	s.Opts.Policy = []byte(example(2, "credentials: tencent", fmt.Sprintf("credentials: default, endpoint: %q, plain: true", tencent.addr)))
	s.StartProcess(dir, example(1, "  tencent:", "  default:"))
	tencent.pushTo("http://" + s.Opts.Callback.Listen + "/callback/" + CallbackSecret)
	c := &Client{ESME: DialESME(t, s.Opts.SMPP.Listen), T: t}
	c.Timeout = WaitTimeout
	c.MustBind(smpp.Transceiver, "bank", Password)
	Want(t, "receipt state", c.Receipt(c.MustSubmit(Phone, tencentCodeText)).State, smpp.StateDelivered)
}

func TestTencentLostAnswerIsQueriedAfterARestart(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, sim := startTencentSystem(t)
		Want(t, "error of SetFaults", sim.SetFaults(aliyunsim.Faults{
			{Kind: aliyunsim.FaultDrop, Executed: true}, {Kind: aliyunsim.FaultBlackHole, Action: "PullSmsSendStatusByPhoneNumber"},
		}), nil)
		id := s.Bind("bank", smpp.Transmitter).MustSubmit(Phone, tencentCodeText)
		s.Eventually("the message is uncertain", func() bool { return s.State(id) == store.StateUncertain })
		s.HangUp()
		s.Stop()
		Want(t, "error of SetFaults", sim.SetFaults(nil), nil)
		s.Start()
		Want(t, "receipt state", s.Bind("bank", smpp.Transceiver).Receipt(id).State, smpp.StateDelivered)
		Want(t, "SMS sent", len(sim.Ledger()), 1)
	})
}

// The test submits messages while the simulator injects every kind of fault. Every message must
// get a receipt, and no phone may get two SMS. If an API call is lost before Tencent executes
// it, the node cannot tell whether the SMS was sent. The receipt must then say UNKNOWN.
func TestTencentUnderAllFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	InFakeTime(t, func(t *testing.T) {
		s, sim := startTencentSystem(t, "pull: false", "pull: true", "timeout: 20s", "timeout: 5s")
		sim.SetCallbackURL(tencentCallbackURL(s))
		var faults aliyunsim.Faults
		for _, kind := range tencentsim.FaultKinds() {
			for _, executed := range []bool{true, false} {
				faults = append(faults, aliyunsim.Fault{Kind: kind, Executed: executed, Probability: 0.015, Count: 1, JitterMS: 50})
			}
		}
		Want(t, "error of SetFaults", sim.SetFaults(faults), nil)
		c, ids := s.Bind("bank", smpp.Transceiver), map[string]string{}
		for len(ids) < 300 || len(sim.Injected()) < len(tencentsim.FaultKinds()) {
			if len(ids) == 20_000 {
				t.Fatalf("faults = %v, want each kind", sim.Injected())
			}
			to := fmt.Sprintf("139%08d", len(ids))
			ids["+86"+to] = c.MustSubmit(to, tencentCodeText)
			Wait(t, t.Context(), 5*time.Millisecond)
		}
		for _, id := range ids {
			c.Receipt(id)
		}
		sent := map[string]int{}
		for _, sms := range sim.Ledger() {
			sent[sms.Phone]++
		}
		unknown := 0
		for to, id := range ids {
			switch state := c.Receipt(id).State; {
			case state == smpp.StateUnknown && sent[to] == 0:
				unknown++
			case state != smpp.StateDelivered || sent[to] != 1:
				t.Errorf("message %s: receipt state = %v, SMS sent = %d; want DELIVRD and 1, or UNKNOWN and 0", id, state, sent[to])
			}
		}
		// At most 13 API calls can be lost before Tencent executes them. The faults black_hole and
		// idle_close can each lose two. Nine other faults can each lose one.
		if unknown == 0 || unknown > 13 {
			t.Errorf("got %d receipts with the state UNKNOWN, want 1 to 13", unknown)
		}
		Want(t, "the log mentions carrier registrations", strings.Contains(s.Logs.String(), "carrier registrations"), false)
		t.Logf("messages = %d, UNKNOWN receipts = %d, faults = %v", len(ids), unknown, sim.Injected())
	})
}
