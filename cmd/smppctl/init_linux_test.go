package main

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	gosmpp "github.com/fiorix/go-smpp/smpp"
	"github.com/fiorix/go-smpp/smpp/pdu"
	"github.com/fiorix/go-smpp/smpp/pdu/pdufield"
	"github.com/fiorix/go-smpp/smpp/pdu/pdutext"
	"golang.org/x/text/encoding/simplifiedchinese"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs"
)

// bookshop simulates a cloud account with one signature and two templates. It pushes no reports.
func bookshop(t *testing.T, more ...aliyunsim.Template) *aliyunsim.Server {
	sim, err := aliyunsim.New(aliyunsim.Config{Accounts: []aliyunsim.Account{{
		Name: "shop", Keys: []aliyunsim.Key{{ID: "LTAI5tKey", Secret: "Secret0123"}}, Signs: []aliyunsim.Sign{{Name: "青禾书店"}},
		Templates: append([]aliyunsim.Template{
			{Code: "SMS_480010001", Content: "您的验证码是${code}，5分钟内有效。", Type: aliyunsim.TypeCode},
			{Code: "SMS_480010002", Content: "您的订单${order}已发货。", Type: aliyunsim.TypeNotice},
		}, more...),
	}}})
	cli.Must(err)
	return sim
}

// initArgs returns the command line for a downloaded key and an empty folder.
func initArgs(t *testing.T, sim *aliyunsim.Server, secret string) (args []string, dir string) {
	return initArgsFor(t, sim.Handler(), secret)
}

func initArgsFor(t *testing.T, provider http.Handler, secret string) (args []string, dir string) {
	api := httptest.NewServer(provider)
	t.Cleanup(api.Close)
	key, dir := t.TempDir()+"/AccessKey.csv", t.TempDir()+"/node"
	cli.Must(os.WriteFile(key, []byte("\ufeffAccessKey ID,AccessKey Secret\r\nLTAI5tKey,"+secret+"\r\n"), 0o644))
	return []string{"init", "--dir", dir, "--key-file", key, "--endpoint", api.Listener.Addr().String(), "--plain", "--listen", daemontest.FreeAddr(t)}, dir
}

// The volume tests in nodetest cannot run init, so they use a copy of its policy.
func TestInitWritesTheMeasuredPolicy(t *testing.T) {
	const copyPath = "../smppbridged/internal/nodetest/testdata/init_policy.yaml"
	cfg := aliyunsim.DevConfig()
	cfg.Accounts[0].Keys[0].ID = "LTAI5tKey"
	sim, err := aliyunsim.New(cfg)
	cli.Must(err)
	args, dir := initArgs(t, sim, daemontest.SimSecret)
	if out, err := runCommand(t, "", append(args, "--yes")...); err != nil {
		t.Fatalf("init: output = %q, error = %v", out, err)
	}
	written, err := configs.LoadPolicy(dir + "/policy.yaml")
	cli.Must(err)
	text, err := os.ReadFile(copyPath)
	cli.Must(err)
	fill := strings.NewReplacer("HASH", written.Accounts[0].PasswordHash, "ENDPOINT", written.Routes[0].Endpoint)
	copied, err := configs.ParsePolicy(copyPath, []byte(fill.Replace(string(text))))
	if err != nil || !reflect.DeepEqual(written, copied) {
		t.Errorf("init wrote %+v\n%s has %+v, error = %v", written, copyPath, copied, err)
	}
}

