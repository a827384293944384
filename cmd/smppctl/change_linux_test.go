package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs/shell"
)

const (
	replaceKey = "accesskey replace - --yes"
	newKey     = "\ufeffAccessKey ID,AccessKey Secret\r\nnew-key,new-secret\r\n"
)

func TestAccessKeyIsCheckedBeforeItIsReplaced(t *testing.T) {
	s := newSite(t)
	s.startService(true)
	s.write("policy.yaml", strings.Replace(s.files()["policy.yaml"], "SMS_48", "SMS_99", 1)) // not the active policy
	s.want("new-key\nnew-secre\n", replaceKey+" --force", failure("secret is wrong"))
	s.want("no-key\nnew-secret\n", replaceKey+" --force", failure("does not know this AccessKey ID"))
	s.want("twin-key\ntwin-secret\n", replaceKey, failure("another cloud account", "SMS_480010002", "Queue reports", "--force"))
	s.want("twin-key\ntwin-secret\n", replaceKey+" --lang zh", failure("另一个云账号"))
	s.want("twin-key\ntwin-secret\n", replaceKey+" --force --dry-run", outcome{says: []string{"--force accepts it", "dry run"}})
	for _, action := range []string{"QuerySmsTemplateList", "QuerySendDetails", "QueryTokenForMnsQueue"} {
		s.with(func() { s.answer = answering(action, http.StatusForbidden, `{"Code":"NoPermission"}`) })
		s.want(newKey, replaceKey, failure("in the RAM console", "--force"))
		s.want(newKey, replaceKey+" --force --dry-run", outcome{says: []string{"--force accepts it"}})
	}
	s.with(func() { s.answer = nil })
	s.wantSending("old-key")

	s.want(newKey, replaceKey, outcome{changes: "access_key", restarts: 1, says: []string{"accepts the new", "doctor --send", "smppctl backup"}})
	s.wantSending("new-key")
	s.want(newKey, replaceKey, outcome{says: []string{"already have"}})
}

func TestTheKeyInUseIsNotCalledNew(t *testing.T) {
	const sameKey = "AccessKey ID,AccessKey Secret\nold-key,old-secret\n"
	s := newSite(t)
	s.callerEnv = s.network
	wantSame := func(input, args string, want outcome) {
		t.Helper()
		want.says = append(want.says, "AccessKey that the node already has")
		if out := s.want(input, args, want); strings.Contains(out, "new AccessKey") || strings.Contains(out, "disable the old key") {
			t.Errorf("%s calls the key new:\n%s", args, out)
		}
	}
	keep := []string{"Do not disable this key"}
	wantSame(sameKey, replaceKey, outcome{changes: "access_key", says: keep})
	wantSame("old-key\nold-secre\n", replaceKey, failure("secret is wrong"))

	// The running node's key counts, not that in its file.
	s.startService(true)
	s.write("access_key", newKey)
	wantSame(sameKey, replaceKey+" --dry-run", outcome{says: keep})
	s.want(newKey, replaceKey, outcome{restarts: 1, says: []string{"accepts the new AccessKey", "disable the old key"}})
}

// The operator has already copied the corrected file, so only systemd's copy shows the difference.
func TestACorrectedSecretRestartsTheService(t *testing.T) {
	s := newSite(t)
	s.write("access_key", "new-key\nnew-secre\n")
	s.startService(true)
	s.write("access_key", newKey)
	s.want(newKey, replaceKey, outcome{restarts: 1})
	s.wantSending("new-key")
}

