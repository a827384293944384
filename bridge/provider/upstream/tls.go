package upstream

import (
	"crypto/tls"
	"crypto/x509"
	"slices"
)

// TLSConfig returns the configuration with which a route connects to the SMSC at host. It reads ca_file.
// A handshake that fails because of the SMSC's certificate returns a *tls.CertificateVerificationError.
func (c *Credentials) TLSConfig(host string) (*tls.Config, error) {
	roots, err := c.roots()
	if err != nil {
		return nil, err
	}
	config := &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12}
	if roots == nil {
		return config, nil
	}
	// The built-in verification always checks the name, so VerifyConnection replaces it.
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(s tls.ConnectionState) error {
		if err := verifyCertificate(s.PeerCertificates, roots, host); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: s.PeerCertificates, Err: err}
		}
		return nil
	}
	return config, nil
}

// verifyCertificate checks an SMSC's chain, which is never empty. A certificate that is itself among the
// roots needs no name, because the operator has chosen exactly that one. Its dates and key usage still count.
func verifyCertificate(chain []*x509.Certificate, roots *x509.CertPool, host string) error {
	leaf := chain[0]
	intermediates := x509.NewCertPool()
	for _, cert := range chain[1:] {
		intermediates.AddCert(cert)
	}
	verified, err := leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates})
	if err != nil {
		return err
	}
	isPinned := slices.ContainsFunc(verified, func(path []*x509.Certificate) bool { return len(path) == 1 })
	if isPinned {
		return nil
	}
	return leaf.VerifyHostname(host)
}
