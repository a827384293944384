package clienttest

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/upstream"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/configs/certs"
)

// writeCertificates writes the files name.pem, name.key and name.ca. The certificates are valid for
// the given number of further days.
func writeCertificates(t *testing.T, name string, days int) {
	t.Helper()
	const age = 90 * 24 * time.Hour
	issued, lasts := time.Now().Add(-age), age+time.Duration(days)*24*time.Hour
	ca, err := certs.NewAuthority(issued, lasts+time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	root, err := ca.Pair()
	if err != nil {
		t.Fatal(err)
	}
	pair, err := ca.Issue("n1", []string{"localhost"}, issued, lasts)
	if err != nil {
		t.Fatal(err)
	}
	Write(t, name+".ca", string(root.Cert))
	Write(t, name+".pem", string(pair.Cert))
	Write(t, name+".key", string(pair.Key))
}

func TestExpiringCertificatesAreNamed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		in := func(name string) string { return filepath.Join(dir, name) }
		for _, name := range []string{"smpp", "peer", "centre"} {
			writeCertificates(t, in(name), 9)
		}
		Write(t, in("login"), "id\nword\n")
		login, err := upstream.FromFile(in("login"), in("centre.ca"))
		if err != nil {
			t.Fatal(err)
		}
		s := StartSystem(t, func(o *node.Options) {
			o.SMPP.TLS = configs.SMPPTLS{Listen: "127.0.0.1:0", CertFile: in("smpp.pem"), KeyFile: in("smpp.key"), ClientCA: in("smpp.ca")}
			o.Cluster.TLS = configs.ClusterTLS{CertFile: in("peer.pem"), KeyFile: in("peer.key"), CAFile: in("peer.ca")}
			o.Logins = map[string]*upstream.Credentials{"centre": login}
		})
		s.Eventually("readiness", func() bool { return s.Ready() == nil })
		answer := Decoded[map[string]string](s, "/readyz")
		for _, file := range []string{"smpp.pem", "smpp.ca", "peer.pem", "peer.ca", "centre.ca"} {
			want := in(file) + " expires at"
			if answer["status"] != "ready" || !strings.Contains(answer["warning"], want) {
				t.Errorf("/readyz = %v, want the status ready and a warning that contains %q", answer, want)
			}
			if !strings.Contains(s.Logs.String(), want) {
				t.Errorf("the log does not contain %q", want)
			}
		}
		for _, name := range []string{"CertificateExpires", "ClusterCertificateExpires"} {
			if list := Decoded[adminapi.Problems](s, "/v1/problems"); !ListsProblem(list, name, "n1") {
				t.Errorf("problems = %+v, want %s", list.Problems, name)
			}
		}
		writeCertificates(t, in("smpp"), 90)
		s.ReloadCertificates(t.Context())
		_, metrics := s.Admin("GET", "/metrics") // The lifetimes are 180 and 99 days.
		WantTexts(t, metrics, "smpp_certificate_lifetime_seconds 1.55", "cluster_certificate_lifetime_seconds 8.55")
		got := strings.Join(node.ExpiringCertificates(s.Node, time.Now().AddDate(0, 0, 10)), "\n")
		if strings.Contains(got, in("smpp")) || !strings.Contains(got, in("peer.pem")+" expired at") {
			t.Errorf("want a warning that peer.pem expired, and none for the renewed SMPP certificates; got:\n%s", got)
		}
	})
}
