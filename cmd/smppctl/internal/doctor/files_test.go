package doctor

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/wording"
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

func TestDamagedBlockIsOnlyAWarning(t *testing.T) {
	cert := newCertificate(t, x509.Certificate{}, nil)
	key, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	file := writeSecret(t, "-----BEGIN CERTIFICATE-----\nMIIB\n"+pemOf(cert)+string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	d := doctor{
		Options: Options{Words: wording.Languages()["zh"]},
		cfg:     &configs.Node{HTTP: configs.HTTP{TLS: configs.HTTPTLS{CertFile: file, KeyFile: file}}},
	}
	d.checkCertificates()
	if got := d.findings[0]; d.failed() || got.Result != Warn || !strings.Contains(got.Text, "第 1 行：PEM 块已损坏") {
		t.Errorf("doctor finds %+v, want a Chinese warning about line 1", d.findings)
	}
	warnings, err := nodefiles.Check(d.cfg)
	if err != nil || !strings.Contains(fmt.Sprint(warnings), "line 1: the PEM block is damaged") {
		t.Errorf("config check = %v, %v; want only a warning about line 1", warnings, err)
	}
}
