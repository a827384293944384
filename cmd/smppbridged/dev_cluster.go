package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
)

// maxDevNodes is the highest value of the flag --node.
const maxDevNodes = 9

// These are the ports of node 1. Node n adds n-1 to each port.
const (
	devSMPPPort     = 2775
	devHTTPPort     = 9775
	devClusterPort  = 7775
	devAPIPort      = 8775
	devCallbackPort = 6775
	devSimAddr      = "127.0.0.1:18080" // shared by all nodes
)

// devCallbackSecret is the secret part of the URL to which the simulator pushes delivery
// reports. All nodes use the same secret.
const devCallbackSecret = "callbacks-of-dev-nodes"

// asNode fills the unset flags with the defaults for node f.node.
func (f *devFlags) asNode(set func(flag string) bool) error {
	switch {
	case f.node == 0 && !set("node"):
		return nil
	case f.node < 1 || f.node > maxDevNodes:
		return fmt.Errorf("--node: %d is not from 1 to %d", f.node, maxDevNodes)
	case f.tls != "":
		return errors.New("--node: cannot be combined with --tls")
	case f.data == "":
		return errors.New("--node: needs --data; give all nodes the same --data DIR, and each creates its own folder there")
	}
	f.data = filepath.Join(f.data, fmt.Sprintf("n%d", f.node))
	for _, d := range []struct {
		flag string
		addr *string
		port int
	}{
		{"smpp", &f.smpp, devSMPPPort}, {"http", &f.http, devHTTPPort}, {"cluster", &f.cluster, devClusterPort},
		{"callback", &f.callback, devCallbackPort}, {"api", &f.api, devAPIPort},
	} {
		if !set(d.flag) {
			*d.addr = fmt.Sprintf("127.0.0.1:%d", d.port+f.node-1)
		}
	}
	if !set("sim") {
		f.sim = devSimAddr
	}
	return nil
}

// devNode runs one node of a local cluster until ctx ends. Node 1 bootstraps the cluster. The
// other nodes wait until an operator adds them. One node runs the shared simulator. If that
// node dies, another node starts the simulator.
func devNode(ctx context.Context, f devFlags, log *slog.Logger, out io.Writer) error {
	data, err := filepath.Abs(f.data)
	if err != nil {
		return err
	}
	f.data = data
	opts, err := devOptions(f, f.sim)
	if err != nil {
		return err
	}
	opts.Log = log
	opts.NodeID = fmt.Sprintf("n%d", f.node)
	opts.Cluster.Bootstrap = f.node == 1
	opts.AwaitsJoin = f.node > 1
	// With Follow, the node would store a new policy version at each start, because each start
	// generates new password hashes.
	opts.Node.Policy.Follow = false
	opts.CallbackSecret = devCallbackSecret
	playing := make(chan struct{})
	simCtx, stop := context.WithCancel(context.WithoutCancel(ctx)) // The node still needs the simulator during shutdown.
	go func() {
		defer close(playing)
		simulateWhenFree(simCtx, f, log)
	}()
	defer func() { stop(); <-playing }()
	if f.node > 1 {
		fmt.Fprintf(out, "n%d waits to be joined. If it is not a member yet, run: smppctl cluster join n%d %s\n", f.node, f.node, f.cluster)
	}
	n, err := node.Start(ctx, opts)
	if err != nil {
		return unlessStopped(ctx, err)
	}
	printDevHelp(ctx, out, n, f.sim, "")
	return n.Wait(ctx)
}

// simulateWhenFree waits until the address f.sim is free, and then runs the simulator there
// until ctx ends.
func simulateWhenFree(ctx context.Context, f devFlags, log *slog.Logger) {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		sim, err := startSimulator(ctx, f.sim, f, log)
		if err == nil {
			sim.SetReportURL(fmt.Sprintf("http://%s/callback/%s/smsreport", f.callback, devCallbackSecret))
			sim.SetIncomingURL(fmt.Sprintf("http://%s/callback/%s/smsup", f.callback, devCallbackSecret))
			<-ctx.Done()
			sim.stop()
			return
		}
		if opErr := new(net.OpError); !errors.As(err, &opErr) {
			log.Error("simulator", "err", err)
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}
