package nodefiles

import (
	"crypto/x509"
	"net"
	"strings"
	"testing"
	"time"
)

func TestForeignAddresses(t *testing.T) {
	own := []net.Addr{&net.IPNet{IP: net.IPv4(127, 0, 0, 1)}, &net.IPNet{IP: net.IPv4(192, 0, 2, 1)}}
	for _, c := range []struct {
		hosts, issuer, want string
	}{
		{hosts: "192.0.2.9 2001:db8::9", want: "192.0.2.9 2001:db8::9"},
		{hosts: "192.0.2.9 192.0.2.1"},
		{hosts: "192.0.2.9 sms.example"},
		{hosts: "192.0.2.9", issuer: "a CA"},
		{hosts: ""},
	} {
		pair, err := SelfSigned("test", time.Hour, strings.Fields(c.hosts)...)
		if err != nil {
			t.Fatal(err)
		}
		cert, err := x509.ParseCertificate(pair.Certificate[0])
		if err != nil {
			t.Fatal(err)
		}
		if c.issuer != "" {
			cert.RawIssuer = []byte(c.issuer)
		}
		if got := strings.Join(foreignAddresses(cert, own), " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