// Two commands lead from an empty folder to a receipt at a third-party client. Then the node names
// the cures of a new user's mistakes.
func TestFirstDay(t *testing.T) {
	daemontest.SkipIfShort(t)
	t.Parallel()
	args, dir := initArgs(t, bookshop(t), "Secret0123")
	out, err := runCommand(t, "shop\n\n\n", args...)
	said := regexp.MustCompile(`(?s)binds to (\S+) as shop, password (\w{8}) .*smppbridged (run [^\n]+).*http://([^/]+)/`).FindStringSubmatch(out)
	if err != nil || said == nil {
		t.Fatalf("init: output = %q, error = %v", out, err)
	}
	wantParts(t, out, "青禾书店", "2 templates")
	n := &devNode{t: t, command: func(args string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), "smppctl", strings.Fields(args)...)
		cmd.Env, cmd.Stderr = append(os.Environ(), "SMPPCTL_HTTP="+said[4]), t.Output()
		return cmd
	}}
	var log daemontest.Log
	daemon := exec.Command(daemontest.Program(t, "smppbridged"), strings.Fields(said[3])...)
	daemon.Stderr = &log
	n.check(daemon.Start())
	defer func() {
		n.check(daemon.Process.Signal(syscall.SIGTERM))
		if err := daemon.Wait(); err != nil {
			t.Errorf("the node: %v\n%s", err, log.Tail())
		}
		log.Check(t)
	}()

	receipts := make(chan string, 10)
	client := &gosmpp.Transceiver{Addr: said[1], User: "shop", Passwd: said[2], BindInterval: 50 * time.Millisecond, RespTimeout: time.Minute,
		Handler: func(p pdu.Body) { receipts <- fmt.Sprint(p.Fields()[pdufield.ShortMessage]) }}
	defer client.Close()
	bound := client.Bind()
	for deadline := time.Now().Add(time.Minute); (<-bound).Status() != gosmpp.Connected; {
		if time.Now().After(deadline) {
			t.Fatalf("the client cannot bind:\n%s", log.Tail())
		}
	}
	submit := func(text pdutext.Codec) error { // The number also looks North American.
		_, err := client.Submit(&gosmpp.ShortMessage{Dst: "13825551234", DestAddrTON: 1, Text: text, Register: pdufield.FinalDeliveryReceipt})
		return err
	}
	const code = "您的验证码是471153，5分钟内有效。"
	n.check(submit(pdutext.UCS2(code)))
	select {
	case receipt := <-receipts:
		wantParts(t, receipt, "stat:DELIVRD")
	case <-time.After(100 * time.Second): // The first regular poll would come after 120 s.
		t.Fatal("no receipt")
	}
	n.eventually("status", `"mainland": "asked"`)

	policy, err := os.ReadFile(dir + "/policy.yaml")
	n.check(err)
	edited := regexp.MustCompile(`(?m)^.*ton_1.*\n|^  - code: SMS_480010002\n.*\n.*\n`).ReplaceAll(policy, nil)
	n.check(os.WriteFile(dir+"/policy.yaml", edited, 0o600))
	doctor := "doctor --timeout 1m " + dir + "/smppbridged.yaml"
	wantParts(t, n.run(doctor), "differs from version 1", "only by asking", "no public address", "No backup is known", "have their approved texts")
	n.run("policy apply --yes " + dir + "/policy.yaml")
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(code)
	n.check(err)
	for _, c := range []struct {
		text            pdutext.Codec
		cure, inChinese string
	}{
		{pdutext.Raw(gbk), "the text is valid GBK and then matches SMS_480010001; set default_alphabet to gbk", "请将 default_alphabet 设为 gbk"},
		{pdutext.UCS2("您的订单A17已发货。"), "SMS_480010002 is approved and matches, but is not in the policy", "但尚未加入策略"},
		{pdutext.UCS2(code), "set ton_1: national", "请设置 ton_1: national"},
	} {
		if submit(c.text) == nil {
			t.Errorf("the node accepted the submit whose cure is %q", c.cure)
		}
		n.eventually("find --refused", c.cure)
		req, err := http.NewRequest(http.MethodPost, "http://"+said[4]+"/messages", strings.NewReader("q=13825551234"))
		n.check(err)
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		req.Header.Set("Accept-Language", "zh-CN")
		resp, err := http.DefaultClient.Do(req)
		n.check(err)
		page, err := io.ReadAll(resp.Body)
		n.check(err)
		n.check(resp.Body.Close())
		if !strings.Contains(string(page), c.inChinese) {
			t.Errorf("the console lacks %q:\n%s", c.inChinese, page)
		}
	}

	edited, err = os.ReadFile(dir + "/policy.yaml") // The version line has changed.
	n.check(err)
	// Alibaba Cloud would still send "5分钟", so other words are refused. Other punctuation is only reported.
	n.check(os.WriteFile(dir+"/policy.yaml", []byte(strings.Replace(string(edited), "5分钟", "3分钟", 1)), 0o600))
	apply := n.command("policy apply --yes " + dir + "/policy.yaml")
	apply.Stderr = nil
	refusal, _ := apply.CombinedOutput()
	wantParts(t, string(refusal), "phones would get another text for template SMS_480010001")
	n.check(os.WriteFile(dir+"/policy.yaml", []byte(strings.Replace(string(edited), "内有效。", "内有效！", 1)), 0o600))
	n.run("policy apply --yes " + dir + "/policy.yaml")
	wantParts(t, n.run(doctor), "is in force as version 3", "SMS_480010001 differs from the approved text", "内有效。")
	wantParts(t, n.runWithNotes("config check "+dir+"/smppbridged.yaml"), ": ok")
	if _, err := runCommand(t, "", args...); err == nil || !strings.Contains(err.Error(), "nothing was written") {
		t.Errorf("a second init: error = %v, want a refusal", err)
	}
}

