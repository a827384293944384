package doctor

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// newCertificate makes a certificate from a template. Without an issuer, it is self-signed.
func newCertificate(t *testing.T, template x509.Certificate, issuer *tls.Certificate) *tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template.Subject = pkix.Name{CommonName: rand.Text()}
	template.BasicConstraintsValid = true
	if template.NotAfter.IsZero() {
		template.NotAfter = time.Now().AddDate(1, 0, 0)
	}
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: &template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, &template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: append([][]byte{der}, issuer.Certificate...), PrivateKey: key, Leaf: leaf}
}

func writeSecret(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func pemOf(cert *tls.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Leaf.Raw}))
}

func listenOnLoopback(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

// lastFinding checks the route "r" with its credentials.
func lastFinding(t *testing.T, e adminapi.Endpoint, cred configs.Credential, policy *configs.Policy) Finding {
	e.Name, e.Credentials = "route r", "c"
	d := doctor{Options: Options{Timeout: time.Minute}, policy: policy, cfg: &configs.Node{Credentials: map[string]configs.Credential{"c": cred}}}
	d.checkEndpoints(t.Context(), []adminapi.Endpoint{e}, d.checkSecrets())
	return d.findings[len(d.findings)-1]
}

// The route's binds use the same TLS configuration, so this also tests which certificates a node accepts.
func TestHandshakeWithAnSMSC(t *testing.T) {
	loopback := []net.IP{net.IPv4(127, 0, 0, 1)}
	ca := newCertificate(t, x509.Certificate{IsCA: true}, nil)
	named := newCertificate(t, x509.Certificate{IPAddresses: loopback}, newCertificate(t, x509.Certificate{IsCA: true}, ca))
	misnamed := newCertificate(t, x509.Certificate{DNSNames: []string{"smsc.example.com"}}, ca)
	nameless := newCertificate(t, x509.Certificate{}, nil)
	expired := newCertificate(t, x509.Certificate{NotAfter: time.Now().Add(-time.Hour)}, nil)
	forClients := newCertificate(t, x509.Certificate{ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}, nil)
	for _, c := range []struct {
		name           string
		smsc, caFile   *tls.Certificate // An SMSC without a certificate closes the connection.
		clients        tls.ClientAuthType
		version        uint16
		result, advice string
	}{
		{name: "a CA and the name", smsc: named, caFile: ca, result: OK},
		{name: "a CA and another name", smsc: misnamed, caFile: ca, result: Fail, advice: "Use a name"},
		{name: "another CA", smsc: named, caFile: nameless, result: Fail, advice: "for its CA"},
		{name: "no ca_file", smsc: newCertificate(t, x509.Certificate{IPAddresses: loopback}, nil), result: Fail, advice: "for its CA"},
		{name: "its own without a name", smsc: nameless, caFile: nameless, result: OK},
		{name: "its own from a CA", smsc: misnamed, caFile: misnamed, result: OK},
		{name: "its own, expired", smsc: expired, caFile: expired, result: Fail, advice: "renew"},
		{name: "its own, only for clients", smsc: forClients, caFile: forClients, result: Fail, advice: "TLS server"},
		{name: "one connection", caFile: ca, result: Warn, advice: "one connection"},
		{name: "TLS 1.0", smsc: named, caFile: ca, version: tls.VersionTLS10, result: Warn, advice: "TLS 1.2"},
		{name: "an optional client certificate", smsc: named, caFile: ca, clients: tls.RequestClientCert, result: OK},
		{name: "a client certificate", smsc: named, caFile: ca, clients: tls.RequireAnyClientCert, result: Warn, advice: "stunnel"},
		{name: "the same with TLS 1.2", smsc: named, caFile: ca, clients: tls.RequireAnyClientCert, version: tls.VersionTLS12, result: Warn, advice: "stunnel"},
	} {
		l := listenOnLoopback(t)
		received := make(chan int64, 1)
		go func() {
			defer close(received)
			conn, err := l.Accept()
			if err != nil {
				return
			}
			defer conn.Close()
			if c.smsc != nil {
				config := &tls.Config{Certificates: []tls.Certificate{*c.smsc}, ClientAuth: c.clients, MinVersion: tls.VersionTLS10, MaxVersion: c.version}
				n, _ := io.Copy(io.Discard, tls.Server(conn, config))
				received <- n
			}
		}()
		cred := configs.Credential{Source: configs.SourceSMPP, File: writeSecret(t, "id\nword\n")}
		if c.caFile != nil {
			cred.CAFile = writeSecret(t, pemOf(c.caFile))
		}
		got := lastFinding(t, adminapi.Endpoint{Kind: configs.KindSMPP, Addr: l.Addr().String()}, cred, nil)
		if got.Result != c.result || !strings.Contains(got.Advice, c.advice) || c.result == OK && !strings.Contains(got.Text, "handshake") {
			t.Errorf("%s: finding = %+v, want %s with the advice %q", c.name, got, c.result, c.advice)
		}
		if n := <-received; n != 0 {
			t.Errorf("%s: the SMSC received %d bytes, want no bind", c.name, n)
		}
	}
}

func TestAdviceNamesTheSMSCsFaultyFile(t *testing.T) {
	login, damaged := writeSecret(t, "id\nword\n"), writeSecret(t, "-----BEGIN CERTIFICATE-----\nMIIB\n")
	for _, c := range []struct{ file, caFile, want string }{
		{login, damaged, damaged + " (credentials.c.ca_file)"},
		{login, damaged + ".none", damaged + ".none (credentials.c.ca_file)"},
		{login + ".none", damaged, "two lines into " + login + ".none"},
	} {
		cred := configs.Credential{Source: configs.SourceSMPP, File: c.file, CAFile: c.caFile}
		d := doctor{cfg: &configs.Node{Credentials: map[string]configs.Credential{"c": cred}}}
		d.checkSecrets()
		if got := d.findings[0]; got.Result != Fail || !strings.Contains(got.Advice, c.want) {
			t.Errorf("%+v: finding = %+v", c, got)
		}
	}
}
