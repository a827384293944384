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

// TestMain runs the tests. A test that starts a node calls t.Parallel, unless it changes the whole process with a signal,
// the umask or an environment variable.
func TestMain(m *testing.M) {
	// These tests mostly wait, so more of them run at once than a small machine has cores. -parallel overrides this.
	_ = flag.Set("test.parallel", "12")
	m.Run()
	_ = os.RemoveAll(daemonBuild.dir)
}

// daemonBuild is the one build of the program that all tests share.
var daemonBuild struct {
	once   sync.Once
	dir    string
	output []byte
	err    error
}

// buildDaemon builds the program as users get it and returns its path.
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

// awaitForks waits for the processes that other tests are starting. Until its exec, such a process holds the directory lock
// and the ports of a node that has stopped.
func awaitForks() {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
}
