package nodeprocess

import (
	"os"
	"testing"
)

func TestCompleteNetworkKeepsTheCallersVariables(t *testing.T) {
	for _, name := range networkVariables {
		t.Setenv(name, "") // restores the variable after the test
		os.Unsetenv(name)
	}
	t.Setenv("https_proxy", "own")
	t.Setenv("SSL_CERT_FILE", "")
	node := Process{Env: map[string]string{"HTTPS_PROXY": "node", "NO_PROXY": "node", "SSL_CERT_FILE": "node", "SSL_CERT_DIR": "node"}}
	node.CompleteNetwork()
	for name, want := range map[string]string{"https_proxy": "own", "HTTPS_PROXY": "", "NO_PROXY": "node", "SSL_CERT_FILE": "", "SSL_CERT_DIR": "node"} {
		if got := os.Getenv(name); got != want {
			t.Errorf("%s = %q, want %q", name, got, want)
		}
	}
}
