package console

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/smppbridged/internal/admin/access"
)

func requestOnNode(t *testing.T, configFile string) *request {
	t.Helper()
	r, _ := requestWith(t, "", nil, http.StatusOK)
	r.console.cfg.Node = "n1"
	r.console.cfg.ConfigFile = configFile
	r.console.cfg.DataDir = "/home/li/sms/data"
	return r
}

func TestNextStepOfAProblemFitsItsNode(t *testing.T) {
	const own, advice = "/home/li/sms/smppbridged.yaml", "Run sudo smppctl doctor on the node."
	const adapted = "Run smppctl doctor --config " + own + " on the node."
	for name, tt := range map[string]struct{ configFile, kind, object, want string }{
		"this node":             {own, adminapi.KindNode, "n1", adapted},
		"a route":               {own, adminapi.KindRoute, "main", adapted},
		"another node":          {own, adminapi.KindNode, "n2", advice},
		"the service":           {runas.ServiceConfig, adminapi.KindNode, "n1", advice},
		"no configuration file": {"", adminapi.KindNode, "n1", advice},
	} {
		p := adminapi.Problem{Kind: tt.kind, Object: tt.object, NextEnglish: advice}
		if got := requestOnNode(t, tt.configFile).problemRow(p).NextStep; got != tt.want {
			t.Errorf("%s: next step = %q, want %q", name, got, tt.want)
		}
	}
}

func TestAnonymousVisitorSeesPathsOnlyOnTheNode(t *testing.T) {
	for address, want := range map[string]string{"127.0.0.1": "/home/li/sms/", "::1": "/home/li/sms/", "192.0.2.7": "DIR/"} {
		r := requestOnNode(t, "/home/li/sms/smppbridged.yaml")
		r.caller = access.Caller{Address: address}
		if got := r.nodeCommand("doctor"); got != "smppctl doctor --config "+want+"smppbridged.yaml" {
			t.Errorf("visitor at %s: command = %q, want the folder %s", address, got, want)
		}
	}
}

// Each command that needs root or the node's files must be listed in node_commands.go.
func TestEachNextStepCanBeAdaptedToANode(t *testing.T) {
	needsFiles := regexp.MustCompile(`sudo smppctl|smppctl (doctor|backup|config|notify set|accesskey|user add)`)
	withPath := regexp.MustCompile(`smppctl [ -~]*? --(config|http) /home/li/sms/[\w./]+`)
	r := requestOnNode(t, "/home/li/sms/smppbridged.yaml")
	files, _ := filepath.Glob("../../../internal/wording/words/*.yaml")
	adapted := 0
	for _, file := range files {
		words, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(words)) {
			if !strings.HasPrefix(line, "next.") || !needsFiles.MatchString(line) {
				continue
			}
			adapted++
			shown := r.forThisNode(line)
			if strings.Contains(shown, "sudo") || needsFiles.MatchString(withPath.ReplaceAllString(shown, "")) {
				t.Errorf("a command lacks the node's path: %s", shown)
			}
		}
	}
	if adapted == 0 {
		t.Error("no next step has such a command")
	}
}
