package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"strings"

	"smppbridge/configs/credfile"
)

// A dialer opens connections to one or more nodes.
type dialer struct {
	addrs []string
	tls   *tls.Config // nil if TLS is off
}

// tlsOptions holds the TLS flags.
type tlsOptions struct {
	on       bool
	ca       string // CA file, or "" for the system's CAs
	insecure bool   // accept any server certificate
}

// newDialer checks the comma-separated addresses and reads the CA file.
func newDialer(addrs string, o tlsOptions) (*dialer, error) {
	d := &dialer{addrs: strings.Split(addrs, ",")}
	for _, addr := range d.addrs {
		if _, _, err := net.SplitHostPort(addr); err != nil {
			return nil, err
		}
	}
	if !o.on && o.ca == "" && !o.insecure {
		return d, nil
	}
	d.tls = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: o.insecure}
	if o.ca == "" {
		return d, nil
	}
	pem, err := os.ReadFile(o.ca)
	if err != nil {
		return nil, err
	}
	d.tls.RootCAs = x509.NewCertPool()
	if !d.tls.RootCAs.AppendCertsFromPEM(credfile.PEM(pem)) {
		return nil, errors.New("no certificate in the file")
	}
	return d, nil
}

// dial connects to the address with the given index, modulo the number of addresses.
func (d *dialer) dial(ctx context.Context, bindIndex int) (net.Conn, error) {
	addr := d.addrs[bindIndex%len(d.addrs)]
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil || d.tls == nil {
		return conn, err
	}
	cfg := d.tls.Clone()
	cfg.ServerName, _, _ = net.SplitHostPort(addr)
	t := tls.Client(conn, cfg)
	if err := t.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return t, nil
}
