package nodefiles

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"

	"smppbridge/configs"
	"smppbridge/configs/certs"
)

// ServerCertificates loads the TLS files of the SMPP listener.
func ServerCertificates(c configs.SMPPTLS, log *slog.Logger) (*certs.Server, error) {
	server, err := certs.LoadServer(certificateFiles(c), log)
	if err != nil {
		return nil, fmt.Errorf("smpp.tls: %w", err)
	}
	return server, nil
}

func certificateFiles(c configs.SMPPTLS) certs.ServerFiles {
	files := certs.ServerFiles{
		Cert: c.CertFile, Key: c.KeyFile, ClientCA: c.ClientCA,
		Required: c.Clients == "required", Minimum: tls.VersionTLS12,
	}
	if c.Minimum == "1.3" {
		files.Minimum = tls.VersionTLS13
	}
	return files
}

// HTTPCertificates loads the TLS files of an HTTP listener. The argument "key" is the setting's
// name for error messages, such as "api.tls".
func HTTPCertificates(key string, c configs.HTTPTLS, log *slog.Logger) (*certs.Server, error) {
	server, err := certs.LoadServer(certs.ServerFiles{Cert: c.CertFile, Key: c.KeyFile}, log)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", key, err)
	}
	return server, nil
}

// Leaf returns the certificate that a listener presents as its own.
func Leaf(server *certs.Server) *x509.Certificate {
	config, _ := server.Config().GetConfigForClient(nil) // It ignores the client, and never fails.
	return config.Certificates[0].Leaf
}

// PeerCertificates loads the TLS files of the cluster port.
func PeerCertificates(c configs.ClusterTLS, log *slog.Logger) (*certs.Peers, error) {
	peers, err := certs.LoadPeers(certs.PeerFiles{Cert: c.CertFile, Key: c.KeyFile, CA: c.CAFile, Names: c.Names}, log)
	if err != nil {
		return nil, fmt.Errorf("cluster.tls: %w", err)
	}
	return peers, nil
}
