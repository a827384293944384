package httpcall

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

func TestAddedRootsAreBuiltIn(t *testing.T) {
	pool := x509.NewCertPool()
	for _, name := range addedRoots {
		addBuiltIn(pool, name)
	}
	var trusted []string
	for root := range bundle.Roots() {
		cert, err := x509.ParseCertificate(root.Certificate)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := cert.Verify(x509.VerifyOptions{Roots: pool, CurrentTime: cert.NotBefore}); err == nil {
			trusted = append(trusted, cert.Subject.CommonName)
		}
	}
	slices.Sort(trusted)
	if want := []string{"GlobalSign Root E46", "GlobalSign Root R46"}; !slices.Equal(trusted, want) {
		t.Errorf("trusted roots = %q, want %q", trusted, want)
	}
}

func TestProviderRoots(t *testing.T) {
	// Go loads the system's roots only once. If this test is the first to need them, it gets an old store.
	store := filepath.Join(t.TempDir(), "ca-certificates.crt")
	for root := range bundle.Roots() {
		if err := os.WriteFile(store, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}), 0o600); err != nil {
			t.Fatal(err)
		}
		break
	}
	t.Setenv("SSL_CERT_FILE", store)
	t.Setenv("SSL_CERT_DIR", t.TempDir())
	want, err := x509.SystemCertPool()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range addedRoots {
		addBuiltIn(want, name)
	}
	for _, tt := range []struct {
		file, dir string
		want      *x509.CertPool
	}{
		{"", "", want},
		{"company.pem", "", want},
		{"", "company", nil},
		{"company.pem", "company", nil},
	} {
		t.Setenv("SSL_CERT_FILE", tt.file)
		t.Setenv("SSL_CERT_DIR", tt.dir)
		if !providerRoots().Equal(tt.want) {
			t.Errorf("SSL_CERT_FILE=%q SSL_CERT_DIR=%q: wrong roots; want additions: %t", tt.file, tt.dir, tt.want != nil)
		}
	}
}
