package main

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
)

// TestMain runs the tests. Tests that start a node should call t.Parallel. They must not do so
// if they send a signal, or change the umask or the environment.
func TestMain(m *testing.M) {
	// These tests spend most of their time waiting, so run many in parallel even on a small
	// machine. The -parallel flag overrides this.
	_ = flag.Set("test.parallel", "12")
	m.Run()
	_ = os.RemoveAll(daemonBuild.dir)
}

// daemonBuild holds the result of buildDaemon, so that all tests share one build.
var daemonBuild struct {
	once   sync.Once
	dir    string
	output []byte
	err    error
}

// buildDaemon builds smppbridged with the default flags and returns its path.
func buildDaemon(t *testing.T) string {
	t.Helper()
	b := &daemonBuild
	b.once.Do(func() {
		if b.dir, b.err = os.MkdirTemp("", "smppbridged-test"); b.err == nil {
			b.output, b.err = exec.Command("go", "build", "-o", b.dir, ".").CombinedOutput()
		}
	})
	if b.err != nil {
		t.Fatalf("build: %v\n%s", b.err, b.output)
	}
	return filepath.Join(b.dir, "smppbridged")
}

// awaitForks waits until other tests have finished starting their child processes. Between fork
// and exec, a child shares the open files of the test process. The child could therefore still
// hold a stopped node's file lock and ports.
func awaitForks() {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
}
