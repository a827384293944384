package main

import (
	"crypto/tls"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/configs"
	"smppbridge/configs/certs"
)

// "smppctl cluster certs" generates certificate files and prints a configuration. A node can
// load both without manual edits.
func TestCertsFitNodes(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "tls")
	out, err := runCommand(t, "", "cluster", "certs", "--dir", dir, "n1=127.0.0.1,host1", "n2=::1")
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range []string{"n1", "n2"} {
		_, doc, ok := strings.Cut(out, "Copy to "+node+",")
		if !ok {
			t.Fatalf("%s is not in the output:\n%s", node, out)
		}
		doc = strings.Join(strings.SplitAfter(doc, "\n")[2:4], "")
		file := filepath.Join(dir, node+".yaml")
		if err := os.WriteFile(file, []byte(strings.ReplaceAll(doc, "  cluster:\n  ", "cluster:\n")), 0o600); err != nil {
			t.Fatal(err)
		}
		n, err := configs.LoadNode(file)
		if err != nil {
			t.Fatalf("cannot load the printed configuration: %v\n%s", err, doc)
		}
		c := n.Cluster.TLS
		p, err := certs.LoadPeers(certs.PeerFiles{Cert: c.CertFile, Key: c.KeyFile, CA: c.CAFile, Names: []string{node}}, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		if left := time.Until(p.NotAfter()); left < 729*24*time.Hour || left > 730*24*time.Hour {
			t.Errorf("%s: certificate lifetime = %v, want 730 days", node, left)
		}
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "n1.crt"), filepath.Join(dir, "n1.key"))
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range []string{"n1", "host1", "127.0.0.1"} {
		if err := pair.Leaf.VerifyHostname(host); err != nil {
			t.Error(err)
		}
	}
	for name, mode := range map[string]fs.FileMode{".": 0o700, "ca.key": 0o600, "n1.key": 0o600, "n2.key": 0o600, "ca.crt": 0o644, "n1.crt": 0o644} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if got := info.Mode().Perm(); got != mode {
			t.Errorf("%s has mode %04o, want %04o", name, got, mode)
		}
	}
}
