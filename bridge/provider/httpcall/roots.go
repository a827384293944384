package httpcall

import (
	"bytes"
	"crypto/x509"
	"os"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// addedRoots are the common names of the built-in roots that complement the system's. Go uses
// built-in roots only if the system has none at all. An old system has roots, but lacks those that
// Alibaba Cloud is moving to, which distributions added in 2021.
var addedRoots = [...]string{"GlobalSign Root R46", "GlobalSign Root E46"}

// providerRoots returns the system's roots and addedRoots. If SSL_CERT_DIR is set, the operator has
// chosen the roots, and the result is nil, which selects Go's default in a tls.Config.
// SSL_CERT_FILE alone does not count, because Go then still reads the system's folders.
func providerRoots() *x509.CertPool {
	if os.Getenv("SSL_CERT_DIR") != "" {
		return nil
	}
	pool, err := x509.SystemCertPool()
	if err != nil { // No root of the system is readable.
		pool = x509.NewCertPool()
	}
	for _, name := range addedRoots {
		addBuiltIn(pool, name)
	}
	return pool
}

// addBuiltIn adds a root with the constraints that the bundle gives it. A root that the bundle has
// dropped is no longer trustworthy, so its absence is no error.
func addBuiltIn(pool *x509.CertPool, commonName string) {
	for root := range bundle.Roots() {
		if !bytes.Contains(root.Certificate, []byte(commonName)) { // avoids parsing the whole bundle
			continue
		}
		cert, err := x509.ParseCertificate(root.Certificate)
		if err == nil && cert.Subject.CommonName == commonName {
			pool.AddCertWithConstraint(cert, root.Constraint)
		}
	}
}
