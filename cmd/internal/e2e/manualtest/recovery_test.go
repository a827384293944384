package manualtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
)

// These are the node's files. The class waits only briefly for the provider to list a lost call.
const (
	recoveryPolicy = `
classes: {notice: {resend_after: 1s}}
signatures: [青禾书店]
templates: [{code: SMS_480010002, class: notice, text: "Order ${order} is on its way."}]
routes: [{name: mainland, endpoint: %q, plain: true}]
accounts:
  - {system_id: shop, password_hash: %[2]q, sign_name: 青禾书店}
  - {system_id: lab, password_hash: %[2]q, sign_name: 青禾书店}
`
	recoveryConfig = `
data_dir: %q
smpp: {listen: %q}
http: {listen: %q}
cluster: {listen: %q}
callback: {listen: %q, secret_file: $CREDENTIALS_DIRECTORY/callback_secret}
policy: {file: policy.yaml}
credentials: {default: {source: file, file: $CREDENTIALS_DIRECTORY/access_key}}
`
)

// A server is a folder that stands for the root of a machine's file system.
type server struct {
	t          *testing.T
	root, smpp string
}

// tryShell runs a script, with the manual's paths moved into the server's folder. The test has
// neither systemd nor its user, so it starts the node itself.
func (s server) tryShell(script string) (string, error) {
	script = regexp.MustCompile(` /(etc|var/lib|backup)\b`).ReplaceAllString(script, " "+s.root+"/$1")
	cmd := exec.Command("bash", "-eo", "pipefail", "-c", "systemctl() { :; }; chown() { :; }\n"+script)
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(daemontest.Program(s.t, "smppctl"))+":"+os.Getenv("PATH"),
		"SMPPCTL_HTTP="+s.root+"/var/lib/smppbridge/admin.sock", "SMPP_PASSWORD="+daemontest.Password)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (s server) shell(script string) string {
	s.t.Helper()
	out, err := s.tryShell(script)
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

// await repeats a script until it succeeds and prints the wanted text.
func (s server) await(script, want string) {
	s.t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); ; <-time.After(200 * time.Millisecond) {
		out, err := s.tryShell(script)
		if err == nil && strings.Contains(out, want) {
			return
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("%s: output = %q, error = %v; want %q", script, out, err, want)
		}
	}
}

// start runs the node, and returns a function that kills it.
func (s server) start() (kill func()) {
	s.t.Helper()
	kill = s.launch()
	s.await("smppctl status --ready", "ready")
	return kill
}

// launch is like start, but does not wait for the node.
func (s server) launch() (kill func()) {
	s.t.Helper()
	var log daemontest.Log
	node := exec.Command(daemontest.Program(s.t, "smppbridged"), "run", "--config", s.root+"/etc/smppbridge/smppbridged.yaml")
	node.Stderr = &log
	if err := node.Start(); err != nil {
		s.t.Fatal(err)
	}
	kill = sync.OnceFunc(func() {
		_ = node.Process.Kill() // It may have ended.
		_ = node.Wait()         // The signal is its error.
		if s.t.Failed() {
			s.t.Log(log.Tail())
		}
	})
	s.t.Cleanup(kill)
	return kill
}

func (s server) submit(account, phone string) {
	s.t.Helper()
	s.shell(fmt.Sprintf("smppctl send --addr %s --account %s --phone %s --text 'Order A1 is on its way.' --wait 0s", s.smpp, account, phone))
}

func (s server) awaitDelivery(phone string) {
	s.t.Helper()
	s.await("smppctl find --since 1h --format jsonl --phone "+phone, `"state":"delivered"`)
}

// backUp follows the manual. The configuration is not the service's, so the command writes no units.
func (s server) backUp() {
	s.t.Helper()
	s.shell("mkdir -p /backup; " + strings.TrimSpace(firstBlock(s.t, "daily.md", "Back up")) + " --config /etc/smppbridge/smppbridged.yaml")
}

// firstBlock returns the first code block below a heading. Package manual checks that the Chinese
// page has the same block.
func firstBlock(t *testing.T, page, heading string) string {
	t.Helper()
	_, section, found := strings.Cut(readFiles(t, ".md")["cmd/manual/en/"+page], "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s lacks the heading %q", page, heading)
	}
	return matches(codeBlock, section)[0]
}

