package main

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppctl/internal/cli"
)

const siteConfig = `# The operator's comment.
node_id: n1
data_dir: %s/data
smpp: {listen: %q}
http: {listen: %q}
cluster: {listen: %q}
callback: {listen: ""}
drain_time: 0s
credentials:
  default: {source: file, file: $CREDENTIALS_DIRECTORY/access_key}
`

const sitePolicy = `signatures: [青禾书店]
templates: [{code: SMS_480010002, class: notice, text: "订单已发货。", phone_limit: false}]
routes: [{name: main, endpoint: sms.test}]
queues: [{name: reports, reports: ` + shopQueue + `, endpoint: sms.test, token_endpoint: sms.test}]
accounts: [{system_id: shop, password_hash: %q, sign_name: 青禾书店}]
`

// fakeSystemctl passes each restart to the test, and waits for its exit code.
const fakeSystemctl = `#!/bin/sh
cd "$(dirname "$0")"
case $1 in
show) cat state ;;
restart) echo > request; exit "$(cat reply)" ;;
daemon-reload) exit 1 ;;
esac
`

// A site is a node's folder, and the outside: Alibaba Cloud behind a proxy with its own CA, and systemd.
type site struct {
	*testing.T
	dir, systemd string // the folders of the node and of the fake programs
	smpp, admin  string
	network      []string // the variables that lead to the API
	callerEnv    []string // further variables of smppctl

	apiAhead atomic.Int64 // how far the API's clock is ahead of this machine's, as a time.Duration

	mu            sync.Mutex // guards the fields below
	answer        func(http.ResponseWriter, *http.Request) bool
	senders       []string // the Authorization header of each accepted SMS
	copies        bool     // whether systemd passes credentials, as it does from 247 on
	restarts      int
	beforeRestart func(n int)
	stopNode      func()
	log           daemontest.Log
}

// newSite writes the files of a node, which is stopped.
func newSite(t *testing.T) *site {
	t.Parallel()
	root, err := os.MkdirTemp("", "site") // The path of a socket must be short.
	cli.Must(err)
	t.Cleanup(func() { os.RemoveAll(root) })
	s := &site{T: t, dir: root + "/node", systemd: root + "/systemd", smpp: daemontest.FreeAddr(t), admin: daemontest.FreeAddr(t), stopNode: func() {}}
	cli.Must(os.Mkdir(s.dir, 0o700))
	cli.Must(os.MkdirAll(s.systemd+"/credentials", 0o700))
	s.write("smppbridged.yaml", fmt.Sprintf(siteConfig, s.dir, s.smpp, s.admin, daemontest.FreeAddr(t)))
	s.write("policy.yaml", fmt.Sprintf(sitePolicy, daemontest.HashOf(t, "secret")))
	s.write("access_key", "old-key\nold-secret\n")
	syscall.ForkLock.RLock() // A child process that inherits an open script would keep it from running.
	cli.Must(os.WriteFile(s.systemd+"/systemctl", []byte(fakeSystemctl), 0o700))
	cli.Must(os.WriteFile(s.systemd+"/journalctl", []byte("#!/bin/sh\ncat \"$(dirname \"$0\")/journal\"\n"), 0o700))
	syscall.ForkLock.RUnlock()
	s.serveAPI()
	return s
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *site) write(name, text string) { daemontest.WriteFile(s, s.path(name), text) }

// files returns the content of each file in the node's folder.
func (s *site) files() map[string]string {
	entries, err := os.ReadDir(s.dir)
	cli.Must(err)
	files := map[string]string{}
	for _, e := range entries {
		if content, err := os.ReadFile(s.path(e.Name())); err == nil {
			files[e.Name()] = string(content)
		}
	}
	return files
}

func (s *site) configure(lines string) {
	s.write("smppbridged.yaml", s.files()["smppbridged.yaml"]+lines)
}

