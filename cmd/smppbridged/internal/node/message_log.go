package node

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"smppbridge/bridge/observe/messagelog"
	"smppbridge/cmd/smppbridged/internal/process/service"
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
	cfg.File = cmp.Or(cfg.File, defaultMessageLog(n.opts.DataDir))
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

// defaultMessageLog returns the log's path if the configuration has none.
func defaultMessageLog(dataDir string) string {
	const name = "messages.log"
	if dir, _, _ := strings.Cut(os.Getenv("LOGS_DIRECTORY"), ":"); dir != "" { // systemd may list several.
		return filepath.Join(dir, name)
	}
	// The unit sets this variable for systemd before 240. There, 0.9.0 wrote into the data directory.
	// Such a log stays in its place, because a collector may read it.
	dir := os.Getenv("SMPPBRIDGE_LOGS_DIRECTORY")
	inData, inLogs := filepath.Join(dataDir, "log", name), filepath.Join(dir, name)
	if dir == "" || exists(inData) && !exists(inLogs) {
		return inData
	}
	return inLogs
}
