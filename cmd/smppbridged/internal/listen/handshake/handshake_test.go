package handshake

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
)

// OpenSSL refuses a certificate in TLS 1.3 with an unencrypted alert, which package tls cannot read.
func TestUnencryptedAlertIsNamed(t *testing.T) {
	const hello, changeCipherSpec = "\x16\x03\x01\x00\x01\x01", "\x14\x03\x03\x00\x01\x01"
	for sent, want := range map[string]string{
		"\x15\x03\x03\x00\x02\x02\x30":                    "remote error: tls: unknown certificate authority",
		changeCipherSpec + "\x15\x03\x03\x00\x02\x02\x2d": "remote error: tls: expired certificate",
		"\x17\x03\x03\x00\x02\x02\x30":                    "bad record MAC",
	} {
		client, server := net.Pipe()
		go func() {
			defer client.Close()
			_, _ = io.WriteString(client, hello) // The log shows whether the data has arrived.
			_, _ = io.WriteString(client, sent)
		}()
		var log bytes.Buffer
		c := &conn{Conn: server, listener: &listener{opts: Options{Log: slog.New(slog.NewTextHandler(&log, nil))}}}
		if _, err := io.ReadAll(c); err != nil {
			t.Fatal(err)
		}
		c.HandshakeFailed(errors.New("local error: tls: bad record MAC"))
		if !strings.Contains(log.String(), want) {
			t.Errorf("after %q, the log is %q, want %q in it", sent, &log, want)
		}
	}
}
