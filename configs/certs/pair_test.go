package certs_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"math/big"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"smppbridge/configs/certs"
)

// A link is a certificate of a chain.
type link struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	text string // the certificate in PEM
}

// newLink makes a CA unless the name begins with "leaf". Without an issuer, the certificate is self-signed.
func newLink(t *testing.T, name string, issuer *link) *link {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	l := &link{key: key, cert: &x509.Certificate{
		SerialNumber: big.NewInt(0x1234567), Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(hour),
		BasicConstraintsValid: true, IsCA: !strings.HasPrefix(name, "leaf"),
	}}
	if issuer == nil {
		issuer = l
	}
	l.cert.Raw, err = x509.CreateCertificate(rand.Reader, l.cert, issuer.cert, key.Public(), issuer.key)
	if err != nil {
		t.Fatal(err)
	}
	l.text = encode("CERTIFICATE", l.cert.Raw)
	return l
}

func encode(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

func (l *link) keyDER(t *testing.T) []byte {
	t.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(l.key)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func (l *link) keyPEM(t *testing.T) string { return encode("PRIVATE KEY", l.keyDER(t)) }

func writePair(t *testing.T, cert, key string) certs.ServerFiles {
	t.Helper()
	dir := t.TempDir()
	files := certs.ServerFiles{Cert: filepath.Join(dir, "site.crt"), Key: filepath.Join(dir, "site key")}
	put(t, files.Cert, []byte(cert))
	put(t, files.Key, []byte(key))
	return files
}

// served returns the names in the chain that a client receives. A "?" is one that package x509 refuses.
func served(t *testing.T, s *certs.Server) string {
	t.Helper()
	config, err := s.Config().GetConfigForClient(new(tls.ClientHelloInfo))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, der := range config.Certificates[0].Certificate {
		name := "?"
		if cert, err := x509.ParseCertificate(der); err == nil {
			name = cert.Subject.CommonName
		}
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

func TestChainsAsPeopleHaveThem(t *testing.T) {
	rootLink := newLink(t, "root", nil)
	issuerLink := newLink(t, "issuer", rootLink)
	leafLink := newLink(t, "leaf", issuerLink)
	root, issuer, leaf, key := rootLink.text, issuerLink.text, leafLink.text, leafLink.keyPEM(t)
	other := newLink(t, "other", nil).text
	unended := strings.TrimSpace
	prefixed := func(prefix, text string) string {
		return regexp.MustCompile(`(?m)^(.)`).ReplaceAllString(text, prefix+"$1")
	}
	lines := strings.SplitAfter(issuer, "\n")
	negativeSerial := bytes.Replace(issuerLink.cert.Raw, []byte{2, 4, 0x01, 0x23}, []byte{2, 4, 0x81, 0x23}, 1)
	afterLeaf := strings.Count(leaf, "\n") + 1
	for _, c := range []struct {
		name, cert, want string
		damagedLine      int
	}{
		{"in order", leaf + issuer + root, "leaf issuer root", 0},
		{"reversed", root + issuer + leaf, "leaf issuer root", 0},
		{"reversed CAs", leaf + root + issuer, "leaf issuer root", 0},
		{"an unrelated CA", other + issuer + leaf, "leaf issuer other", 0},
		{"the CAs twice", leaf + issuer + root + issuer + root, "leaf issuer root issuer root", 0},
		{"headings", "--- BEGIN server certificate ---\n" + leaf + "--- END server certificate ---\n" + issuer, "leaf issuer", 0},
		{"joined", unended(leaf) + unended(issuer) + root, "leaf issuer root", 0},
		{"joined and reversed, with CRLF", strings.ReplaceAll(unended(issuer)+leaf, "\n", "\r\n"), "leaf issuer", 0},
		{"joined with a byte order mark", unended(leaf) + "\uFEFF" + issuer, "leaf issuer", 0},
		{"joined with text", leaf + unended(issuer) + "subject=root\n" + root, "leaf issuer root", 0},
		{"joined with the key", unended(leaf) + key, "leaf", 0},
		{"commented out", leaf + prefixed("#", other) + issuer + prefixed("; ", root), "leaf issuer", 0},
		{"only BEGIN commented out", leaf + "# " + other + issuer, "leaf issuer", 0},
		{"joined in a comment", leaf + prefixed("#", unended(other)+root), "leaf", 0},
		{"joined with a comment", unended(leaf) + prefixed("#", other), "leaf", 0},
		{"cut at the end", leaf + issuer[:200], "leaf", afterLeaf},
		{"cut in the middle", leaf + issuer[:200] + "\n" + root, "leaf root", afterLeaf},
		{"a lost line", leaf + strings.Replace(issuer, lines[2], "", 1) + root, "leaf root", afterLeaf},
		{"a wrong character", leaf + strings.Replace(issuer, lines[2], "!"+lines[2], 1), "leaf", afterLeaf},
		{"no BEGIN line", leaf + strings.TrimPrefix(issuer, lines[0]), "leaf", afterLeaf + len(lines) - 3},
		{"a lost dash", leaf + issuer[1:], "leaf", afterLeaf},
		{"indented", leaf + prefixed("  ", issuer), "leaf", afterLeaf},
		{"acceptable to other programs", leaf + encode("CERTIFICATE", negativeSerial) + root, "leaf ? root", afterLeaf},
		{"acceptable to other programs, and reversed", encode("CERTIFICATE", negativeSerial) + leaf, "leaf ?", 1},
	} {
		for _, atRenewal := range []bool{false, true} {
			files := writePair(t, c.cert, key)
			if atRenewal {
				put(t, files.Cert, []byte(leaf+other[:100]))
			}
			s, err := certs.LoadServer(files, new(logBuffer).logger())
			if err != nil {
				t.Errorf("%s: %v", c.name, err)
				continue
			}
			put(t, files.Cert, []byte(c.cert))
			wantReload(t, s, atRenewal, "")
			if got := served(t, s); got != c.want {
				t.Errorf("%s: the chain is %q, want %q", c.name, got, c.want)
			}
			damage := s.Damage()
			place := fmt.Sprintf("site.crt, line %d:", c.damagedLine)
			if len(damage) != min(c.damagedLine, 1) || len(damage) == 1 && !strings.Contains(damage[0].Error(), place) {
				t.Errorf("%s: damage = %v, want it in line %d (0 means none)", c.name, damage, c.damagedLine)
			}
		}
	}
	both := unended(leaf) + key
	if _, err := certs.LoadServer(writePair(t, both, both), new(logBuffer).logger()); err != nil {
		t.Errorf("one joined file for the certificate and the key: %v", err)
	}
}

func TestUnusableFilesNameTheirCause(t *testing.T) {
	root := newLink(t, "root", nil)
	leaf, former := newLink(t, "leaf", root), newLink(t, "leaf of last year", root)
	key := leaf.keyPEM(t)
	sec1, err := x509.MarshalECPrivateKey(leaf.key)
	if err != nil {
		t.Fatal(err)
	}
	encrypted, err := asn1.Marshal(struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}{pkix.AlgorithmIdentifier{Algorithm: asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 5, 13}}, sec1})
	if err != nil {
		t.Fatal(err)
	}
	oldEncrypted := pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Headers: map[string]string{"Proc-Type": "4,ENCRYPTED"}, Bytes: encrypted})
	const pfx, jks = "\x30\x82\x09\x01\x02\x01\x03\x30\x82\x08\xc7", "\xfe\xed\xfe\xed\x00\x00\x00\x02"
	for _, c := range []struct{ name, cert, key, want string }{
		{"PFX", pfx, pfx, `PFX.*openssl pkcs12 -in \S+site.crt -nokeys -out \S+site.crt.cert.pem && openssl pkcs12 -in \S+site.crt -nocerts -nodes -out \S+site.crt.key.pem`},
		{"PFX in BER as the key", leaf.text, "\x30\x80\x02\x01\x03\x30\x80", `PFX.*-in '\S+site key' `},
		{"JKS", jks, key, `JKS.*keytool -importkeystore.* && openssl pkcs12 -in \S+site.crt.p12 -nokeys -out \S+site.crt.cert.pem && .*site.crt.p12 -nocerts -nodes -out \S+site.crt.key.pem`},
		{"JCEKS", "\xce\xce\xce\xce", key, `Java keystore`},
		{"PKCS #8 in DER", leaf.text, string(leaf.keyDER(t)), `key in DER.*openssl pkey -inform DER`},
		{"SEC 1 in DER", leaf.text, string(sec1), `key in DER`},
		{"a password", leaf.text, encode("ENCRYPTED PRIVATE KEY", encrypted), `password.*openssl pkey -in`},
		{"a password in the old format", leaf.text, string(oldEncrypted), `password.*openssl pkey -in`},
		{"a password and DER", leaf.text, string(encrypted), `password.*openssl pkcs8 -inform DER`},
		{"a damaged leaf", leaf.text[:200] + "\n" + root.text, key, `site.crt, line 1: .*damaged`},
		{"a damaged key", leaf.text, key[:100], `site key, line 1: .*damaged`},
		{"the key of the CA", leaf.text + root.text, root.keyPEM(t), `does not match`},
		{"the key of a former certificate", leaf.text + root.text + former.text, former.keyPEM(t), `does not match`},
	} {
		_, err := certs.LoadServer(writePair(t, c.cert, c.key), new(logBuffer).logger())
		if err == nil || !regexp.MustCompile(c.want).MatchString(err.Error()) {
			t.Errorf("%s: error = %v, want a match for %s", c.name, err, c.want)
		}
	}
	files := writePair(t, leaf.text, key)
	files.ClientCA = writePair(t, jks, "").Cert
	if _, err := certs.LoadServer(files, new(logBuffer).logger()); err == nil || !strings.Contains(err.Error(), "JKS") {
		t.Errorf("a keystore as the client CA: error = %v, want one that names JKS", err)
	}
}
