package node

import (
	"context"
	"errors"
	"time"

	"smppbridge/cluster"
)

// These are the timeouts of the shutdown steps. Their sum must not exceed StopBudget. Draining
// the SMPP sessions has a separate timeout, the setting drain_time. TimeoutStopSec in the
// systemd unit must be at least drain_time plus StopBudget.
const (
	stepDownWithin = 3 * time.Second  // handing leadership over
	httpWithin     = 2 * time.Second  // finishing the requests of one HTTP listener
	bridgeWithin   = 10 * time.Second // finishing the last API calls and committing their results
	leaveWithin    = 8 * time.Second  // leaving the cluster, if requested
	raftWithin     = 3 * time.Second  // finishing pending Raft proposals
	teardownWithin = 5 * time.Second
	closeWithin    = time.Second // quick steps (closing the store also gets readersWithin)
	readersWithin  = 4 * time.Second
	StopBudget     = 45 * time.Second
	// faultWithin limits the whole shutdown after a fatal error. It is short, so that the ESMEs
	// soon bind to another node.
	faultWithin = 5 * time.Second
)

// Wait blocks until ctx ends, a component fails, or the node's cluster membership ends. Then it
// stops the node.
func (n *Node) Wait(ctx context.Context) error {
	if n.opts.Host.isReal() {
		go releaseIdleMemory(ctx, n) // exits when ctx is cancelled
	}
	if err := n.awaitEnd(ctx); err != nil {
		n.stopWithin(faultWithin)
		return err
	}
	n.stop()
	if n.leaveErr != nil {
		return n.leaveErr
	}
	n.log.Info("node stopped")
	return nil
}

// A node checks regularly whether it was removed from its cluster.
const (
	removedLook  = time.Second
	removedLooks = 3 // consecutive checks that must confirm the removal
)

// awaitEnd returns nil when a stop is requested. It returns an error when the node cannot
// continue. A node that was removed from its cluster must stop, so that its ESMEs bind to
// another node.
func (n *Node) awaitEnd(ctx context.Context) error {
	look := time.NewTicker(removedLook)
	defer look.Stop()
	for removed := 0; removed < removedLooks; {
		select {
		case <-ctx.Done():
			return nil
		case <-n.leaving:
			return nil
		case err := <-n.failed:
			return err
		case <-look.C:
		}
		if errors.Is(n.Cluster.Ready(), cluster.ErrRemoved) {
			removed++
		} else {
			removed = 0
		}
	}
	return cluster.ErrRemoved
}

// stop shuts down a fully or partly started node. It first hands over leadership, so that
// sending continues. Then it drains the sessions: it answers pending binds and other
// requests and sends unbind. Undelivered receipts stay in the store. Finally, the other
// components stop in the reverse order of their start.
//
// Each step has a timeout. A second SIGTERM or SIGINT ends the waiting early.
func (n *Node) stop() { n.stopWithin(n.opts.DrainTime.Std() + StopBudget) }

// stopWithin is like stop, with the given timeout for all steps together.
func (n *Node) stopWithin(most time.Duration) {
	ctx, end := context.WithTimeout(context.Background(), most)
	defer end()
	hurry, cancel := n.opts.Host.untilSignal(ctx)
	defer cancel()
	n.draining.Store(true)
	n.systemd.stopping()
	defer n.systemd.stopTask()
	close(n.ending)
	n.Teardown.Run(hurry)
}

// Stopping reports whether the node has begun to stop.
func (n *Node) Stopping() bool { return n.draining.Load() }

// abortStart stops a partly started node. systemd can keep the node's listening ports open
// between restarts. If the start failed, abortStart closes those ports, so that clients do not
// hang while systemd retries the start. If a stop request interrupted the start, the ports stay
// open.
func (n *Node) abortStart(ctx context.Context) {
	if ctx.Err() == nil {
		n.systemd.listeners.ClosePorts()
	}
	n.stop()
}

// errLeave means that the node tried to leave its cluster and failed.
var errLeave = errors.New("this node is still a member of its cluster, even after a restart: run `smppctl cluster remove` on another node")
