package backuptest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/host/backupdir"
)

const (
	// Nothing is sent, because submit pauses the route.
	policyText = `
signatures: [青禾书店]
templates: [{code: SMS_480010002, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, min: 1, max: 1000}}}]
routes: [{name: main, endpoint: %q, plain: true}]
accounts: [{system_id: shop, password_hash: %q, sign_name: 青禾书店, templates: [SMS_480010002], window: 1000000}]
`
	configText = `# The operator's comment.
node_id: %s
data_dir: %q
smpp: {listen: %q}
http: {listen: %q}
callback: {listen: %q, secret_file: $CREDENTIALS_DIRECTORY/callback_secret}
credentials: {default: {source: file, file: access_key}}
cluster:
  listen: %q
`
)

func TestMain(m *testing.M) {
	daemontest.ClearEnvironment()
	m.Run()
}

// A node has the folder that "smppctl init --dir" would write.
type node struct {
	t                   testing.TB
	dir                 string
	smpp, http, cluster string // addresses
	process             *exec.Cmd
	log                 daemontest.Log
}

// newNode writes the files of a node. The lines of "more" continue the section "cluster".
func newNode(t testing.TB, id, more string) *node {
	daemontest.SkipIfShort(t)
	free := func() string { return daemontest.FreeAddr(t) }
	n := &node{t: t, dir: t.TempDir(), smpp: free(), http: free(), cluster: free()}
	daemontest.WriteFile(t, n.config(), fmt.Sprintf(configText, id, n.dir+"/data", n.smpp, n.http, free(), n.cluster)+more)
	daemontest.WriteFile(t, n.dir+"/policy.yaml", fmt.Sprintf(policyText, free(), daemontest.HashOf(t, daemontest.Password)))
	daemontest.WriteFile(t, n.dir+"/access_key", "sim-key\n"+daemontest.SimSecret+"\n")
	daemontest.WriteFile(t, n.dir+"/callback_secret", daemontest.CallbackSecret)
	t.Cleanup(func() {
		n.kill()
		if t.Failed() {
			t.Log(n.log.Tail())
		}
	})
	return n
}

func startNode(t testing.TB, more string) *node {
	n := newNode(t, "n1", more)
	n.launch()
	n.await("status", "--ready")
	return n
}

func (n *node) config() string { return n.dir + "/smppbridged.yaml" }

func (n *node) launch() {
	n.process = exec.Command(daemontest.Program(n.t, "smppbridged"), "run", "--config", n.config())
	n.process.Stderr = &n.log
	must(n.t, n.process.Start())
}

func (n *node) kill() {
	if n.process != nil {
		_ = n.process.Process.Kill() // It may have ended.
		_ = n.process.Wait()         // The signal is its error.
	}
}

func (n *node) loseData() {
	n.kill()
	must(n.t, os.RemoveAll(n.dir+"/data"))
	must(n.t, os.RemoveAll(n.dir+"/has-data")) // Otherwise the node would wait.
	n.launch()
}

func (n *node) command(args ...string) *exec.Cmd {
	cmd := exec.Command(daemontest.Program(n.t, "smppctl"), args...)
	cmd.Env = append(os.Environ(), "SMPPCTL_HTTP="+n.dir+"/data/admin.sock", "SMPP_PASSWORD="+daemontest.Password)
	return cmd
}

func (n *node) smppctl(args ...string) string {
	n.t.Helper()
	out, err := n.command(args...).CombinedOutput()
	if err != nil {
		n.t.Fatalf("smppctl %q: %v\n%s", args, err, out)
	}
	return string(out)
}

func (n *node) await(args ...string) {
	n.t.Helper()
	eventually(n.t, fmt.Sprint("smppctl succeeds with ", args), func() bool { return n.command(args...).Run() == nil })
}

func (n *node) submit() {
	n.smppctl("pause", "route", "main")
	n.smppctl("send", "--addr", n.smpp, "--account", "shop", "--phone", "13800130001", "--text", "hello", "--wait", "0s")
}

func (n *node) submitMany(count int, text string) {
	load := exec.Command(daemontest.Program(n.t, "smppload"), "--addr", n.smpp, "--system-id", "shop", "--password", daemontest.Password,
		"--duration", "0", "--messages", fmt.Sprint(count), "--binds", "1", "--text", "{n}"+text)
	if out, err := load.CombinedOutput(); err != nil {
		n.t.Fatalf("smppload: %v\n%s", err, out)
	}
}

func (n *node) status() (s adminapi.Status) {
	n.t.Helper()
	must(n.t, json.Unmarshal([]byte(n.smppctl("status", "--json")), &s))
	return s
}

func eventually(t testing.TB, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !done(); <-time.After(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("waited in vain until", what)
		}
	}
}

func wantFailure(t *testing.T, cmd *exec.Cmd, want string) {
	t.Helper()
	wantExit(t, cmd, 1, want)
}

func wantExit(t *testing.T, cmd *exec.Cmd, code int, parts ...string) string {
	t.Helper()
	out, _ := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%q: %v, want exit code %d; output:\n%s", cmd.Args[1:], cmd.ProcessState, code, out)
	}
	wantParts(t, string(out), parts...)
	return string(out)
}

// withFullDisk limits the size of a command's files, because only root can make a small disk.
func withFullDisk(cmd *exec.Cmd) *exec.Cmd {
	limited := exec.Command("sh", append([]string{"-c", `ulimit -f 8 && exec "$@"`, "sh"}, cmd.Args...)...)
	limited.Env = cmd.Env
	return limited
}

func copyOf(t *testing.T, dir string) string {
	to := t.TempDir()
	must(t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

// lock holds the lock of a running backup until the test ends.
func lock(t *testing.T, dir string) {
	folder, err := os.Open(dir)
	must(t, err)
	t.Cleanup(func() { folder.Close() })
	must(t, syscall.Flock(int(folder.Fd()), syscall.LOCK_EX))
}

func wantParts(t *testing.T, out string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(out, part) {
			t.Errorf("%q is missing in:\n%s", part, out)
		}
	}
}

func snapshots(t *testing.T, dir string) []backupdir.Snapshot {
	t.Helper()
	list, err := backupdir.List(dir)
	must(t, err)
	return list
}

// files describes all files below dir, with the times of their last changes.
func files(t *testing.T, dir string) (list string) {
	t.Helper()
	must(t, filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			list += fmt.Sprintln(strings.TrimPrefix(path, dir), info.ModTime())
		}
		return err
	}))
	return list
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
