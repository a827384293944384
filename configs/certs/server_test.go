package certs_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/configs/certs"
)

// serverFiles writes the certificate, key and CA files for a server with the given name.
func serverFiles(t testing.TB, a *certs.Authority, name string) certs.ServerFiles {
	t.Helper()
	f := peerFiles(t, a, issue(t, a, name, 0, hour))
	return certs.ServerFiles{Cert: f.Cert, Key: f.Key, ClientCA: f.CA}
}

// client returns a TLS client configuration. The given CA is both its trusted root and the
// issuer of its certificate.
func client(t testing.TB, a *certs.Authority) *tls.Config {
	t.Helper()
	p := issue(t, a, "bank", 0, hour)
	pair, err := tls.X509KeyPair(p.Cert, p.Key)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(caPEM(t, a))
	return &tls.Config{RootCAs: roots, ServerName: "centre", Certificates: []tls.Certificate{pair}}
}

// wantReload calls Reload and checks the result.
func wantReload(t testing.TB, c interface{ Reload() (bool, error) }, wantChanged bool, wantErr string) {
	t.Helper()
	changed, err := c.Reload()
	if changed != wantChanged || (err == nil) != (wantErr == "") || err != nil && !strings.Contains(err.Error(), wantErr) {
		t.Errorf("Reload() = %v, %v; want %v, %q", changed, err, wantChanged, wantErr)
	}
}

// After Reload, new handshakes use the latest valid certificate files. Existing connections are
// not affected.
func TestCertificatesFollowTheirFiles(t *testing.T) {
	ours, next := newAuthority(t), newAuthority(t)
	files := serverFiles(t, ours, "centre")
	files.Required = true
	s, err := certs.LoadServer(files, new(logBuffer).logger())
	if err != nil {
		t.Fatal(err)
	}
	in, out, _, err := handshake(t, s.Config(), client(t, ours))
	if err != nil {
		t.Fatal(err)
	}
	wantReload(t, s, false, "")
	p := issue(t, next, "centre", 0, 3*hour)
	put(t, files.Cert, p.Cert)
	wantReload(t, s, true, "does not match") // the key has not been replaced yet
	wantReload(t, s, false, "does not match")
	if _, _, _, err := handshake(t, s.Config(), client(t, ours)); err != nil {
		t.Errorf("the old certificate must stay in use while the new one is invalid: %v", err)
	}
	put(t, files.Key, p.Key)
	put(t, files.ClientCA, []byte("nothing"))
	wantReload(t, s, true, "no certificate in it")
	put(t, files.ClientCA, caPEM(t, next))
	wantReload(t, s, true, "")
	wantReload(t, s, false, "")
	if _, _, _, err := handshake(t, s.Config(), client(t, next)); err != nil {
		t.Errorf("handshake with the new certificate: %v", err)
	}
	if _, _, _, err := handshake(t, s.Config(), client(t, ours)); err == nil {
		t.Error("the handshake succeeded although the client trusts only the old CA")
	}
	if left := time.Until(s.NotAfter()); left < 2*hour || left > 3*hour {
		t.Errorf("time until expiry = %v, want the lifetime of the new certificate", left)
	}
	if _, err := in.Write([]byte{2}); err != nil {
		t.Error(err)
	}
	if _, err := out.Read(make([]byte, 1)); err != nil {
		t.Errorf("read from a connection opened before the reload: %v", err)
	}
	if err := os.Remove(files.Cert); err != nil {
		t.Fatal(err)
	}
	wantReload(t, s, true, "no such file")
	wantReload(t, s, false, "no such file")
}

// Run polls the certificate files and reloads them after a change. If the new files are
// invalid, Run logs the error once rather than at every poll.
func TestChangedFilesAreReloaded(t *testing.T) {
	ours := newAuthority(t)
	files := serverFiles(t, ours, "centre")
	log := new(logBuffer)
	s, err := certs.LoadServer(files, log.logger())
	if err != nil {
		t.Fatal(err)
	}
	p := issue(t, ours, "centre", 0, 20*hour)
	synctest.Test(t, func(t *testing.T) {
		done := make(chan error, 1)
		ctx, cancel := context.WithCancel(t.Context())
		go func() { done <- s.Run(ctx) }()
		put(t, files.Cert, p.Cert)
		time.Sleep(time.Minute)
		if n := strings.Count(log.String(), "not reloaded"); n != 1 {
			t.Errorf("the error was logged %d times, want once:\n%s", n, log)
		}
		put(t, files.Key, p.Key)
		time.Sleep(11 * time.Second)
		if n := strings.Count(log.String(), `msg="certificates reloaded"`); n != 1 {
			t.Errorf("logged reloads = %d, want 1", n)
		}
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	if left := time.Until(s.NotAfter()); left < 19*hour {
		t.Errorf("time until expiry = %v, want the lifetime of the new certificate", left)
	}
}

func TestServerFilesThatCannotBeUsed(t *testing.T) {
	ours := newAuthority(t)
	for _, tt := range []struct {
		name   string
		damage func(*certs.ServerFiles)
		want   string
	}{
		{"no certificate", func(f *certs.ServerFiles) { f.Cert += "x" }, "read TLS certificate: "},
		{"no key", func(f *certs.ServerFiles) { f.Key += "x" }, "read TLS key: "},
		{"no CA", func(f *certs.ServerFiles) { f.ClientCA += "x" }, "read TLS client CA: "},
		{"a key in the CA file", func(f *certs.ServerFiles) { f.ClientCA = f.Key }, "item 1 is a PRIVATE KEY, not a certificate"},
		{"wrong key", func(f *certs.ServerFiles) { f.Key = serverFiles(t, ours, "other").Key }, "does not match"},
		{"world-readable key", func(f *certs.ServerFiles) {
			if err := os.Chmod(f.Key, 0o644); err != nil {
				t.Fatal(err)
			}
		}, "mode 0644: others can read it"},
	} {
		files := serverFiles(t, ours, "centre")
		tt.damage(&files)
		if _, err := certs.LoadServer(files, new(logBuffer).logger()); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: error = %v, want %q", tt.name, err, tt.want)
		}
	}
}

// A damaged certificate anywhere in the CA file causes an error.
func TestAuthorityFilesAreReadWhole(t *testing.T) {
	a, b := newAuthority(t), newAuthority(t)
	one, two := string(caPEM(t, a)), string(caPEM(t, b))
	for _, tt := range []struct{ name, ca, want string }{
		{"two", one + two, ""},
		{"text between the certificates", "the old one:\n" + one + "\nthe new one:\n" + two, ""},
		{"no line break between the certificates", strings.TrimSpace(one) + two, "2 PEM blocks begin, but only "},
		{"second certificate truncated", one + two[:len(two)/2], "2 PEM blocks begin, but only 1 are complete"},
		{"second certificate damaged", one + strings.Replace(two, "MII", "MIX", 1), "item 2: x509: "},
		{"empty", "", "no certificate in it"},
	} {
		files := serverFiles(t, a, "centre")
		files.ClientCA = filepath.Join(t.TempDir(), "ca")
		put(t, files.ClientCA, []byte(tt.ca))
		_, err := certs.LoadServer(files, new(logBuffer).logger())
		if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: error = %v, want %q", tt.name, err, tt.want)
		}
	}
}
