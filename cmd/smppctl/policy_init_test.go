package main

import (
	"bytes"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alexedwards/argon2id"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/configs"
)

func TestPolicyInit(t *testing.T) {
	cfg := aliyunsim.DevConfig()
	cfg.Accounts[0].Templates[1].Status = aliyunsim.StatusNotPass
	cfg.Accounts[0].Signs[1].Status = aliyunsim.StatusNotPass
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(sim.Handler())
	defer server.Close()
	t.Chdir(t.TempDir())
	t.Setenv("CREDENTIALS_DIRECTORY", "")
	args := []string{"policy", "init", "--endpoint", server.Listener.Addr().String(), "--plain"}

	t.Setenv("ALIBABA_CLOUD_ACCESS_KEY_ID", "sim-key")
	t.Setenv("ALIBABA_CLOUD_ACCESS_KEY_SECRET", "sim-secret")
	checkPolicyInit(t, args)

	t.Setenv("ALIBABA_CLOUD_ACCESS_KEY_SECRET", "wrong-secret")
	if out, err := runCommand(t, "", args...); err == nil || out != "" {
		t.Errorf("with a wrong AccessKey secret: output = %q, error = %v; want an error and no output", out, err)
	}

	for name, text := range map[string]string{
		"node.yaml": "credentials: {default: {source: file, file: $CREDENTIALS_DIRECTORY/key}, other: {source: file, file: absent}}",
		"key":       "ALIBABA_CLOUD_ACCESS_KEY_ID=sim-key\nALIBABA_CLOUD_ACCESS_KEY_SECRET=sim-secret\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	checkPolicyInit(t, append(args, "--config", "node.yaml"))
}

func checkPolicyInit(t *testing.T, args []string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	root := newRoot()
	root.SetArgs(args)
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	if err := root.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "policy.yaml")
	if err := os.WriteFile(path, stdout.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	const want = "ok: 1 account, 1 signature, 3 templates, 1 route"
	if out, err := runCommand(t, "", "policy", "check", path); err != nil || !strings.Contains(out, want) {
		t.Fatalf("policy check = %q, %v; want %q", out, err, want)
	}
	p, _ := configs.LoadPolicy(path)
	if ok, err := argon2id.ComparePasswordAndHash(strings.Fields(stderr.String())[2], p.Accounts[0].PasswordHash); !ok {
		t.Errorf("the password in %q does not match the hash: %v", &stderr, err)
	}
	if r := p.Routes[0]; r.Endpoint != args[3] || !r.Plain {
		t.Errorf("route = %+v, want plain HTTP to the simulator's endpoint", r)
	}
}
