package certs

import (
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	"smppbridge/configs/credfile"
)

const (
	warnBefore = 30 * 24 * time.Hour
	// maxNamed limits the warnings per file, because a CA bundle may hold many expired
	// certificates.
	maxNamed = 5
)

// Expiring returns a warning for each loaded certificate that has expired or expires within 30
// days. This includes intermediate and CA certificates.
func (f *watcher) Expiring(now time.Time) []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	var warnings []string
	for i, content := range f.inUse {
		if i != keyFile {
			warnings = append(warnings, Expiring(f.files[i].path, credfile.PEM(content), now)...)
		}
	}
	return warnings
}

// Expiring checks the certificates in a PEM file. It warns about those that have expired or
// will expire within 30 days.
func Expiring(path string, content []byte, now time.Time) []string {
	var ending []*x509.Certificate
	certs, _ := readCertificates(path, content)
	for _, cert := range certs {
		if cert.NotAfter.Sub(now) < warnBefore {
			ending = append(ending, cert)
		}
	}
	slices.SortStableFunc(ending, func(a, b *x509.Certificate) int { return b.NotAfter.Compare(a.NotAfter) })
	var warnings []string
	for _, cert := range ending[:min(len(ending), maxNamed)] {
		verb := "expires"
		if now.After(cert.NotAfter) {
			verb = "expired"
		}
		warnings = append(warnings, fmt.Sprintf("certificate %.64q in %s %s at %s",
			cert.Subject.CommonName, path, verb, cert.NotAfter.UTC().Format(time.RFC3339)))
	}
	return warnings
}
