package node

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/spool"
	"smppbridge/cmd/smppbridged/internal/process/service"
	"smppbridge/configs"
)

const (
	// A provider sends delivery reports and incoming messages in HTTP requests, called pushes.
	// A subjectSpool request asks another node to store a copy of a push. The other node's
	// response is empty.
	subjectSpool = "spool"
	// spoolWithin is the maximum time that shutdown waits for pushes to be written to disk.
	spoolWithin = 500 * time.Millisecond
)

// startCallback starts the HTTP listener for pushes from providers.
//
// It also starts the spool, which stores pushes on disk. The spool runs even without a
// listener, because other nodes send it copies of their pushes.
func (n *Node) startCallback(context.Context) error {
	pushes, err := n.startSpool()
	if err != nil || n.opts.Callback.Listen == "" {
		return err
	}
	var sink provider.Sink = n.Bridge
	if n.opts.Callback.Spool {
		sink = pushes
	}
	dysmsapi := aliyun.PushHandler(sink, n.opts.CallbackSecret, n.log, n.Registry)
	h, err := guardCallback(n.opts.Callback.From, n.kinds.Callbacks(sink, n.opts.CallbackSecret, dysmsapi))
	if err != nil {
		return err
	}
	n.CallbackAddr, err = n.serveHTTP("callback HTTP", "callback.listen", n.opts.Callback.Listen, n.newHTTPServer("callback", h))
	return err
}

// startSpool runs the spool until the node stops.
func (n *Node) startSpool() (*spool.Spool, error) {
	s, err := spool.Open(n.SpoolConfig())
	if err != nil {
		return nil, err
	}
	n.Cluster.Answer(subjectSpool, func(_ context.Context, _ string, encoded []byte) ([]byte, error) {
		return nil, s.Keep(encoded)
	})
	n.Registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_spool_pushes",
		Help: "Pushes from providers that are stored on this node's disk and not yet committed.",
	}, func() float64 { return float64(s.Len()) }))
	n.Teardown.Add("spool", spoolWithin, service.Background(s.Run))
	return s, nil
}

// SpoolConfig returns the settings of the node's spool.
func (n *Node) SpoolConfig() spool.Config {
	return spool.Config{
		Dir: filepath.Join(n.opts.DataDir, "spool"), NodeID: n.opts.NodeID, Sink: n.Bridge, Log: n.log,
		RanSince: n.Bridge.RanSince,
		Voters: func() (ids []string) {
			for _, m := range n.Cluster.Members() {
				if m.Voter {
					ids = append(ids, m.ID)
				}
			}
			return ids
		},
		Copy: func(ctx context.Context, node string, encoded []byte) error {
			_, err := n.Cluster.Ask(ctx, node, subjectSpool, encoded)
			return err
		},
	}
}

// guardCallback protects the callback listener by refusing HTTP clients outside the given
// networks. An empty list allows all clients.
func guardCallback(from []string, h http.Handler) (http.Handler, error) {
	if len(from) == 0 {
		return h, nil
	}
	networks := make([]netip.Prefix, len(from))
	for i := range from {
		var err error
		if networks[i], err = configs.ParseNetwork(from[i]); err != nil {
			return nil, fmt.Errorf("callback.from: %w", err)
		}
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		peer, err := netip.ParseAddrPort(r.RemoteAddr)
		if err != nil || !slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(peer.Addr().Unmap()) }) {
			w.Header().Set("Connection", "close")
			http.Error(w, "forbidden", http.StatusForbidden)
			return
		}
		h.ServeHTTP(w, r)
	}), nil
}
