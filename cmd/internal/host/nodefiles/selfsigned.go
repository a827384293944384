package nodefiles

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"slices"
	"time"
)

// SelfSigned creates a server's certificate for localhost, the loopback addresses, and further host
// names or IP addresses. It has no key usage, because OpenSSL before 1.1.1h would then trust it only
// if it could also sign certificates.
func SelfSigned(name string, lasts time.Duration, hosts ...string) (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	now := time.Now()
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: name},
		DNSNames:    []string{"localhost"},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
		NotBefore:   now.Add(-time.Hour),
		NotAfter:    now.Add(lasts),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
}

// IsSelfSigned reports whether a certificate names itself as its issuer.
func IsSelfSigned(cert *x509.Certificate) bool { return bytes.Equal(cert.RawIssuer, cert.RawSubject) }

// ForeignAddresses returns the addresses of a self-signed certificate that seems to be for another machine:
// apart from loopback, it has no host name, and none of this machine's addresses. Otherwise it returns nil.
func ForeignAddresses(cert *x509.Certificate) []string {
	own, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	return foreignAddresses(cert, own)
}

func foreignAddresses(cert *x509.Certificate, own []net.Addr) (foreign []string) {
	hasHostName := slices.ContainsFunc(cert.DNSNames, func(name string) bool { return name != "localhost" })
	if hasHostName || !IsSelfSigned(cert) {
		return nil
	}
	for _, ip := range cert.IPAddresses {
		if ip.IsLoopback() {
			continue
		}
		isOwn := slices.ContainsFunc(own, func(addr net.Addr) bool {
			network, ok := addr.(*net.IPNet)
			return ok && network.IP.Equal(ip)
		})
		if isOwn {
			return nil
		}
		foreign = append(foreign, ip.String())
	}
	return foreign
}
