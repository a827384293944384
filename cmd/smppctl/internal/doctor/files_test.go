package doctor

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/configs"
)

// `smppctl doctor` and `smppctl config check` must find the same errors.
func TestAdminListenerFilesAreChecked(t *testing.T) {
	const secretKey = "http.oidc.client_secret_file"
	for _, tt := range []struct {
		name, content string
		mode          os.FileMode // 0 for a missing file
		badSecret     bool
	}{
		{"absent", "", 0, true},
		{"empty", "\r\n", 0o600, true},
		{"public", "secret", 0o644, true},
		{"private", "secret", 0o600, false},
	} {
		file := filepath.Join(t.TempDir(), tt.name)
		if tt.mode != 0 && (os.WriteFile(file, []byte(tt.content), 0o600) != nil || os.Chmod(file, tt.mode) != nil) {
			t.Fatal("cannot create", file)
		}
		d := doctor{cfg: &configs.Node{HTTP: configs.HTTP{
			TLS:  configs.HTTPTLS{CertFile: file, KeyFile: file},
			OIDC: configs.OIDC{Issuer: "https://id.example.com", ClientSecretFile: file},
		}}}
		d.checkCertificates()
		d.checkSecrets()
		_, err := nodefiles.Check(d.cfg)
		for tool, report := range map[string]string{"doctor": fmt.Sprint(d.findings), "config check": fmt.Sprint(err)} {
			for key, want := range map[string]bool{"http.tls": true, secretKey: tt.badSecret} {
				if got := strings.Contains(report, key+": "); got != want {
					t.Errorf("%s file: does %s report an error for %s? got %t, want %t; full report: %s", tt.name, tool, key, got, want, report)
				}
			}
		}
	}
}
