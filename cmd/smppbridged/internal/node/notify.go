package node

import (
	"context"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"smppbridge/cmd/smppbridged/internal/process/service"
)

// inheritedWithin limits how long clients wait during a restart. The new process inherits the
// listening sockets, which systemd has kept open. Connections wait on these sockets until the
// process is ready. The limit is long enough for a normal start, including a Raft election.
const inheritedWithin = 10 * time.Second

// A systemdUnit reports a node's state to systemd. Without systemd, it sends nothing.
type systemdUnit struct {
	node      *Node
	notifier  service.Notifier
	listeners *service.Listeners // listening sockets of SMPP, CMPP and the HTTP API
	notified  bool               // true after READY=1 has been sent
	stopTask  func()             // stops the goroutine that runTask started, and waits for it
}

func newSystemdUnit(n *Node) *systemdUnit {
	o := &n.opts
	notifier := service.Notifier{Socket: o.Host.notifySocket(), Log: n.log}
	listeners := service.NewListeners(notifier, o.Inherited, o.SMPP.Listen, o.SMPP.TLS.Listen, o.CMPP.Listen, o.API.Listen)
	listeners.Open = o.Host.Listen
	return &systemdUnit{node: n, notifier: notifier, listeners: listeners, stopTask: func() {}}
}

// The method "starting" extends systemd's start timeout. It also limits how long connections
// wait on inherited sockets. Call the returned function when the node has started or has failed
// to start.
func (u *systemdUnit) starting() (ended func()) {
	u.runTask(u.notifier.ExtendStart)
	limit := time.AfterFunc(inheritedWithin, u.listeners.CloseInherited)
	return func() { limit.Stop() }
}

// ready tells systemd that the node has started. It also starts the watchdog notifications if
// the unit needs them. Later calls only update the status.
//
// A node that waits for other members counts as started. Otherwise `systemctl start` would hang
// until another node runs. Use /readyz to find out whether the node accepts messages.
func (u *systemdUnit) ready(status string) {
	if u.notified {
		u.notifier.Notify("STATUS=" + status)
		return
	}
	u.notified = true
	u.stopTask()
	u.notifier.Notify(daemon.SdNotifyReady + "\nSTATUS=" + status)
	if timeout, err := daemon.SdWatchdogEnabled(false); err == nil && timeout > 0 {
		n := u.node
		u.runTask(service.Watchdog{Timeout: timeout, Stuck: n.Cluster.Stuck, Stopping: n.Stopping, Listeners: u.listeners}.Run)
	}
}

// The method "stopping" tells systemd that the node is shutting down. New connections then wait
// until the node has been restarted.
func (u *systemdUnit) stopping() {
	u.listeners.StopAccepting()
	u.notifier.Notify(daemon.SdNotifyStopping)
}

// runTask runs task in a goroutine until stopTask is called.
func (u *systemdUnit) runTask(task func(context.Context)) { u.stopTask = service.Background(task).Wait }
