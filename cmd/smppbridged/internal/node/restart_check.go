package node

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const restartCheckEvery = time.Minute

// startRestartCheck warns of files that would stop the next start, while the node can still post an alarm.
func (n *Node) startRestartCheck(context.Context) error {
	blocked := promauto.With(n.Registry).NewGauge(prometheus.GaugeOpts{
		Name: "smppbridge_restart_blocked",
		Help: "1 while this node's files would stop its next start. The log has the file and the cause.",
	})
	if n.opts.RestartCheck != nil {
		go n.repeatRestartCheck(blocked) // A stop does not wait for it, because a file can hang.
	}
	return nil
}

// repeatRestartCheck returns when the node begins to stop.
func (n *Node) repeatRestartCheck(blocked prometheus.Gauge) {
	var logged string // the current fault, or ""
	for {
		select {
		case <-n.ending:
			return
		case <-time.After(restartCheckEvery):
		}
		err := n.opts.RestartCheck.Run(n.admin.api.Policy())
		switch {
		case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE): // These say nothing about the files.
		case err != nil:
			if err.Error() != logged {
				n.log.Error("the next start would fail", "err", err)
			}
			logged = err.Error()
			blocked.Set(1)
		case logged != "":
			n.log.Info("the files allow a restart again")
			logged = ""
			blocked.Set(0)
		}
		_, _ = n.robot.Read() // A quiet site may not post between a new URL and a later fault of its file.
	}
}
