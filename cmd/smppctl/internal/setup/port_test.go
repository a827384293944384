package setup

import (
	"crypto/tls"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/configs/certs"
)

// openPort plans a change of a configuration that needs no other file.
func openPort(t *testing.T, lines string, files map[string]string, r PortRequest) (*Change, error) {
	all := map[string]string{ConfigFile: "policy: {file: ''}\ncallback: {listen: ''}\n" + lines + "\n"}
	for name, content := range files {
		all[name] = content
	}
	c := must(OpenChange(filepath.Join(folderWith(t, all), ConfigFile)))
	if _, err := c.OpenPort(r); err != nil {
		return c, err
	}
	return c, c.Prepare()
}

func TestOpenPort(t *testing.T) {
	cert, key, _ := newCertificate("own", []string{"own.example"})
	own := map[string]string{"api.crt": string(cert), "api.key": string(key)}
	ca := must(certs.NewAuthority(time.Now(), time.Hour))
	issued := must(ca.Issue("own.example", nil, time.Now(), time.Hour))
	reversed := map[string]string{"api.crt": string(must(ca.Pair()).Cert) + string(issued.Cert), "api.key": string(issued.Key)}
	const usesTLS = "api: {listen: '10.0.0.1:8443', tls: {cert_file: api.crt, key_file: api.key}}"
	const proxied = "api: {listen: '127.0.0.1:8775', proxy: {from: [10.0.0.9]}}"
	api := func(address string, names ...string) PortRequest {
		return PortRequest{Port: PortAPI, Address: address, Names: names}
	}
	insecure := PortRequest{Port: PortAPI, Insecure: true}
	for _, c := range []struct {
		config  string
		files   map[string]string
		request PortRequest
		want    string // the address, the way, and the written files; or a part of the error
	}{
		{"", nil, api(""), "0.0.0.0:8775 tls [api.key api.crt smppbridged.yaml]"},
		{"", nil, api("8443"), "0.0.0.0:8443 tls"},
		{"", nil, api(" 10.0.0.1：8443"), "10.0.0.1:8443 tls"},
		{"", nil, api("[fd00::1]"), "[fd00::1]:8775 tls"},
		{"", nil, api("localhost"), "localhost:8775 plain [smppbridged.yaml]"},
		{"", nil, api("::1"), "[::1]:8775 plain"},
		{"", nil, api("0"), "ADDRESS must be"},
		{"", nil, api(":70000"), "ADDRESS must be"},
		{"", nil, api("https://host/"), "ADDRESS must be"},
		{"", nil, api("2775"), "is taken by smpp.listen"},
		{"", nil, api("", "host:443"), "--name must be"},
		{"", nil, api("", "10.0.0.256"), "--name must be"},
		{"", nil, api("", "a..b"), "--name must be"},
		{"", nil, api("", "a-.b"), "--name must be"},
		{"", nil, api("", "[a.b]"), "--name must be"},
		{"", nil, api("", "[fd00::9]:443"), "--name must be"},
		{"", nil, api("", "[fd00::9]", "10.0.0.255", "1.my_host-2", "sms"), "0.0.0.0:8775 tls"},
		{"", nil, api("10.0.0.256"), "ADDRESS must be"},
		{"", nil, api("127.0.0.1", "sms.example"), "stays without TLS"},
		{"", nil, insecure, "0.0.0.0:8775 insecure [smppbridged.yaml]"},
		{"", nil, PortRequest{Port: PortCMPP}, "0.0.0.0:7890 plain [smppbridged.yaml]"},
		{"", own, api(""), "0.0.0.0:8775 tls [smppbridged.yaml]"},
		{"api: {listen: '127.0.0.1:9000'}", nil, api(""), "0.0.0.0:9000 tls"},
		{"api: {listen: '0.0.0.0:8775', insecure: true}", nil, api(""), "0.0.0.0:8775 insecure []"},
		{proxied, nil, api(""), "0.0.0.0:8775 plain [smppbridged.yaml]"},
		{proxied, nil, insecure, "contradicts api.proxy"},
		{usesTLS, own, api("", "own.example"), "10.0.0.1:8443 tls []"},
		{usesTLS, own, api("127.0.0.1"), "127.0.0.1:8443 tls [smppbridged.yaml]"},
		{usesTLS, own, api("", "other.example"), "lacks the name other.example; to get a new self-signed one"},
		{usesTLS, reversed, api("", "own.example"), "10.0.0.1:8443 tls []"},
		{usesTLS, reversed, api("", "other.example"), "lacks the name other.example; ask its issuer"},
		{usesTLS, own, insecure, "contradicts api.tls, which this command never changes; for plain HTTP, delete"},
		{usesTLS, nil, api(""), "10.0.0.1:8443 tls [api.key api.crt]"},
		{usesTLS, map[string]string{"api.key": string(key)}, api(""), "only one of"},
		{"api: {tls: {cert_file: both.pem, key_file: both.pem}}", nil, api(""), "tls [both.pem smppbridged.yaml]"},
		{"", nil, PortRequest{Port: PortConsole}, "0.0.0.0:9775 tls [console_key console.crt smppbridged.yaml] []"},
		{"http: {names: [a.example]}", nil, PortRequest{PortConsole, "127.0.0.1", []string{"A.example", "b.example", "10.0.0.1"}, false},
			"127.0.0.1:9775 plain [smppbridged.yaml] [a.example b.example]"},
	} {
		change, err := openPort(t, c.config, c.files, c.request)
		got := fmt.Sprint(err)
		if err == nil {
			got = describePort(change, c.request.Port)
			if err := change.Write(); err != nil || change.Check() != nil {
				t.Errorf("%s, %+v: Write = %v, Check = %v", c.config, c.request, err, change.Check())
			}
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s, %+v: got %s, want %s", c.config, c.request, got, c.want)
		}
	}
}