// with changes the fields that mu guards.
func (s *site) with(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

// serveAPI runs the simulator behind a proxy, which leads every host name to it.
func (s *site) serveAPI() {
	signs := []aliyunsim.Sign{{Name: "青禾书店"}}
	now := func() time.Time { return time.Now().Add(time.Duration(s.apiAhead.Load())) }
	sim, err := aliyunsim.New(aliyunsim.Config{Now: now, Accounts: []aliyunsim.Account{
		{Name: "shop", Keys: []aliyunsim.Key{{ID: "old-key", Secret: "old-secret"}, {ID: "new-key", Secret: "new-secret"}}, Signs: signs,
			Templates: []aliyunsim.Template{{Code: "SMS_480010002", Content: "订单已发货。", Type: aliyunsim.TypeNotice}}, ReportQueue: shopQueue},
		{Name: "twin", Keys: []aliyunsim.Key{{ID: "twin-key", Secret: "twin-secret"}}, Signs: signs,
			Templates: []aliyunsim.Template{{Code: "SMS_990010002", Content: "订单已发货。", Type: aliyunsim.TypeNotice}}},
	}})
	cli.Must(err)
	api := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer func(http.ResponseWriter, *http.Request) bool
		s.with(func() { answer = s.answer })
		if answer != nil && answer(w, r) {
			return
		}
		response := httptest.NewRecorder()
		sim.Handler().ServeHTTP(response, r)
		if r.Header.Get("X-Acs-Action") == "SendSms" && strings.Contains(response.Body.String(), `"Code":"OK"`) {
			s.with(func() { s.senders = append(s.senders, r.Header.Get("Authorization")) })
		}
		maps.Copy(w.Header(), response.Header())
		w.Header().Set("Date", now().UTC().Format(http.TimeFormat))
		w.WriteHeader(response.Code)
		_, _ = response.Body.WriteTo(w)
	}))
	cert, err := nodefiles.SelfSigned("api", time.Hour, "sms.test", "dysmsapi.aliyuncs.com")
	cli.Must(err)
	api.TLS = &tls.Config{Certificates: []tls.Certificate{cert}}
	api.Config.ErrorLog = log.New(io.Discard, "", 0)
	api.StartTLS()
	s.Cleanup(api.Close)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { tunnel(w, api.Listener.Addr().String()) }))
	s.Cleanup(proxy.Close)
	daemontest.WriteFile(s, s.systemd+"/ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Certificate[0]})))
	s.network = []string{"HTTPS_PROXY=" + proxy.URL, "SSL_CERT_FILE=" + s.systemd + "/ca.pem"}
	s.callerEnv = []string{"HTTPS_PROXY=http://" + daemontest.FreeAddr(s)}
}

// tunnel answers a CONNECT request.
func tunnel(w http.ResponseWriter, addr string) {
	server, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	defer server.Close()
	client, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer client.Close()
	_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		_, _ = io.Copy(server, client)
		server.Close()
	}()
	_, _ = io.Copy(client, server)
}

// startService starts the node, and plays systemd until the test ends.
func (s *site) startService(passesCredentials bool) {
	daemontest.SkipIfShort(s)
	s.copies = passesCredentials
	if !s.restart() {
		s.Fatalf("the node does not start:\n%s", s.log.Tail())
	}
	cli.Must(syscall.Mkfifo(s.systemd+"/request", 0o600))
	cli.Must(syscall.Mkfifo(s.systemd+"/reply", 0o600))
	requests, err := os.OpenFile(s.systemd+"/request", os.O_RDWR, 0)
	cli.Must(err)
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			if _, err := requests.Read(make([]byte, 1)); err != nil {
				return
			}
			s.answerRestart()
		}
	})
	s.Cleanup(func() {
		requests.Close()
		serving.Wait()
		s.stopNode()
		for _, secret := range []string{"new-secret", "SECrobot", "token123"} {
			if strings.Contains(s.log.String(), secret) {
				s.Errorf("the node's log contains %s", secret)
			}
		}
	})
}

func (s *site) answerRestart() {
	var hook func(int)
	var n int
	s.with(func() {
		s.restarts++
		hook = s.beforeRestart
		n = s.restarts
	})
	if hook != nil {
		hook(n)
	}
	code := "1"
	if s.restart() {
		code = "0"
	}
	// A systemctl that a signal has ended reads no reply, so the open must not block.
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline) && s.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
		if reply, err := os.OpenFile(s.systemd+"/reply", os.O_WRONLY|syscall.O_NONBLOCK, 0); err == nil {
			_, _ = reply.WriteString(code)
			reply.Close()
			return
		}
	}
}

