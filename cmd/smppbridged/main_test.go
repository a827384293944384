package main

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cmd/internal/daemontest"
)

// TestMain runs the tests in fake time in turn, and then the parallel ones in real time.
func TestMain(m *testing.M) {
	// Tests in real time mostly wait, so many fit on a small machine. The -parallel flag overrides this.
	_ = flag.Set("test.parallel", "12")
	daemontest.ClearEnvironment()
	m.Run()
}

// These are short names for the parts of daemontest that most tests use.
var (
	write, listenLow, hashOf = daemontest.WriteFile, daemontest.ListenLow, daemontest.HashOf
	retryEvery, wait         = daemontest.RetryEvery, daemontest.Sleep
)

type logBuffer = daemontest.Log

func buildDaemon(t *testing.T) string {
	daemontest.SkipIfShort(t, "TestProgramSendsAMessage")
	return daemontest.Program(t, "smppbridged")
}

// mustReceive receives a value from ch, or fails the test after a timeout.
func mustReceive[T any](t *testing.T, ch <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-ch:
		return v
	case <-time.After(waitTimeout):
		t.Fatalf("timed out waiting for: %s", what)
	}
	panic("not reached")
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
			for began := time.Now(); time.Since(began) < waitTimeout; time.Sleep(time.Millisecond) {
				if status, _ := os.ReadFile("/proc/" + pid + "/status"); !inExec.Match(status) {
					break
				}
			}
		}
	}
}