func describePort(c *Change, port string) string {
	l := listenerOf(c.Node, port)
	way := "plain"
	if l.tls.Used() {
		way = "tls"
	} else if l.insecure {
		way = "insecure"
	}
	var names []string
	for _, path := range c.Paths() {
		names = append(names, filepath.Base(path))
	}
	return fmt.Sprintf("%s %s %v %v", l.listen, way, names, c.Node.HTTP.HostNames())
}

func TestTheCertificateNamesThisMachine(t *testing.T) {
	c := must(openPort(t, "http: {names: [old.example]}", nil, PortRequest{Port: PortConsole, Address: "host.example", Names: []string{"new.example.", "203.0.113.7", "[fd00::9]"}}))
	if err := c.Write(); err != nil {
		t.Fatal(err)
	}
	hosts := []string{"localhost", "127.0.0.1", "old.example", "host.example", "new.example", "203.0.113.7", "fd00::9"}
	for _, addr := range must(net.InterfaceAddrs()) {
		if ip := addr.(*net.IPNet).IP; ip.IsGlobalUnicast() {
			hosts = append(hosts, ip.String())
		}
	}
	pair := must(tls.LoadX509KeyPair(c.Path("console.crt"), c.Path("console_key")))
	for _, host := range hosts {
		if err := pair.Leaf.VerifyHostname(host); err != nil {
			t.Error(err)
		}
	}
}

// OpenSSL finds a trusted certificate by its subject, so it would accept only the first member of a cluster.
func TestEachCertificateHasItsOwnSubject(t *testing.T) {
	subject := func() string {
		cert, key, err := newCertificate(PortAPI, nil)
		if err != nil {
			t.Fatal(err)
		}
		return must(tls.X509KeyPair(cert, key)).Leaf.Subject.String()
	}
	if first, second := subject(), subject(); first == second {
		t.Errorf("both certificates have the subject %s", first)
	}
}