func TestANodeThatReadsItsOwnFilesIsRestartedOnlyForSettings(t *testing.T) {
	s := newSite(t)
	s.startService(false)
	s.want(newKey, replaceKey, outcome{changes: "access_key", says: []string{"runs with these files"}})
	robot, posts := s.serveRobot(0)
	s.want(robot, "notify set --yes --daily-at 9：00", outcome{changes: "robot smppbridged.yaml", restarts: 1, says: []string{`daily_at: "09:00"`, "test post"}})
	if query := <-posts; !strings.Contains(query, "sign=") {
		t.Errorf("query = %s, want a signed post", query)
	}
	s.wantSending("new-key")

	refusing, _ := s.serveRobot(310000)
	s.want(refusing, "notify set --yes", failure("310000", "was not restarted"))
	other, posts := s.serveRobot(0)
	s.want(other, "notify set --yes", outcome{changes: "robot"})
	if len(posts) != 1 {
		t.Errorf("the new robot has got %d tests, want 1", len(posts))
	}

	// An edit, or an interrupted run, has left the node behind its files.
	s.write("smppbridged.yaml", strings.Replace(s.files()["smppbridged.yaml"], "09:00", "10:00", 1))
	s.want("", "notify set --yes --daily-at 10:00", outcome{restarts: 1, says: []string{"also applies"}})
	s.write("smppbridged.yaml", strings.Replace(s.files()["smppbridged.yaml"], "cluster: {", "# A backup:\ncluster: {bootstrap: false, ", 1))
	s.want(other, "notify set --yes", outcome{})
}

func TestARobotThatIsACredentialNeedsARestart(t *testing.T) {
	s := newSite(t)
	first, _ := s.serveRobot(0)
	s.write("bot", first)
	s.configure("notify: {url_file: $CREDENTIALS_DIRECTORY/bot}\n")
	s.startService(true)
	cli.Must(s.command("drain --force --http data/admin.sock").Run())
	second, posts := s.serveRobot(0)
	s.want(second, "notify set --yes", outcome{changes: "bot", restarts: 1, says: []string{"ends the drain"}})
	if len(posts) != 1 {
		t.Errorf("the new robot has got %d tests, want 1", len(posts))
	}
}

func TestABrokenEditPreventsTheRestart(t *testing.T) {
	s := newSite(t)
	s.startService(true)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	cli.Must(err)
	defer taken.Close()
	config := s.files()["smppbridged.yaml"]
	for edit, want := range map[string]string{
		"log: {levle: info}":                              "levle",
		"policy: {file: missing.yaml}":                    "missing.yaml",
		"notify: {url_file: policy.yaml}":                 "notify.url_file",
		"notify: {url_file: $CREDENTIALS_DIRECTORY/gone}": "gone",
		fmt.Sprintf("cmpp: {listen: %q}", taken.Addr()):   "another program",
		"cmpp: {listen: '127.0.0.1:799'}":                 "above 1023",
	} {
		s.write("smppbridged.yaml", config+edit+"\n")
		s.want(newKey, replaceKey, failure(want))
	}
	s.write("smppbridged.yaml", strings.Replace(config, "node_id: n1", "node_id: n2", 1))
	s.want(newKey, replaceKey, failure("node_id differs"))
	s.write("smppbridged.yaml", config)
	s.write("access_key", "old-key\nwrong\n")
	s.want("", "config open cmpp --yes "+daemontest.FreeAddr(t), failure("unchecked key"))
	s.wantSending("old-key")
}

func TestAFailedStartIsRolledBack(t *testing.T) {
	s := newSite(t)
	s.startService(true)
	addr := daemontest.FreeAddr(t)
	s.with(func() {
		s.beforeRestart = func(int) { // Another program takes the port after the check.
			if l, err := net.Listen("tcp", addr); err == nil {
				t.Cleanup(func() { l.Close() })
			}
		}
	})
	s.want("", "config open cmpp --yes "+addr, outcome{fails: true, restarts: 2, says: []string{"address already in use", "runs with them again"}})
	s.wantSending("old-key")

	// The old files fail too.
	s.with(func() { s.beforeRestart = func(int) { s.write("access_key", "") } })
	s.want("", "config open cmpp --yes "+daemontest.FreeAddr(t), outcome{fails: true, changes: "access_key", restarts: 2, says: []string{"may not be sending. Run now: smppctl doctor --config"}})
}

