// Package daemontest builds and starts a real smppbridged for tests, and checks logs for private
// data.
package daemontest

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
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

// programDir is shared by all test processes. It is not bin itself, because "make install" would
// then install a program with the settings of a test, such as cgo.
const programDir = "bin/test/"

// build updates a program in programDir.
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
	cmd := buildCommand(name)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return filepath.Join(root, programDir, name), nil
}

// buildCommand inherits GOFLAGS and CGO_ENABLED from "go test", and adds no settings of its own.
// It therefore finds the packages that "go test" has compiled in the build cache.
func buildCommand(name string) *exec.Cmd {
	cmd := exec.Command("go", "build", "-o", programDir, "./cmd/"+name)
	cmd.Env = callerEnvironment
	if HasRaceDetector() {
		// Only the detector needs cgo. The programs run without it, and share the cache of "make build".
		cmd.Env = slices.Concat(callerEnvironment, []string{"CGO_ENABLED=0"})
	}
	return cmd
}

// HasRaceDetector reports whether the running test was built with -race.
func HasRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}