// The node runs without the tests' variable, and the test follows the lines that init prints.
func TestFirstLogin(t *testing.T) {
	daemontest.SkipIfShort(t)
	t.Parallel()
	args, dir := initArgs(t, bookshop(t), "Secret0123")
	out, err := runCommand(t, "", append(args, "--yes")...)
	said := regexp.MustCompile(`(?s)smppbridged (run [^\n]+).* (user add [^\n]+).*http://([^/]+)/.*SMPPCTL_HTTP=(\S+)`).FindStringSubmatch(out)
	if err != nil || said == nil {
		t.Fatalf("init: output = %q, error = %v", out, err)
	}
	start, addUser, listener, socket := said[1], said[2], said[3], said[4]
	config := dir + "/smppbridged.yaml"
	n := &devNode{t: t, command: func(args string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), "smppctl", strings.Fields(args)...)
		cmd.Env = append(os.Environ(), "SMPPCTL_HTTP="+socket, "XDG_CONFIG_HOME="+dir)
		return cmd
	}}
	whileRunning := func(noLogin, logLine string, f func()) string {
		var log daemontest.Log
		daemon := exec.Command(daemontest.Program(t, "smppbridged"), strings.Fields(start)...)
		daemon.Env = append(os.Environ(), "SMPPBRIDGE_TEST_NO_LOGIN="+noLogin)
		daemon.Stderr = &log
		n.check(daemon.Start())
		defer daemon.Wait()
		defer daemon.Process.Kill()
		for deadline := time.Now().Add(time.Minute); !strings.Contains(log.String(), logLine); <-time.After(20 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("the log lacks %q:\n%s", logLine, log.Tail())
			}
		}
		f()
		return log.String()
	}

	wantParts(t, whileRunning("1", "node started", func() { n.run("status --http " + listener) }), "needs no login")
	whileRunning("", "node started", func() {
		wantParts(t, fmt.Sprint(runCommand(t, "", "policy", "show", "--http", listener)), "401", "user add")
		password := regexp.MustCompile(`password (\w+)`).FindStringSubmatch(n.run(addUser))[1]
		wantParts(t, n.run("policy show"), `signatures: ["青禾书店"] #`)
		login := n.command("login admin --http " + listener)
		login.Stdin = strings.NewReader(password + "\n")
		n.check(login.Run())
		n.run("policy show --http " + listener)

		added := n.runWithNotes("account add web --protocol http --sign 青禾书店")
		open := regexp.MustCompile(`(?m)^smppctl (config open api .*)`).FindStringSubmatch(added)
		if open == nil {
			t.Fatalf("account add names no command for this node:\n%s", added)
		}
		n.run(open[1] + " --dry-run")
		wantParts(t, fmt.Sprint(runCommand(t, "", "notify", "test", "--http", socket)), ": smppctl notify set --config "+config)

		const metricsNote = "Prometheus now needs a token"
		wantParts(t, n.runWithNotes("user add clerk --role view --account web"), metricsNote)
		wantParts(t, fmt.Sprint(runCommand(t, "", "doctor", "--offline", "--timeout", "1m", config)), metricsNote)
		token := n.run("user add dept --role view --account web --token")
		n.check(os.WriteFile(dir+"/dept.token", []byte(token), 0o600))
		findings, err := runCommand(t, "", "doctor", "--offline", "--timeout", "1m", "--token-file", dir+"/dept.token", config)
		if err != nil {
			t.Errorf("doctor with a limited token: error = %v, output:\n%s", err, findings)
		}
	})
	n.check(os.RemoveAll(dir + "/data"))
	whileRunning("", "has run before", func() {
		wantParts(t, fmt.Sprint(runCommand(t, "", "status", "--ready", "--http", socket)), dir+"/has-data")
		wantParts(t, fmt.Sprint(runCommand(t, "admin\nany-password\n", "login", "--http", listener)), "restore a backup")

		findings, _ := runCommand(t, "", "doctor", "--offline", "--timeout", "1m", config)
		wantParts(t, findings, "restore a backup")
		if strings.Contains(findings, "sudo") || strings.Contains(findings, "journalctl") {
			t.Errorf("doctor advises commands for the service:\n%s", findings)
		}

		// A deployment script that is run again meets nodes that still wait for their cluster.
		key, err := os.ReadFile(dir + "/access_key")
		n.check(err)
		checked, err := runCommand(t, string(key), "accesskey", "replace", "-", "--yes", "--config", config)
		if err != nil {
			t.Errorf("accesskey replace on a waiting node: error = %v, output:\n%s", err, checked)
		}
	})
}

