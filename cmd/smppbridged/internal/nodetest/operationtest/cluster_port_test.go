package operationtest

import (
	"crypto/tls"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// Nodes talk to each other on the cluster port. This port must present the configured
// certificate and require a client certificate.
func TestClusterPortSpeaksTLS(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir, ca := t.TempDir(), newClusterCA(t)
		s := StartSystem(t, func(o *node.Options) { o.Cluster.TLS = clusterFiles(t, dir, ca, time.Hour) })
		c, err := DialTLS(s.Cluster.Addr(), &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatalf("handshake: %v", err)
		}
		defer c.Close()
		if got := c.ConnectionState().PeerCertificates[0].Subject.CommonName; got != "n1" {
			t.Errorf("common name of the certificate = %q, want n1", got)
		}
		if err := c.SetDeadline(time.Now().Add(20 * time.Second)); err != nil {
			t.Fatal(err)
		}
		if n, err := c.Read(make([]byte, 1)); err == nil || !strings.Contains(err.Error(), "certificate") {
			t.Errorf("Read without a client certificate = %d, %v; want a certificate error", n, err)
		}
	})
}

// A new cluster takes its cluster_id from the configuration.
func TestClusterIDIsTheConfigurations(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Cluster.ClusterID = "lhr7" })
		Want(t, "cluster_id", s.Store.ClusterID(), "lhr7")
	})
}