// restart replaces the node's process, and reports whether the new one has become ready.
func (s *site) restart() bool {
	s.stopNode()
	var output daemontest.Log
	daemon := exec.Command(daemontest.Program(s, "smppbridged"), "run", "--config", s.path("smppbridged.yaml"))
	daemon.Env = append(os.Environ(), "SMPPBRIDGE_TEST_NO_LOGIN=") // The commands use the socket.
	daemon.Env = append(daemon.Env, s.network...)
	daemon.Stderr = io.MultiWriter(&s.log, &output)
	if s.copies {
		for name, content := range s.files() {
			daemontest.WriteFile(s, s.systemd+"/credentials/"+name, content)
		}
		daemon.Env = append(daemon.Env, "CREDENTIALS_DIRECTORY="+s.systemd+"/credentials")
	}
	cli.Must(daemon.Start())
	ended := make(chan struct{})
	go func() {
		_ = daemon.Wait()
		close(ended)
	}()
	s.stopNode = func() {
		_ = daemon.Process.Signal(syscall.SIGTERM)
		<-ended
	}
	node := adminapi.Client{Addr: s.path("data/admin.sock")}
	for {
		select {
		case <-ended:
			s.recordFailure(output.String())
			return false
		case <-time.After(50 * time.Millisecond):
		}
		if status, _ := adminapi.GetStatus.Call(s.Context(), node, adminapi.Empty{}, nil); status.Ready == "ready" {
			daemontest.WriteFile(s, s.systemd+"/state", fmt.Sprintf("ActiveState=active\nMainPID=%d\n", daemon.Process.Pid))
			return true
		}
	}
}

func (s *site) recordFailure(output string) {
	var journal strings.Builder
	for line := range strings.Lines(output) {
		cli.Must(json.NewEncoder(&journal).Encode(map[string]string{"_PID": "77", "MESSAGE": strings.TrimSpace(line)}))
	}
	daemontest.WriteFile(s, s.systemd+"/journal", journal.String())
	daemontest.WriteFile(s, s.systemd+"/state", "ActiveState=failed\nMainPID=0\n")
}

// command returns smppctl, in a process group of its own as under a shell.
func (s *site) command(args string) *exec.Cmd {
	cmd := exec.CommandContext(s.Context(), "smppctl", strings.Fields(args)...)
	cmd.Dir = s.dir
	cmd.Env = slices.Concat(os.Environ(), s.callerEnv, []string{"PATH=" + s.systemd + ":" + os.Getenv("PATH")})
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd
}

// An outcome is what a command must do.
type outcome struct {
	fails    bool
	changes  string // the names of the files that differ afterwards
	restarts int
	says     []string
}

func failure(says ...string) outcome { return outcome{fails: true, says: says} }

// want runs one of the commands that change the node, and returns its output.
func (s *site) want(input, args string, want outcome) string {
	s.Helper()
	before := s.files()
	s.with(func() { s.restarts = 0 })
	cmd := s.command(args + " --config smppbridged.yaml")
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	var changed []string
	for name, content := range s.files() {
		if before[name] != content {
			changed = append(changed, name)
		}
	}
	slices.Sort(changed)
	var restarts int
	s.with(func() { restarts = s.restarts })
	if (err != nil) != want.fails || strings.Join(changed, " ") != want.changes || restarts != want.restarts {
		s.Fatalf("%s: error = %v, changed = %v, restarts = %d; want %+v\n%s", args, err, changed, restarts, want, out)
	}
	wantParts(s.T, string(out), want.says...)
	for _, secret := range []string{"-secre", "SECrobot", "token123"} {
		if strings.Contains(string(out), secret) {
			s.Errorf("%s: the output contains a secret:\n%s", args, out)
		}
	}
	return string(out)
}

// wantSending submits a message, and waits until the API has accepted it from the key.
func (s *site) wantSending(keyID string) {
	s.Helper()
	s.with(func() { s.senders = nil })
	cmd := s.command("send --account shop --phone 13800138000 --text 订单已发货。 --wait 0s --addr " + s.smpp)
	cmd.Env = append(cmd.Env, "SMPP_PASSWORD=secret")
	if out, err := cmd.CombinedOutput(); err != nil {
		s.Fatalf("send: %v\n%s", err, out)
	}
	var sender string
	for deadline := time.Now().Add(time.Minute); sender == "" && time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		s.with(func() { sender = cmp.Or(s.senders...) })
	}
	if !strings.Contains(sender, "Credential="+keyID+",") {
		s.Fatalf("the message was sent with %q, want the key %s\n%s", sender, keyID, s.log.Tail())
	}
}

// serveRobot returns the input of "notify set" for a robot that answers with the code, and its posts.
func (s *site) serveRobot(code int) (input string, posts chan string) {
	posts = make(chan string, 100)
	robot := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if strings.Contains(string(body), "测试") {
			posts <- r.URL.RawQuery
		}
		fmt.Fprintf(w, `{"errcode":%d}`, code)
	}))
	s.Cleanup(robot.Close)
	return robot.URL + "/robot/send?access_token=token123\r\nSECrobot\r\n", posts
}
