package nodetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cmd/internal/daemontest"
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

// awaitForks waits until other tests have finished starting their child processes. Between fork
// and exec, a child shares the open files of the test process. The child could therefore still
// hold a stopped node's file lock and ports.
func awaitForks() {
	if current.Load() != nil { // No other test runs.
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
