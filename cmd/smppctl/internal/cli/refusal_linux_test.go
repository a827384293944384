package cli

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
)

func TestTerminalAdvisesSudoIfItAvoidsTheLogin(t *testing.T) {
	screen, terminal := daemontest.OpenTerminal(t)
	defer screen.Close()
	defer terminal.Close()

	// Ordinary files stand for the sockets, because not even root can connect to them.
	const socket = "/" + adminapi.SocketName
	readable := t.TempDir()
	private := t.TempDir()
	daemontest.WriteFile(t, readable+socket, "")
	daemontest.WriteFile(t, private+socket, "")
	Must(os.Chmod(private, 0))
	t.Cleanup(func() { Must(os.Chmod(private, 0o700)) })

	errOfCommand := errors.New("cannot compare")
	const noLogin = adminapi.CauseNoLogin
	for _, tt := range []struct {
		name   string
		socket string
		cause  string
		token  string
		stderr io.Writer
		want   bool
	}{
		{"a visible socket", readable + socket, noLogin, "", terminal, true},
		{"a private data directory", private + socket, noLogin, "", terminal, true},
		{"no local node", t.TempDir() + socket, noLogin, "", terminal, false},
		{"an address in --http", "", noLogin, "", terminal, false},
		{"another refusal", readable + socket, adminapi.CauseNoUsers, "", terminal, false},
		{"more specific advice", readable + socket, noLogin, "smppb_expired", terminal, false},
		{"a pipe", readable + socket, noLogin, "", io.Discard, false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"error":"refused","cause":"`+tt.cause+`"}`, http.StatusUnauthorized)
		}))
		t.Cleanup(server.Close)
		node := adminapi.Client{Addr: server.URL, Socket: tt.socket, Tokens: adminapi.Tokens{Value: tt.token}}
		cmd := &cobra.Command{SilenceErrors: true, SilenceUsage: true, RunE: func(*cobra.Command, []string) error {
			_, err := adminapi.GetStatus.Call(t.Context(), node, adminapi.Empty{}, nil)
			return fmt.Errorf("%w: %w", errOfCommand, err)
		}}
		cmd.SetArgs([]string{})
		cmd.SetOut(io.Discard)
		cmd.SetErr(tt.stderr)
		err := ExecuteAndTranslate(t.Context(), cmd)
		if err == nil || strings.Contains(err.Error(), "sudo") != tt.want {
			t.Errorf("%s: got %v, want an error, with sudo: %t", tt.name, err, tt.want)
		}
		if !errors.Is(err, errOfCommand) {
			t.Errorf("%s: got %v, want it to wrap the error that selects the exit code", tt.name, err)
		}
	}
}
