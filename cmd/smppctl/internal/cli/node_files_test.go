package cli

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/runas"
)

func TestDefaultConfigIsThatOfTheLinkedNode(t *testing.T) {
	if !isMissing(adminapi.DefaultSocket) {
		t.Skip("the service may run on this machine")
	}
	home := t.TempDir()
	t.Chdir(home)
	t.Setenv("HOME", ".") // A socket's path must be short.
	t.Setenv("XDG_CONFIG_HOME", "")
	want := func(when, config string) {
		t.Helper()
		if got := DefaultConfig(); got != config {
			t.Errorf("%s: configuration = %q, want %q", when, got, config)
		}
	}
	want("without a link", runas.ServiceConfig)

	link, socket := adminapi.SocketLink(), filepath.Join("data", adminapi.SocketName)
	err := errors.Join(os.Mkdir("data", 0o700), os.MkdirAll(filepath.Dir(link), 0o700), os.Symlink(filepath.Join(home, socket), link))
	node, listenErr := net.Listen("unix", socket)
	if err := errors.Join(err, listenErr); err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	want("without a file beside the data", runas.ServiceConfig)

	config := filepath.Join(home, "smppbridged.yaml")
	if err := os.WriteFile(config, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	want("with that file", config)
}