func newSimulator(t *testing.T) *aliyunsim.Server {
	daemontest.ClearEnvironment()
	sim, err := aliyunsim.New(aliyunsim.Config{Accounts: []aliyunsim.Account{{
		Name: "shop", Keys: []aliyunsim.Key{{ID: "sim-key", Secret: daemontest.SimSecret}}, Signs: []aliyunsim.Sign{{Name: "青禾书店"}},
		Templates: []aliyunsim.Template{{Code: "SMS_480010002", Content: "Order ${order} is on its way.", Type: aliyunsim.TypeNotice}},
	}}})
	if err != nil {
		t.Fatal(err)
	}
	return sim
}

// install writes the files of a node that sends to the simulator.
func install(t *testing.T, sim *aliyunsim.Server) server {
	s, callback := server{t: t, root: t.TempDir(), smpp: daemontest.FreeAddr(t)}, daemontest.FreeAddr(t)
	sim.SetReportURL("http://" + callback + "/callback/" + daemontest.CallbackSecret + "/smsreport")
	s.shell("mkdir -p /etc/smppbridge")
	for name, text := range map[string]string{
		"smppbridged.yaml": fmt.Sprintf(recoveryConfig, s.root+"/var/lib/smppbridge", s.smpp, daemontest.FreeAddr(t), daemontest.FreeAddr(t), callback),
		"policy.yaml":      fmt.Sprintf(recoveryPolicy, daemontest.ServeSimulator(t, sim), daemontest.HashOf(t, daemontest.Password)),
		"access_key":       "sim-key\n" + daemontest.SimSecret + "\n",
		"callback_secret":  daemontest.CallbackSecret,
	} {
		daemontest.WriteFile(t, s.root+"/etc/smppbridge/"+name, text)
	}
	return s
}

func TestOnlyServerDies(t *testing.T) {
	daemontest.SkipIfShort(t)
	const (
		sentBefore   = "13800130001" // sent before the backup
		sentAfter    = "13800130002" // waits in the backup, and the old server sends it
		neverSent    = "13800130003" // waits in the backup, and when the server dies
		acceptedLate = "13800130004" // is in no backup
		fresh        = "13800130005" // submitted to the new server
	)
	// "init --console" and "cluster add" write drop-ins, without which the service does not start.
	const dropIns = "/etc/systemd/system/smppbridged.service.d"
	sim := newSimulator(t)
	s := install(t, sim)
	kill := s.start()
	s.backUp() // the first backup, of a unit without drop-ins
	s.shell("mkdir -p " + dropIns + "; touch " + dropIns + "/key.conf")
	s.shell("smppctl user add duty1 --role admin")
	s.submit("shop", sentBefore)
	s.awaitDelivery(sentBefore)
	s.shell("smppctl pause account lab; smppctl pause all")
	s.submit("shop", sentAfter)
	s.submit("lab", neverSent)
	s.backUp()
	s.shell("smppctl resume all")
	s.submit("shop", acceptedLate)
	s.awaitDelivery(sentAfter)
	s.awaitDelivery(acceptedLate)

	kill()
	s.shell("echo cut short > /backup/state-2999-01-01-000000.sms.9-9.part-1") // It died during the next backup.
	s.shell("rm -r /etc/smppbridge /etc/systemd /var/lib/smppbridge")
	s.shell("export TMPDIR=" + s.root + "\n" + firstBlock(t, "recovery.md", "Test a backup"))
	const withConfig = `smppctl() { command smppctl "$@" --config /etc/smppbridge/smppbridged.yaml; }; `
	s.shell(asInstalled + withConfig + firstBlock(t, "recovery.md", `<a id="my-only-server-has-died"></a>Restore a single server from backup`))
	s.shell("ls " + dropIns + "/key.conf")
	s.start()

	s.await("smppctl user list", "duty1")
	s.shell("smppctl resume account lab; smppctl resume all")
	s.submit("shop", fresh)
	for _, phone := range []string{sentBefore, sentAfter, neverSent, fresh} {
		s.awaitDelivery(phone)
	}
	wantOneSMSEach(t, sim, sentBefore, sentAfter, neverSent, acceptedLate, fresh)
}

func wantOneSMSEach(t *testing.T, sim *aliyunsim.Server, phones ...string) {
	t.Helper()
	sent := map[string]int{}
	for _, sms := range sim.Ledger() {
		sent[sms.Phone]++
	}
	for _, phone := range phones {
		if sent[phone] != 1 {
			t.Errorf("%s got %d SMS, want 1", phone, sent[phone])
		}
	}
}
