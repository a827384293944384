package node

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"smppbridge/bridge/messagelog"
	"smppbridge/cmd/smppbridged/internal/service"
	"smppbridge/store"
)

// startMessageLog starts the optional message log, which gets one line for each finished
// message. Call startMessageLog before the bridge runs. At shutdown, the node closes the store
// before it stops the log, so the last messages are logged too.
func startMessageLog(n *Node) {
	cfg := n.opts.MessageLog
	if !cfg.Enabled {
		return
	}
	dir, _, _ := strings.Cut(os.Getenv("LOGS_DIRECTORY"), ":")                                      // systemd sets this variable, and may list several directories.
	dir = cmp.Or(dir, os.Getenv("SMPPBRIDGE_LOGS_DIRECTORY"), filepath.Join(n.opts.DataDir, "log")) // The unit sets the second.
	cfg.File = cmp.Or(cfg.File, filepath.Join(dir, "messages.log"))
	lines := messagelog.New(messagelog.Options{MessageLog: cfg, Log: n.log, Registerer: n.Registry,
		TraceID: func(m *store.FinalMessage) string { return n.spans.TraceID(m.Number) }})
	store.ReportFinals(n.Store, n.opts.NodeID, n.Cluster.Now().UnixMilli(), lines)
	stop := service.Background(lines.Run)
	n.stopMessageLog = func() error {
		ctx, cancel := context.WithTimeout(context.Background(), closeWithin)
		defer cancel()
		if err := stop(ctx); err != nil {
			return fmt.Errorf("write the last lines of the message log: %w", err)
		}
		return nil
	}
}
