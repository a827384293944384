package certs

import (
	"crypto/tls"
	"log/slog"
	"sync/atomic"
	"time"
)

// ServerFiles holds the PEM file names and options of a TLS listener.
type ServerFiles struct {
	Cert string // the certificate and its chain
	Key  string // the certificate's private key
	// ClientCA is the file with the CAs for client certificates. Without this file, the server
	// requests no client certificate.
	ClientCA string
	Required bool   // makes client certificates mandatory (needs ClientCA)
	Minimum  uint16 // lowest TLS version (default 1.2)
}

// A Server provides the configuration of a TLS listener.
type Server struct {
	watcher
	files  ServerFiles
	config atomic.Pointer[tls.Config] // used by the next handshake
}

// LoadServer reads the files and fails if one is missing or invalid.
func LoadServer(files ServerFiles, log *slog.Logger) (*Server, error) {
	s := &Server{files: files}
	s.watcher = watcher{
		files: []file{{"certificate", files.Cert}, {"key", files.Key}},
		use:   s.build,
		ends:  func() time.Time { return s.config.Load().Certificates[0].Leaf.NotAfter },
		log:   log,
	}
	if files.ClientCA != "" {
		s.watcher.files = append(s.watcher.files, file{"client CA", files.ClientCA})
	}
	if _, err := s.Reload(); err != nil {
		return nil, err
	}
	return s, nil
}

// Config returns the listener's configuration. Each handshake uses the most recently loaded
// certificates.
func (s *Server) Config() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			return s.config.Load(), nil
		},
	}
}

// build turns the contents of the PEM files into the configuration for new handshakes.
//
// TLS session resumption is off, so that each connection must present its client certificate.
// SMPP sessions last for days, so resumption would save little.
func (s *Server) build(contents [][]byte) error {
	pair, err := s.pair(contents)
	if err != nil {
		return err
	}
	config := &tls.Config{
		Certificates:           []tls.Certificate{pair},
		MinVersion:             max(s.files.Minimum, tls.VersionTLS12),
		SessionTicketsDisabled: true,
	}
	if len(contents) > caFile {
		if config.ClientCAs, err = s.pool(contents); err != nil {
			return err
		}
		config.ClientAuth = tls.VerifyClientCertIfGiven
		if s.files.Required {
			config.ClientAuth = tls.RequireAndVerifyClientCert
		}
	}
	s.config.Store(config)
	return nil
}