func TestTheRollbackOutlastsSignalsAndALostTerminal(t *testing.T) {
	s := newSite(t)
	s.startService(true)
	before := s.files()
	refusing, _ := s.serveRobot(310000)
	cmd := s.command("notify set --yes --config smppbridged.yaml")
	var complaint strings.Builder
	cmd.Stdin = strings.NewReader(refusing)
	cmd.Stderr = &complaint
	screen, err := cmd.StdoutPipe()
	cli.Must(err)
	s.with(func() {
		s.beforeRestart = func(int) {
			screen.Close()
			for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGHUP, syscall.SIGTERM, syscall.SIGINT} {
				_ = syscall.Kill(-cmd.Process.Pid, signal)
			}
		}
		cli.Must(cmd.Start())
	})
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 1 || !maps.Equal(s.files(), before) {
		t.Errorf("error = %v, files = %v; want the exit code 1 and the old files", err, s.files())
	}
	wantParts(t, complaint.String(), "310000", "runs with them again")
	s.wantSending("old-key")
}

func TestOpenedPortsWork(t *testing.T) {
	s := newSite(t)
	s.startService(true)
	api := daemontest.FreeAddr(t)
	s.want("", "config open api --yes "+api, outcome{changes: "smppbridged.yaml", restarts: 1, says: []string{"http://" + api}})
	const open = "config open api --yes --name sms.example.com"
	s.want("", open, outcome{changes: "api.crt api.key smppbridged.yaml", restarts: 1, says: []string{"only HTTPS", "https://sms.example.com:"}})
	if out := s.want("", open, outcome{}); strings.Contains(out, "only HTTPS") {
		t.Errorf("the second run warns again:\n%s", out)
	}
	s.want("", "config open console --yes", outcome{changes: "console.crt console_key smppbridged.yaml", restarts: 1,
		says: []string{"Prometheus, /readyz checks, and smppctl", "smppctl user add"}})

	out, _ := s.command("status --ca-file console.crt --http https://" + s.admin).CombinedOutput()
	wantParts(t, string(out), "401")
	s.write("list.csv", "13800138000\n")
	const send = "send --list list.csv --account shop --template SMS_480010002 --yes --http data/admin.sock"
	plain := s.command(send + " --wait 1s --api " + api)
	plain.Env = append(plain.Env, "SMPP_PASSWORD=secret")
	out, _ = plain.CombinedOutput()
	wantParts(t, string(out), "accepts only HTTPS", "--ca-file")
	list := s.command(send + " --ca-file api.crt --api https://" + api)
	list.Env = append(list.Env, "SMPP_PASSWORD=secret")
	if out, err := list.CombinedOutput(); err != nil {
		t.Errorf("send --list: %v\n%s", err, out)
	}
}

func TestARenewedCertificateIsServedAtOnce(t *testing.T) {
	s := newSite(t)
	api := daemontest.FreeAddr(t)
	s.configure("api: {listen: '" + api + "', tls: {cert_file: api.crt, key_file: api.key}}\n")
	open := "config open api --yes --name [fd00::9] " + api
	s.want("", open, outcome{changes: "api.crt api.key", says: []string{"https://[fd00::9]:"}})
	s.startService(false)
	removeFiles := func() {
		cli.Must(os.Remove(s.path("api.crt")))
		cli.Must(os.Remove(s.path("api.key")))
	}
	removeFiles()
	s.want("", open+" --dry-run --lang zh", outcome{says: []string{"只信任旧证书", "需要重启"}})
	s.want("", open, outcome{changes: "api.crt api.key", restarts: 1, says: []string{"trust only an earlier one", "runs with these files"}})
	conn, err := tls.Dial("tcp", api, &tls.Config{InsecureSkipVerify: true})
	cli.Must(err)
	served := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: conn.ConnectionState().PeerCertificates[0].Raw})
	conn.Close()
	if string(served) != s.files()["api.crt"] {
		t.Error("the node serves the old certificate")
	}

	// Only the first restart fails. The second one needs a certificate too.
	removeFiles()
	keys := []string{"", s.files()["access_key"]}
	s.with(func() { s.beforeRestart = func(n int) { s.write("access_key", keys[n-1]) } })
	s.want("", open, outcome{fails: true, changes: "api.crt api.key", restarts: 2, says: []string{"certificate stays", "runs with them again"}})
}

