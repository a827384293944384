package main

import (
	"bytes"
	"flag"
	"log"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppctl/internal/cli"
)

func TestMain(m *testing.M) {
	testscript.Main(isolated{m}, map[string]func(){"smppctl": main})
}

// An isolated test run has neither the caller's settings nor the token of `smppctl login`. It
// does not reach a node that runs on this machine at the default address.
// TestMain cannot remove them itself, because it also runs in each smppctl that a test starts.
type isolated struct{ *testing.M }

func (m isolated) Run() int {
	daemontest.ClearEnvironment()
	for _, name := range []string{"LANG", "LC_ALL", "LC_CTYPE", "LC_MESSAGES"} {
		os.Unsetenv(name)
	}
	empty, err := os.MkdirTemp("", "smppctl-test")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(empty)
	os.Setenv("XDG_CONFIG_HOME", empty)
	os.Setenv(cli.HTTPEnv, filepath.Join(empty, "no-node.sock"))
	_ = flag.Set("test.parallel", "6") // The tests with a node mostly wait. The -parallel flag overrides this.
	return m.M.Run()
}

// TestScripts runs testdata/*.txtar. The scripts start smppctl as a process, so they can check
// exit codes.
func TestScripts(t *testing.T) {
	daemontest.SkipIfShort(t)
	examples, err := os.ReadFile("../../configs/policy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	node, err := os.ReadFile("../../configs/smppbridged.yaml")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: "testdata",
		Setup: func(env *testscript.Env) error {
			env.Setenv(cli.HTTPEnv, os.Getenv(cli.HTTPEnv))
			if err := os.WriteFile(env.WorkDir+"/policy.yaml", examples, 0o600); err != nil {
				return err
			}
			return os.WriteFile(env.WorkDir+"/smppbridged.yaml", node, 0o600)
		},
	})
}

// runCommand runs smppctl in this process and returns its output.
func runCommand(t *testing.T, stdin string, args ...string) (string, error) {
	t.Helper()
	var out bytes.Buffer
	root := newRoot()
	root.SetArgs(args)
	root.SetIn(strings.NewReader(stdin))
	root.SetOut(&out)
	root.SetErr(&out)
	err := cli.ExecuteAndTranslate(t.Context(), root)
	return out.String(), err
}
