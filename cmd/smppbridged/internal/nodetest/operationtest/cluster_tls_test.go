package operationtest

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/configs/certs"
)

// clusterFiles writes the cluster TLS files of node n1. The CA a issues the certificate, which
// is valid for the given duration.
func clusterFiles(t *testing.T, dir string, a *certs.Authority, lasts time.Duration) configs.ClusterTLS {
	t.Helper()
	ca, err := a.Pair()
	if err != nil {
		t.Fatal(err)
	}
	pair, err := a.Issue("n1", []string{"127.0.0.1"}, time.Now(), lasts)
	if err != nil {
		t.Fatal(err)
	}
	c := configs.ClusterTLS{CertFile: filepath.Join(dir, "n1.crt"), KeyFile: filepath.Join(dir, "n1.key"), CAFile: filepath.Join(dir, "ca.crt")}
	Write(t, c.CertFile, string(pair.Cert))
	Write(t, c.KeyFile, string(pair.Key))
	Write(t, c.CAFile, string(ca.Cert))
	return c
}

func newClusterCA(t *testing.T) *certs.Authority {
	t.Helper()
	a, err := certs.NewAuthority(time.Now(), 1000*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

const peerExpiryMetric = "smppbridge_cluster_certificate_expiry_timestamp_seconds"

// The node exports the expiry time of its cluster certificate as a metric. On SIGHUP, the node
// reloads the certificate files.
func TestClusterCertificates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir, ca := t.TempDir(), newClusterCA(t)
		s := StartSystem(t, func(o *node.Options) { o.Cluster.TLS = clusterFiles(t, dir, ca, time.Hour) })
		endsIn := func() time.Duration { return time.Until(time.Unix(int64(s.Gauge(peerExpiryMetric)), 0)) }
		if left := endsIn(); left < 50*time.Minute || left > time.Hour {
			t.Errorf("the certificate expires in %v, want 1h", left)
		}
		clusterFiles(t, dir, ca, 5*time.Hour)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		hangups := make(chan os.Signal)
		go s.ReloadOn(ctx, hangups, filepath.Join(dir, "none.yaml"), new(slog.LevelVar))
		hangups <- syscall.SIGHUP
		s.Eventually("the new certificate is used", func() bool { return endsIn() > 4*time.Hour })
		clusterFiles(t, dir, newClusterCA(t), 9*time.Hour)
		Write(t, filepath.Join(dir, "n1.key"), "nothing")
		hangups <- syscall.SIGHUP
		s.Eventually("the invalid key is logged", func() bool {
			return strings.Contains(s.Logs.String(), `level=ERROR msg="certificates not reloaded, the old ones stay"`)
		})
		if left := endsIn(); left < 4*time.Hour || left > 5*time.Hour {
			t.Errorf("after the failed reload, the certificate expires in %v, want 5h", left)
		}
	})
}

// Without certificates, the expiry metric is 0.
func TestNoClusterCertificates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		if got := s.Gauge(peerExpiryMetric); got != 0 {
			t.Errorf("%s is %v, want 0", peerExpiryMetric, got)
		}
	})
}

// The node sets up TLS for both incoming and outgoing cluster connections. If Names restricts
// the allowed certificates, the list must include the node's own name. Error messages must
// mention the configuration key "cluster.tls".
func TestClusterTLSReachesTheCluster(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		files := clusterFiles(t, t.TempDir(), newClusterCA(t), time.Hour)
		for _, tt := range []struct {
			name   string
			change func(*configs.ClusterTLS)
			used   bool
			want   string
		}{
			{"all files", func(*configs.ClusterTLS) {}, true, ""},
			{"the node's name is allowed", func(c *configs.ClusterTLS) { c.Names = []string{"n1"} }, true, ""},
			{"no files", func(c *configs.ClusterTLS) { *c = configs.ClusterTLS{} }, false, ""},
			{"the node's name is not allowed", func(c *configs.ClusterTLS) { c.Names = []string{"n2"} }, false, "cluster.tls: TLS certificate "},
			{"no CA", func(c *configs.ClusterTLS) { c.CAFile += "x" }, false, "cluster.tls: read TLS CA: "},
		} {
			sim, addr := NewSimulator(t)
			s := NewSystem(t, sim, addr)
			s.Opts.Cluster.TLS = files
			tt.change(&s.Opts.Cluster.TLS)
			var cfg cluster.Config
			s.Opts.Host.Cluster = func(c *cluster.Config) { cfg = *c }
			err := s.TryStart()
			if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%s: error = %v, want %q", tt.name, err, tt.want)
			}
			if (cfg.ServerTLS != nil) != tt.used || (cfg.ClientTLS != nil) != tt.used {
				t.Errorf("%s: ServerTLS set = %v, ClientTLS set = %v; want %v for both", tt.name, cfg.ServerTLS != nil, cfg.ClientTLS != nil, tt.used)
			}
			s.Stop()
		}
	})
}