func TestACertificateForAFormerAddressIsReported(t *testing.T) {
	s := newSite(t)
	api := daemontest.FreeAddr(t)
	pair, err := nodefiles.SelfSigned("former", 365*24*time.Hour, "203.0.113.9")
	cli.Must(err)
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	cli.Must(err)
	s.write("api.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]})))
	s.write("api.key", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	const files = "tls: {cert_file: api.crt, key_file: api.key}"
	s.configure("api: {listen: '" + api + "', " + files + "}\n")
	s.write("smppbridged.yaml", strings.Replace(s.files()["smppbridged.yaml"], "http: {", "http: {"+files+", ", 1))

	out, _ := s.command("doctor --offline smppbridged.yaml").CombinedOutput()
	wantParts(t, string(out), "config open api "+shell.Quote(api), "config open console "+shell.Quote(s.admin))
	open := "config open api " + api + " --yes"
	s.want("", open, outcome{says: []string{"this machine lacks: 203.0.113.9", "must then trust", s.path("api.key")}})

	cli.Must(os.Remove(s.path("api.crt")))
	cli.Must(os.Remove(s.path("api.key")))
	s.want("", open, outcome{changes: "api.crt api.key"})
	if out := s.want("", open, outcome{}); strings.Contains(out, "this machine lacks") {
		t.Errorf("the new certificate gets the warning too:\n%s", out)
	}
}

func TestANodeOutsideSystemdIsNotRestarted(t *testing.T) {
	s := newSite(t)
	s.startService(false)
	daemontest.WriteFile(t, s.systemd+"/state", "ActiveState=active\nMainPID=1\n") // The service runs another node.
	robot, posts := s.serveRobot(0)
	s.want(robot, "notify set --yes", outcome{changes: "robot smppbridged.yaml", says: []string{"Restart its container", "notify test --http " + s.path("data/admin.sock")}})
	if len(posts) > 0 {
		t.Error("smppctl has posted the test itself")
	}
}

func TestAStoppedNodeGetsItsFiles(t *testing.T) {
	s := newSite(t)
	s.want(newKey, "accesskey replace -", failure("add --yes"))
	s.want("new-key\n", replaceKey, failure("cannot read an AccessKey: "))
	s.want("", "accesskey replace new-secret --yes", failure("cannot read an AccessKey"))
	s.want("token123", "notify set --yes", failure("webhook URL"))
	s.want("token123", "notify set --yes --lang zh", failure("第一行"))
	s.want("", "notify set --yes --daily-at 09:00", failure("webhook URL"))
	s.want("a b c", "notify set --yes", failure("the first line must be"))
	s.want("", "notify set --yes --daily-at 25:00", failure("00:00 to 23:59"))
	s.want("", "config open smpp --yes", failure("api, cmpp or console"))
	s.want("", "config open api --yes 203.0.113.1", failure("an address of this machine"))
	s.want("", "config open api --yes --lang zh http://host/", failure("必须是端口"))
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	cli.Must(err)
	defer taken.Close()
	s.want("", "config open api --yes "+taken.Addr().String(), failure("another program"))
	s.want("", "config open console --dry-run", outcome{says: []string{"0.0.0.0:", "dry run"}})

	robot, _ := s.serveRobot(0)
	s.want(robot, "notify set --yes --daily-at 09:00", outcome{changes: "robot smppbridged.yaml", says: []string{"smppbridged run --config"}})
	s.want("", "notify set --yes --daily-at none", outcome{changes: "smppbridged.yaml"})
	if config := s.files()["smppbridged.yaml"]; strings.Contains(config, "daily_at") || !strings.HasPrefix(config, "# The operator's comment.") {
		t.Errorf("configuration = %s, want its comment and no daily_at", config)
	}

	// The node would refuse the file, and its mode must stay.
	cli.Must(os.Chmod(s.path("robot"), 0o644))
	other, _ := s.serveRobot(0)
	s.want(other, "notify set --yes", failure("chmod 0600", "old files are restored"))
}

func TestForceNeverAcceptsAWrongSecret(t *testing.T) {
	s := newSite(t)
	s.want(newKey, replaceKey, failure("Route main", "--force")) // The caller's proxy does not answer.
	s.want(newKey, replaceKey+" --force", outcome{changes: "access_key"})

	s.callerEnv = s.network
	s.configure("policy: {file: ''}\n")
	s.write("smppbridged.yaml", strings.Replace(s.files()["smppbridged.yaml"], "cluster: {", "cluster: {insecure: true, ", 1))
	s.want("old-key\nold-secret\n", replaceKey, failure("policy is unknown"))
	s.want("old-key\nold-secre\n", replaceKey+" --force", failure("secret is wrong"))
	s.want("old-key\nold-secret\n", replaceKey+" --force", outcome{changes: "access_key", says: []string{"other members"}})

	s.write("smppbridged.yaml", "data_dir: "+s.path("data")+"\ncredentials: {default: {source: env}}\n")
	s.want(newKey, replaceKey+" --force", failure(`the source "env"`))
}

func TestForceOverridesOtherRefusals(t *testing.T) {
	s := newSite(t)
	s.callerEnv = s.network
	refuse := func(code string) {
		s.with(func() { s.answer = answering("QuerySmsTemplateList", http.StatusBadRequest, `{"Code":"`+code+`"}`) })
	}
	forced := outcome{says: []string{"--force accepts it"}}
	for _, code := range []string{"isv.PRODUCT_UN_SUBSCRIPT", "isv.ACCOUNT_NOT_EXISTS", "isv.DENY_IP_RANGE", "InvalidAccessKeyId.AccessPolicyDenied"} {
		refuse(code)
		s.want(newKey, replaceKey, failure(code, "add --force"))
		s.want(newKey, replaceKey+" --force --dry-run", forced)
	}
	for _, code := range []string{"InvalidAccessKeyId.Inactive", "InvalidAccessKeyId"} {
		refuse(code)
		s.want(newKey, replaceKey+" --force", failure("refuses the new AccessKey"))
	}
	s.configure("policy: {file: ''}\n") // The endpoint is guessed.
	refuse("isv.PRODUCT_UN_SUBSCRIPT")
	s.want(newKey, replaceKey+" --force", outcome{changes: "access_key", says: []string{"PRODUCT_UN_SUBSCRIPT"}})
}

func TestATerminalDoesNotShowTheAccessKey(t *testing.T) {
	s := newSite(t)
	s.callerEnv = s.network
	screen, terminal := daemontest.OpenTerminal(t)
	defer screen.Close()
	cmd := s.command(replaceKey + " --config smppbridged.yaml")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = terminal, terminal, terminal
	cli.Must(cmd.Start())
	terminal.Close()
	shown := bufio.NewReader(screen)
	for _, answer := range []string{"new-key", "new-secret"} {
		if answer == "new-secret" { // The echo is on between the questions, until the second has been shown.
			_, _ = shown.ReadString('\n')
			_, _ = shown.ReadString(':')
		}
		waitForNoEcho(t, screen)
		fmt.Fprintln(screen, answer)
	}
	out, _ := io.ReadAll(shown) // Linux returns EIO after the program exits.
	if err := cmd.Wait(); err != nil || strings.Contains(string(out), "new-secret") || s.files()["access_key"] != "new-key\nnew-secret\n" {
		t.Errorf("error = %v, access_key = %q; want the new key, and no secret in:\n%s", err, s.files()["access_key"], out)
	}
}

func waitForNoEcho(t *testing.T, screen *os.File) {
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		settings, err := unix.IoctlGetTermios(int(screen.Fd()), unix.TCGETS)
		cli.Must(err)
		if settings.Lflag&unix.ECHO == 0 {
			return
		}
	}
	t.Fatal("the terminal echoes the input")
}

// The API checks the timestamp first, and a node sends despite a wrong clock.
func TestAWrongClockHidesNoWrongSecret(t *testing.T) {
	s := newSite(t)
	s.callerEnv = s.network
	s.apiAhead.Store(int64(8 * time.Hour))
	s.want("new-key\nnew-secre\n", replaceKey+" --force", failure("secret is wrong"))
	s.want(newKey, replaceKey, outcome{changes: "access_key"})
}

func TestATerminalIsAsked(t *testing.T) {
	s := newSite(t)
	for _, c := range []struct{ answer, want string }{{"", "nothing has changed"}, {"y", "One step remains"}} {
		screen, terminal := daemontest.OpenTerminal(t)
		cmd := s.command("notify set --config smppbridged.yaml")
		cmd.Stdin, cmd.Stdout, cmd.Stderr = terminal, terminal, terminal
		fmt.Fprintf(screen, "https://robot.test/robot/send?access_token=a\nSEC1\n%s\n", c.answer)
		cli.Must(cmd.Start())
		terminal.Close()
		out, _ := io.ReadAll(screen) // Linux returns EIO after the program exits.
		screen.Close()
		err := cmd.Wait()
		wantParts(t, string(out), "webhook URL (not shown)", "Continue? [y/N]", c.want)
		isWritten := s.files()["robot"] == "https://robot.test/robot/send?access_token=a\nSEC1\n"
		if agreed := c.answer == "y"; isWritten != agreed || (err == nil) != agreed {
			t.Errorf("answer %q: written = %t, error = %v", c.answer, isWritten, err)
		}
	}
}

// serveFakeNode plays a node that gives every request the same response.
func (s *site) serveFakeNode(answer string) {
	cli.Must(os.Mkdir(s.path("data"), 0o700))
	socket, err := net.Listen("unix", s.path("data/admin.sock"))
	cli.Must(err)
	node := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, answer)
	})}
	go func() { _ = node.Serve(socket) }()
	s.Cleanup(func() { node.Close() })
}

