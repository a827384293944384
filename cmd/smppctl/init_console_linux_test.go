package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs"
)

func TestInitConsoleWithTheKeyOnStandardInput(t *testing.T) {
	t.Parallel()
	args, dir := initArgs(t, bookshop(t), "Secret0123")
	i := slices.Index(args, "--key-file") + 1
	key, err := os.ReadFile(args[i])
	cli.Must(err)
	args[i] = "-"
	for range 2 { // The second run repeats one that was interrupted before its last file.
		out, err := runCommand(t, string(key), append(args, "--console")...)
		if err != nil || !strings.Contains(out, " user add admin") || !strings.Contains(out, "https://") {
			t.Fatalf("output = %s, error = %v; want the way to a login", out, err)
		}
		n, err := configs.LoadNode(dir + "/smppbridged.yaml")
		cli.Must(err)
		if _, err := nodefiles.Check(n); err != nil || !n.HTTP.TLS.Used() || !strings.HasPrefix(n.HTTP.Listen, "0.0.0.0:") {
			t.Errorf("http = %+v, %v; want TLS on all addresses", n.HTTP, err)
		}
		cli.Must(os.Remove(dir + "/policy.yaml"))
	}
}

func TestStatusReady(t *testing.T) {
	for answer, want := range map[string]int{`200 {"status":"ready"}`: 0, `503 {"status":"not ready","error":"starting"}`: 1} {
		_, addr := newClusterNode(t, map[string][]string{"/readyz": {answer}, "/v1/status": {"200 {}"}})
		if out, err := runCommand(t, "", "status", "--ready", "--http", addr); exitCode(err) != want {
			t.Errorf("%s: output = %q, error = %v; want the exit code %d", answer, out, err, want)
		}
	}
}

func TestInitJoinRefusesTheFlagsOfAFirstNode(t *testing.T) {
	for flag, want := range map[string]string{"--console": "omit --console", "--account=crm": "omit --account", "--yes": "no whole token"} {
		_, err := runCommand(t, "", "init", "--join", "--dir", t.TempDir(), "--listen", daemontest.FreeAddr(t), flag)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want %q", flag, err, want)
		}
	}
}
