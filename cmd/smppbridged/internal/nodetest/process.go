package nodetest

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
)

// BuildDaemon returns the path of the program. It leaves all tests but one to LONG=1.
func BuildDaemon(t *testing.T) string {
	daemontest.SkipIfShort(t, "TestProgramSendsAMessage")
	return daemontest.Program(t, "smppbridged")
}

// StartDaemon starts the daemon without waiting for it to become ready.
func StartDaemon(t *testing.T, config string) *exec.Cmd {
	t.Helper()
	d := exec.Command(BuildDaemon(t), "run", "--config", config)
	d.Stderr = testWriter{t}
	if err := d.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.Process.Kill() })
	return d
}

// testWriter copies the daemon's log to the test log.
type testWriter struct{ t *testing.T }

func (w testWriter) Write(b []byte) (int, error) {
	w.t.Log(strings.TrimSpace(string(b)))
	return len(b), nil
}

// AwaitForks waits until other tests have finished starting their child processes. Between fork
// and exec, a child shares the open files of the test process. The child could therefore still
// hold a stopped node's file lock and ports.
func AwaitForks() {
	if CurrentBubble.Load() != nil { // No other test runs.
		return
	}
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	// The lock ends during exec, but Linux releases the files only at its end. Until then, the
	// child does not sleep and has no signal handlers.
	inExec := regexp.MustCompile(`(?s)State:\s+[RD].*SigCgt:\s+0+\n`)
	lists, _ := filepath.Glob("/proc/self/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list) // The thread or the child may have ended.
		for _, pid := range strings.Fields(string(children)) {
			for began := time.Now(); time.Since(began) < WaitTimeout; time.Sleep(time.Millisecond) {
				if status, _ := os.ReadFile("/proc/" + pid + "/status"); !inExec.Match(status) {
					break
				}
			}
		}
	}
}

// StartProcess runs smppbridged as a child process and waits until it is ready. The
// configuration and policy files are written to dir. The argument "credentials" is extra YAML
// for the configuration file.
func (s *System) StartProcess(dir, credentials string) *exec.Cmd {
	s.T.Helper()
	config, o := filepath.Join(dir, "node.yaml"), &s.Opts
	o.SMPP.Listen, o.HTTP.Listen, o.Callback.Listen = FreeAddr(s.T), FreeAddr(s.T), FreeAddr(s.T)
	Write(s.T, filepath.Join(dir, "policy.yaml"), string(o.Policy))
	Write(s.T, config, fmt.Sprintf(`
node_id: n1
data_dir: %s/data
smpp: {listen: %q}
http: {listen: %q}
callback: {listen: %q, secret: %s}
cluster: {listen: %q}
log: {level: error, format: text}
`, dir, o.SMPP.Listen, o.HTTP.Listen, o.Callback.Listen, CallbackSecret, FreeAddr(s.T))+credentials)
	process := StartDaemon(s.T, config)
	s.T.Cleanup(func() { _, _ = process.Process.Kill(), process.Wait() })
	s.Eventually("the process is ready", func() bool {
		status, _ := s.Ask(http.MethodGet, "/readyz", "")
		return status == http.StatusOK
	})
	return process
}

// StartWithProcess is like Start, but n1 runs as a separate process. The result makes n1 the leader,
// and kills it.
func (f *Three) StartWithProcess() (killLeader func()) {
	t, dir, first, s := f.T, f.T.TempDir(), f.Nodes[0], f.Nodes[1]
	config := filepath.Join(dir, "node.yaml")
	Write(t, filepath.Join(dir, "policy.yaml"), string(first.Opts.Policy))
	Write(t, filepath.Join(dir, "key"), "sim-key\n"+SimSecret+"\n")
	Write(t, config, fmt.Sprintf(hookNodeConfig, dir, FreeAddr(t), first.Opts.HTTP.Listen, first.Opts.Cluster.Listen, FreeAddr(t)))
	process := StartDaemon(t, config)
	admin := adminapi.Client{Addr: first.Opts.HTTP.Listen}
	s.Eventually("n1 is ready", func() bool {
		_, err := adminapi.GetReady.Call(t.Context(), admin, adminapi.Empty{}, nil)
		return err == nil
	})
	for _, n := range f.Nodes[1:] {
		started := n.StartLater()
		first.Join(n)
		f.AwaitStart(n, started)
	}
	return func() {
		s.MoveLeadershipTo("n1")
		Want(t, "kill error", process.Process.Kill(), nil)
		_ = process.Wait()
	}
}