func TestAClustersOtherMembersAreNamed(t *testing.T) {
	s := newSite(t)
	s.serveFakeNode(`{"node":"n1","addr":"10.0.0.1:7775","members":[{"node":"n1","addr":"10.0.0.1:7775"},{"node":"n2","addr":"10.0.0.2:7775"}]}`)
	s.want("", "config open console --yes", failure("cluster.advertise differs"))
	s.write("smppbridged.yaml", strings.Replace(s.files()["smppbridged.yaml"], "cluster: {", "cluster: {insecure: true, advertise: '10.0.0.1:7775', ", 1))
	s.want("", "config open console --yes --insecure", outcome{changes: "smppbridged.yaml", says: []string{"one at a time: n2 (10.0.0.2:7775)\n", "One step remains", "unencrypted"}})
}

func TestAdviceNamesTheCommands(t *testing.T) {
	s := newSite(t)
	s.callerEnv = s.network
	s.write("access_key", "old-key\nwrong\n")
	s.configure("api: {listen: '" + daemontest.FreeAddr(t) + "', tls: {cert_file: api.crt, key_file: api.key}}\n")
	s.write("policy.yaml", strings.ReplaceAll(s.files()["policy.yaml"], "queues:", "#"))
	out, _ := s.command("doctor --timeout 1m smppbridged.yaml").CombinedOutput()
	wantParts(t, string(out), "smppctl accesskey replace", "smppctl notify set", "smppctl config open api --config smppbridged.yaml")
	s.want("", "config open api --yes", outcome{changes: "api.crt api.key smppbridged.yaml"})

	n := &devNode{t: t, showsErrors: true, command: s.command}
	for _, guess := range []string{"key rotate", "key replace", "key --help"} {
		if out, _ := n.tryOnTerminal(guess); !strings.Contains(out, "AccessKey") || !strings.Contains(out, "smppctl accesskey replace") {
			t.Errorf("%s = %q, want the command for the AccessKey", guess, out)
		}
	}
}