func TestInitAnswers(t *testing.T) {
	t.Parallel()
	abroad := aliyunsim.Template{Code: "SMS_480010003", Content: "Your code is ${code}.", Type: aliyunsim.TypeInternational}
	for _, c := range []struct {
		flags, typed string
		more         []aliyunsim.Template
		want         string
	}{
		{"--yes", "", nil, "app national "},
		{"--yes", "", []aliyunsim.Template{abroad}, "app  "},
		{"--yes --mainland --account crm --queue Q-1", "", []aliyunsim.Template{abroad}, "crm national Q-1"},
		{"", "shop\nno\nQ-2\n", nil, "shop  Q-2"},
		{"", "shop\nno\nQ-SmsUp， Q-SmsReport\n", nil, "shop  Q-SmsReport Q-SmsUp"},
		{"--yes --queue Q-SmsUp --queue Q-1", "", nil, "app national Q-1 Q-SmsUp"},
		{"--yes --queue Q-SmsReport", "", nil, "app national Q-SmsReport"},
		{"--yes --queue Q-SmsUp", "", nil, "app national  Q-SmsUp"},
	} {
		args, dir := initArgs(t, bookshop(t, c.more...), "Secret0123")
		out, err := runCommand(t, c.typed, append(args, strings.Fields(c.flags)...)...)
		if err != nil {
			t.Fatalf("%+v: %s, %v", c, out, err)
		}
		if before, _, _ := strings.Cut(out, "Queue ["); !strings.Contains(before, "second cloud account") {
			t.Errorf("%+v: no note on other readers of the queue comes before the question:\n%s", c, out)
		}
		p, err := configs.LoadPolicy(dir + "/policy.yaml")
		cli.Must(err)
		queue := append(p.Queues, configs.Queue{})[0]
		got := p.Accounts[0].SystemID + " " + p.Accounts[0].TON1 + " " + strings.TrimSuffix(queue.Reports+" "+queue.Incoming, " ")
		if got != c.want {
			t.Errorf("%+v: account, ton_1 and queues = %q", c, got)
		}
		if warns := strings.Contains(out, "Without the SmsUp queue"); warns != (queue.Incoming == "") {
			t.Errorf("%+v: the note on lost replies is shown: %t", c, warns)
		}
	}
}

func TestInitWritesNothingAfterAFault(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ secret, denied, flags, want string }{
		{secret: "Wrong0123", want: "secret is wrong"},
		{secret: "Wrong0123", flags: "--lang zh", want: "Secret 有误"},
		{denied: "QuerySmsSignList", want: `permission dysms:QuerySmsSignList.*\n.*"Action": \["dysms:SendSms"`},
		{denied: "QuerySendDetails", want: "permission dysms:QuerySendDetails"},
		{flags: "--queue a/b", want: "not the name of a queue"},
		{flags: "--queue A-SmsUp,B-SmsUp", want: "not the name of a queue"},
		{flags: "--sign 别家", want: "青禾书店"},
		{flags: "--dry-run", want: "would write"},
	} {
		sim := bookshop(t)
		if c.denied != "" {
			cli.Must(sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultBusiness, Action: c.denied, Code: "isp.RAM_PERMISSION_DENY"}}))
		}
		args, dir := initArgs(t, sim, cmp.Or(c.secret, "Secret0123"))
		out, err := runCommand(t, "", append(args, strings.Fields(c.flags)...)...)
		out = fmt.Sprint(out, err)
		if _, statErr := os.Stat(dir); statErr == nil || !regexp.MustCompile(c.want).MatchString(out) || strings.Contains(out, "0123") {
			t.Errorf("%+v: output = %s, folder: %v; want no folder and no secret", c, out, statErr)
		}
	}
}
