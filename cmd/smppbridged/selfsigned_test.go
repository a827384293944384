package main

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestClientCanPinTheSelfSignedCertificate(t *testing.T) {
	config, fingerprint, err := selfSigned()
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(config.Certificates[0].Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	octets := strings.Split(fingerprint, ":")
	if want := fmt.Sprintf("%X", sha256.Sum256(cert.Raw)); len(octets) != sha256.Size || strings.Join(octets, "") != want {
		t.Errorf("fingerprint = %s, want %s with colons", fingerprint, want)
	}
	roots := x509.NewCertPool()
	roots.AddCert(cert)
	for days, want := range map[int]bool{0: true, 29: true, 31: false} {
		_, err := cert.Verify(x509.VerifyOptions{Roots: roots, DNSName: "127.0.0.1", CurrentTime: time.Now().AddDate(0, 0, days)})
		if (err == nil) != want {
			t.Errorf("after %d days: %v, want valid = %t", days, err, want)
		}
	}
}
