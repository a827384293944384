package mesh

import (
	"crypto/tls"
	"log/slog"
	"net"
	"strings"
	"testing"
)

func TestPortLogsFailedHandshakesButNoHealthChecks(t *testing.T) {
	const wholeRecord = "\x16\x03\x01\x00\x01\x01" // with the first byte of a ClientHello
	for _, c := range []struct {
		name, data string
		config     *tls.Config
		reset      bool
		want       string
	}{
		{name: "a health check", config: new(tls.Config)},
		{name: "a health check with a reset", config: new(tls.Config), reset: true},
		{name: "a health check of a plain port with a reset", reset: true},
		{name: "an unfinished handshake", data: wholeRecord, config: new(tls.Config), want: "EOF"},
		{name: "no TLS", data: "R\x02\x02n2", config: new(tls.Config), want: "the other one does not"},
		{name: "TLS on a plain port", data: wholeRecord, want: "plain cluster port"},
	} {
		var log strings.Builder
		p, err := listenPort(Options{
			Self: func() Identity { return Identity{Node: "n1"} }, Addr: "127.0.0.1:0",
			ServerTLS: c.config, Log: slog.New(slog.NewTextHandler(&log, nil)),
		})
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		client, err := net.Dial("tcp", p.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		accepted, err := p.listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.Write([]byte(c.data)); err != nil {
			t.Fatal(err)
		}
		if c.reset {
			_ = client.(*net.TCPConn).SetLinger(0)
		}
		client.Close()
		p.receive(accepted)
		if got := log.String(); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: log = %q, want %q", c.name, got, c.want)
		}
	}
}
