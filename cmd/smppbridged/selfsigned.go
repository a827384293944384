package main

import (
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"strings"
	"time"

	"smppbridge/cmd/internal/host/nodefiles"
)

// selfSigned creates a self-signed certificate for `smppbridged dev --tls`. Clients can verify
// it by its fingerprint. The private key is never written to disk.
func selfSigned() (config *tls.Config, fingerprint string, err error) {
	cert, err := nodefiles.SelfSigned("smppbridged dev", 30*24*time.Hour)
	if err != nil {
		return nil, "", err
	}
	sum := sha256.Sum256(cert.Certificate[0])
	fingerprint = strings.ReplaceAll(fmt.Sprintf("% X", sum[:]), " ", ":")
	return &tls.Config{Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS12}, fingerprint, nil
}
