package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"smppbridge/configs/i18n"
)

// A peer is refused with one of these errors or with an error from crypto/x509.
var (
	errNoCertificate = errors.New("the peer has no certificate")
	errNotAllowed    = errors.New("none of the allowed names")
)

// PeerFiles names the PEM files for TLS between nodes.
type PeerFiles struct {
	Cert string // the node's certificate chain, for incoming and outgoing connections
	Key  string // the certificate's private key
	CA   string // the CA that signs the nodes' certificates

	// A node's certificate must have one of these Names as a DNS name or common name. If Names
	// is empty, every certificate from the CA is accepted.
	Names []string
}

// Peers provides the TLS configurations for connections between nodes. Both sides verify the
// chain, the validity period, the extended key usage and any configured names.
//
// The certificate does not have to match the dialled host, so nodes can move without new
// certificates. A host check would add no protection. Anyone with a valid certificate can
// already connect to a node and change the state.
type Peers struct {
	watcher
	names []string
	now   atomic.Pointer[identity]
}

// An identity holds the parsed certificate, key and CAs. A reload replaces it.
type identity struct {
	pair   tls.Certificate
	cas    *x509.CertPool
	ends   time.Time // earliest expiry in the certificate chain
	server *tls.Config
}

// LoadPeers reads the files and fails if one is missing or invalid. An expired certificate only
// causes a warning, because a cluster of one node still works with it.
func LoadPeers(files PeerFiles, log *slog.Logger) (*Peers, error) {
	p := &Peers{names: slices.Clone(files.Names)}
	p.watcher = watcher{
		files: []file{{"certificate", files.Cert}, {"key", files.Key}, {"CA", files.CA}},
		use:   p.build,
		ends:  func() time.Time { return p.now.Load().ends },
		log:   log,
	}
	if _, err := p.Reload(); err != nil {
		return nil, err
	}
	return p, nil
}

// build parses the files, verifies this node's certificate and activates it. It applies the
// same checks as the other nodes, so a wrong CA or a misspelt name is found early.
func (p *Peers) build(contents [][]byte) error {
	pair, err := p.pair(contents)
	if err != nil {
		return err
	}
	cas, err := p.pool(contents)
	if err != nil {
		return err
	}
	is := &identity{pair: pair, cas: cas, ends: pair.Leaf.NotAfter}
	chain, err := parse(pair.Certificate)
	if err != nil {
		return i18n.Errorf("TLS certificate %s: %w", p.files[certFile].path, err)
	}
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		chains, err := p.verify(is, chain, usage)
		var invalid x509.CertificateInvalidError
		switch {
		case errors.As(err, &invalid) && invalid.Reason == x509.Expired && p.now.Load() == nil:
			p.log.Warn("other nodes will refuse this certificate", "file", p.files[certFile].path, "err", err)
		case err != nil:
			return i18n.Errorf("TLS certificate %s: other nodes would refuse it as a %s certificate: %w", p.files[certFile].path, role(usage), err)
		default:
			is.ends = latestExpiry(chains)
		}
	}
	is.server = p.serverConfig(is)
	p.now.Store(is)
	return nil
}

func role(usage x509.ExtKeyUsage) string {
	if usage == x509.ExtKeyUsageServerAuth {
		return "server"
	}
	return "client"
}

// latestExpiry returns the time when the last of the chains expires. A chain expires as soon as
// any of its certificates does.
func latestExpiry(chains [][]*x509.Certificate) (end time.Time) {
	for _, chain := range chains {
		first := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
		if first.NotAfter.After(end) {
			end = first.NotAfter
		}
	}
	return end
}

func parse(ders [][]byte) ([]*x509.Certificate, error) {
	certs := make([]*x509.Certificate, 0, len(ders))
	for _, der := range ders {
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, err
		}
		certs = append(certs, cert)
	}
	return certs, nil
}

// Server returns the configuration for incoming connections. The configuration picks up
// reloaded certificates.
func (p *Peers) Server() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			return p.now.Load().server, nil
		},
	}
}

// serverConfig returns the configuration for a handshake. Session resumption is off, because a
// resumed session could keep an outdated certificate. Nodes rarely reconnect, so resumption
// would save little.
func (p *Peers) serverConfig(is *identity) *tls.Config {
	return &tls.Config{
		Certificates:           []tls.Certificate{is.pair},
		ClientAuth:             tls.RequireAndVerifyClientCert,
		ClientCAs:              is.cas,
		MinVersion:             tls.VersionTLS13,
		SessionTicketsDisabled: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			_, err := p.verify(is, s.PeerCertificates, x509.ExtKeyUsageClientAuth)
			return err
		},
	}
}

// Client returns the configuration for outgoing connections. It always uses the active
// certificates.
//
// The CA pool of a tls.Config cannot be replaced. The built-in verification is therefore off,
// and VerifyConnection verifies every handshake against the current pool.
func (p *Peers) Client() *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			_, err := p.verify(p.now.Load(), s.PeerCertificates, x509.ExtKeyUsageServerAuth)
			return err
		},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &p.now.Load().pair, nil
		},
	}
}

// verify returns the valid chains from certs[0] to the CAs.
func (p *Peers) verify(is *identity, certs []*x509.Certificate, usage x509.ExtKeyUsage) ([][]*x509.Certificate, error) {
	if len(certs) == 0 {
		return nil, errNoCertificate
	}
	leaf, between := certs[0], x509.NewCertPool()
	for _, cert := range certs[1:] {
		between.AddCert(cert)
	}
	chains, err := leaf.Verify(x509.VerifyOptions{
		Roots:         is.cas,
		Intermediates: between,
		KeyUsages:     []x509.ExtKeyUsage{usage},
	})
	if err != nil {
		return nil, fmt.Errorf("certificate of %.64q: %w", leaf.Subject.CommonName, err)
	}
	if !p.allows(leaf) {
		return nil, fmt.Errorf("certificate of %.64q: %w (cluster.tls.names)", leaf.Subject.CommonName, errNotAllowed)
	}
	return chains, nil
}

// allows reports whether a verified certificate has an allowed name.
func (p *Peers) allows(leaf *x509.Certificate) bool {
	has := append([]string{leaf.Subject.CommonName}, leaf.DNSNames...)
	return len(p.names) == 0 || slices.ContainsFunc(p.names, func(want string) bool {
		return slices.ContainsFunc(has, func(name string) bool { return strings.EqualFold(name, want) })
	})
}
