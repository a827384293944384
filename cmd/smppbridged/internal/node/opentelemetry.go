package node

import (
	"smppbridge/bridge/observe/tracing"
	"smppbridge/cmd/smppbridged/internal/process/service"
	"smppbridge/store"
)

// startSpans starts the export of OpenTelemetry traces if a collector is configured. It must
// run before the store applies the first command. The returned function exports the remaining
// spans and stops the export.
func startSpans(n *Node) (stop func()) {
	if n.opts.Traces.Endpoint == "" {
		return func() {}
	}
	n.spans = tracing.New(tracing.Options{
		Endpoint: n.opts.Traces.Endpoint, Log: n.log, Registerer: n.Registry,
		Node:  func() string { return n.Cluster.ID() },
		Leads: func() bool { return n.opened.Load() && n.Cluster.IsLeader() },
	})
	store.SampleSteps(n.Store, n.spans)
	return service.Background(n.spans.Run).Wait
}
