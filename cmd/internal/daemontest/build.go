// Package daemontest builds and starts a real smppbridged for tests, and checks logs for private
// data.
package daemontest

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// Program returns the path of a program, such as "smppbridged", built from the current sources.
func Program(t testing.TB, name string) string {
	t.Helper()
	once, _ := builds.LoadOrStore(name, sync.OnceValues(func() (string, error) { return build(name) }))
	path, err := once.(func() (string, error))()
	if err != nil {
		t.Fatalf("build %s: %v", name, err)
	}
	return path
}

var builds sync.Map // one call of build for each program

// build updates a program in the folder bin, with the flags of "make build". So all test
// processes share one build, and they test the program that users get. Quick tests can have
// other flags (QUICK in the Makefile), so their programs go to bin/quick.
func build(name string) (string, error) {
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "smppbridge").Output()
	if err != nil {
		return "", err
	}
	root := strings.TrimSpace(string(out))
	// "go test" reuses a result until a file changes that the test process itself has seen.
	for _, dir := range []string{"bridge", "cluster", "cmd", "configs", "smpp", "store"} {
		if err := filepath.WalkDir(filepath.Join(root, dir), func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
			return "", err
		}
	}
	lock, err := os.Open(root) // Its lock makes test processes build one after another.
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return "", err
	}
	bin := "bin/"
	if testing.Short() {
		bin = "bin/quick/"
	}
	cmd := exec.Command("go", "build", "-trimpath", "-o", bin, "./cmd/"+name)
	cmd.Dir, cmd.Env = root, slices.Concat(callerEnvironment, []string{"CGO_ENABLED=0"})
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return filepath.Join(root, bin, name), nil
}
