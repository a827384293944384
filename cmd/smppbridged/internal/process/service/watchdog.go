package service

import (
	"context"
	"time"

	"smppbridge/bridge/state"
)

// A Watchdog sends WATCHDOG=1 to systemd regularly. The notifications stop while a commit to
// disk hangs, so systemd restarts the node. They continue when the cluster has no leader,
// because a restart would not help.
//
// systemd cannot kill a process that is blocked on disk I/O. So the Watchdog also closes the
// listening ports while a commit hangs. Clients then connect to another node.
type Watchdog struct {
	Timeout   time.Duration        // WatchdogSec of the unit
	Stuck     func() time.Duration // returns how long the oldest commit has been waiting
	Stopping  func() bool          // reports whether the node has begun to stop
	Listeners *Listeners
}

// Run checks for a hanging commit ten times per Timeout, until ctx ends.
func (w Watchdog) Run(ctx context.Context) {
	for state.Sleep(ctx, w.Timeout/10) {
		w.check()
	}
}

func (w Watchdog) check() {
	systemd := w.Listeners.systemd
	if stuck := w.Stuck(); stuck > w.Timeout/2 {
		systemd.Log.Error("a commit hangs", "for", stuck, "ports", "closed")
		w.Listeners.ClosePorts()
		return
	}
	healthy := true
	for _, l := range w.Listeners.all() {
		if err := l.resume(); err != nil {
			systemd.Log.Error("cannot reopen a port", "err", err)
			healthy = false
		}
	}
	// A stopping node sends no notifications. systemd supervises the shutdown with
	// TimeoutStopSec instead.
	if healthy && !w.Stopping() {
		systemd.Notify("WATCHDOG=1")
	}
}
