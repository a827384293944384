package certs

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"slices"

	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
)

// pair parses the certificate, its chain and its key. It tolerates damaged blocks, because no client
// may need them. [watcher.Damage] reports them.
func (f *watcher) pair(contents [][]byte) (tls.Certificate, error) {
	certPEM, keyPEM := credfile.PEM(contents[certFile]), credfile.PEM(contents[keyFile])
	pair, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		certs, _ := readCertificates(f.files[certFile].path, certPEM)
		pair, err = findPair(certs, keyPEM, err)
	}
	if err != nil {
		return pair, f.explainPair(contents, err)
	}
	pair.Certificate = chainOf(pair.Leaf, certPEM)
	return pair, nil
}

// readCertificates returns the valid certificates of a PEM file, and an error for each damaged block.
func readCertificates(path string, content []byte) (certs []*x509.Certificate, damage []error) {
	for _, b := range scanBlocks(content) {
		if b.Block == nil {
			damage = append(damage, i18n.Errorf("%s, line %d: the PEM block is damaged or incomplete", path, b.line))
			continue
		}
		if b.Type != "CERTIFICATE" {
			continue
		}
		cert, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			damage = append(damage, i18n.Errorf("%s, line %d: the PEM block is damaged or is not a valid certificate (%s)", path, b.line, err.Error()))
			continue
		}
		certs = append(certs, cert)
	}
	return certs, damage
}

// findPair looks for the key's certificate anywhere in a chain. It returns the error "otherwise" if
// the certificates have no unambiguous end entity.
func findPair(certs []*x509.Certificate, keyPEM []byte, otherwise error) (tls.Certificate, error) {
	var keys []byte
	for _, b := range scanBlocks(keyPEM) {
		if b.Block != nil {
			keys = append(keys, pem.EncodeToMemory(b.Block)...)
		}
	}
	for _, cert := range certs {
		if !isEndEntity(cert, certs) {
			continue
		}
		pair, err := tls.X509KeyPair(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw}), keys)
		if err == nil {
			return pair, nil
		}
		otherwise = err
	}
	return tls.Certificate{}, otherwise
}

// isEndEntity reports whether all other certificates are issuers of cert, or unrelated CAs. Without
// this condition, a wrong key could select a CA, or a former certificate that was left in the file.
func isEndEntity(cert *x509.Certificate, certs []*x509.Certificate) bool {
	issuers := issuersOf(cert, certs)
	for _, other := range certs {
		isUnrelatedCA := other.IsCA && !cert.IsCA
		if !other.Equal(cert) && !issuers[other] && !isUnrelatedCA {
			return false
		}
	}
	return true
}

// issuersOf returns the direct and indirect issuers of leaf among certs.
func issuersOf(leaf *x509.Certificate, certs []*x509.Certificate) map[*x509.Certificate]bool {
	found := map[*x509.Certificate]bool{}
	for queue := []*x509.Certificate{leaf}; len(queue) > 0; queue = queue[1:] {
		for _, cert := range certs {
			if !found[cert] && namesIssuer(queue[0], cert) {
				found[cert] = true
				queue = append(queue, cert)
			}
		}
	}
	return found
}

func namesIssuer(cert, issuer *x509.Certificate) bool {
	return bytes.Equal(cert.RawIssuer, issuer.RawSubject)
}

// chainOf returns a file's certificates in the order that TLS 1.2 demands: the leaf, its issuer, and so
// on. The others follow in the file's order, so a file that begins with such a path is sent as it is.
func chainOf(leaf *x509.Certificate, content []byte) [][]byte {
	others := slices.DeleteFunc(sendableCertificates(content), leaf.Equal)
	chain := [][]byte{leaf.Raw}
	for last := leaf; !namesIssuer(last, last); {
		i := slices.IndexFunc(others, func(cert *x509.Certificate) bool { return namesIssuer(last, cert) })
		if i < 0 {
			break
		}
		last = others[i]
		chain = append(chain, last.Raw)
		others = slices.Delete(others, i, i+1)
	}
	for _, cert := range others {
		chain = append(chain, cert.Raw)
	}
	return chain
}

// sendableCertificates includes the certificates that are complete, but that package x509 refuses, such as
// one with a negative serial number. Clients may accept and need them. They have only the field Raw.
func sendableCertificates(content []byte) (certs []*x509.Certificate) {
	for _, b := range scanBlocks(content) {
		if b.Block == nil || b.Type != "CERTIFICATE" {
			continue
		}
		var parts struct{ Content, Algorithm, Signature asn1.RawValue }
		if rest, err := asn1.Unmarshal(b.Bytes, &parts); err != nil || len(rest) > 0 {
			continue
		}
		cert, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			cert = &x509.Certificate{Raw: b.Bytes}
		}
		certs = append(certs, cert)
	}
	return certs
}

// explainPair returns the most helpful error for files that do not load.
func (f *watcher) explainPair(contents [][]byte, err error) error {
	certPath, keyPath := f.files[certFile].path, f.files[keyFile].path
	formatErr := cmp.Or(
		needsConversion(certPath, contents[certFile]),
		needsConversion(keyPath, contents[keyFile]),
		needsDecryption(keyPath, contents[keyFile]),
	)
	if formatErr != nil {
		return formatErr
	}
	err = i18n.Errorf("TLS certificate %s and key %s: %w", certPath, keyPath, err)
	_, damage := readCertificates(certPath, credfile.PEM(contents[certFile]))
	if keyPath != certPath {
		_, keyDamage := readCertificates(keyPath, credfile.PEM(contents[keyFile]))
		damage = append(damage, keyDamage...)
	}
	return errors.Join(append([]error{err}, damage...)...)
}

// Damage returns a warning for each damaged block in the active certificate file.
func (f *watcher) Damage() []error {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, damage := readCertificates(f.files[certFile].path, credfile.PEM(f.inUse[certFile]))
	return damage
}
