package node

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"smppbridge/bridge"
	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/admin/access"
	"smppbridge/store"
)

// A Host is the machine of a node. The zero value is the real machine. Tests replace the network,
// so that they can run in fake time and inject faults.
type Host struct {
	// Listen opens all TCP ports, and the admin socket with the network "unix". If it is set, the node
	// does not own the process: it reserves no ports, and leaves signals, systemd and idle memory alone.
	Listen func(network, addr string) (net.Listener, error)
	// Dial connects to other nodes, to the endpoints of routes and queues, to webhooks, to the chat group
	// and to the identity provider.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)

	// These optional hooks change the settings of a component just before it starts.
	Store   func(*store.Options)
	Cluster func(*cluster.Config)
	Bridge  func(*bridge.Config)

	// Opened is optional too. It gets the node when its Store, Cluster and Drainer are set. The node
	// can then be elected, although Start still waits for the other members.
	Opened func(*Node)
}

// adjusted returns the settings after a hook has changed them.
func adjusted[T any](settings T, hook func(*T)) T {
	if hook != nil {
		hook(&settings)
	}
	return settings
}

func (h Host) isReal() bool { return h.Listen == nil }

// ListenTCP opens a port of the host.
func (h Host) ListenTCP(addr string) (net.Listener, error) {
	if h.isReal() {
		return net.Listen("tcp", addr)
	}
	return h.Listen("tcp", addr)
}

func (h Host) listenSocket(ctx context.Context, dataDir string) (net.Listener, error) {
	if h.isReal() {
		return access.ListenSocket(ctx, dataDir)
	}
	return h.Listen("unix", filepath.Join(dataDir, adminapi.SocketName))
}

// startCluster is cluster.Start on the host's network.
func (h Host) startCluster(cfg cluster.Config, st *store.Store) (_ *cluster.Node, err error) {
	if h.Dial != nil {
		cfg.Dial = h.dialPeer
	}
	if !h.isReal() {
		if cfg.Listener, err = h.Listen("tcp", cmp.Or(cfg.Listen, cfg.Addr)); err != nil {
			return nil, fmt.Errorf("cluster port: %w", err)
		}
	}
	started, err := cluster.Start(adjusted(cfg, h.Cluster), st)
	if err != nil && cfg.Listener != nil {
		cfg.Listener.Close()
	}
	return started, err
}

func (h Host) dialPeer(addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return h.Dial(ctx, "tcp", addr)
}

// untilSignal returns a context that also ends at SIGTERM or SIGINT.
func (h Host) untilSignal(ctx context.Context) (context.Context, context.CancelFunc) {
	if h.isReal() {
		return signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	}
	return context.WithCancel(ctx)
}

// notifySocket returns the path of systemd's socket, or "".
func (h Host) notifySocket() string {
	if h.isReal() {
		return os.Getenv("NOTIFY_SOCKET")
	}
	return ""
}
