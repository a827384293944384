package node

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/process/service"
)

// clusterTLS loads the certificates of the cluster port, if TLS is configured. It then watches
// the certificate files for changes until the node shuts down.
func (n *Node) clusterTLS(cfg *cluster.Config) error {
	defer n.registerPeerExpiry()
	c := n.opts.Cluster.TLS
	if !c.Used() {
		return nil
	}
	peers, err := nodefiles.PeerCertificates(c, n.log)
	if err != nil {
		return err
	}
	n.peers = peers
	cfg.ServerTLS, cfg.ClientTLS = peers.Server(), peers.Client()
	registerLifetime(n.Registry, "cluster", cfg.ServerTLS)
	n.Teardown.Add("cluster certificates", time.Second, service.Background(func(ctx context.Context) {
		_ = peers.Run(ctx) // Run returns only when ctx is cancelled.
	}))
	return nil
}

// registerPeerExpiry registers a metric for the expiry time of the cluster certificate. Set
// n.peers before calling this method, because the metric reads that field without a lock.
func (n *Node) registerPeerExpiry() {
	n.Registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_cluster_certificate_expiry_timestamp_seconds",
		Help: "Unix time when this node's cluster certificate or its CA expires; 0 without a certificate.",
	}, n.peerExpiry))
}

func (n *Node) peerExpiry() float64 {
	if n.peers == nil {
		return 0
	}
	return float64(n.peers.NotAfter().Unix())
}
