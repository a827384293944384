package main

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"path/filepath"

	"smppbridge/bridge"
	"smppbridge/bridge/unmatched"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/access"
	"smppbridge/cmd/smppbridged/internal/admin"
	"smppbridge/cmd/smppbridged/internal/audit"
	"smppbridge/cmd/smppbridged/internal/lookup"
	"smppbridge/cmd/smppbridged/internal/problems"
	"smppbridge/cmd/smppbridged/internal/upload"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
	"smppbridge/smpp/smpptrace"
)

// newAdminAPI returns the admin API with the parts that exist before the node starts.
func newAdminAPI(n *node, guard *access.Guard) *admin.Server {
	return &admin.Server{
		Config: &n.opts.Node, Log: n.log, LogLevel: n.logLevel, Metrics: n.registry, Guard: guard, Audit: n.audit,
		Starting: n.starting, Ready: n.ready, Ending: n.ending,
		Policy: func() *configs.Policy { return cmp.Or(n.policyInUse.Load(), &configs.Policy{}) },
		Reached: func(stage adminapi.Stage) bool {
			return stage == adminapi.Always || stage == adminapi.Opened && n.opened.Load() || n.up.Load()
		},
	}
}

// markOpened lets the operations of the stage adminapi.Opened work.
func (n *node) markOpened() {
	s := n.admin.api
	s.Store, s.Cluster, s.Drainer, s.Problems = n.store, n.cluster, n.drainer, n.problems
	n.opened.Store(true)
}

// markStarted lets all operations of the admin API work.
func (n *node) markStarted() {
	s := n.admin.api
	s.Bridge, s.Sender, s.Reconciler, s.Policies = n.bridge, n.sender, n.reconciler, n.policies
	s.Refused, s.Tally = n.refused, n.tally
	s.Accounts, s.Unmatched, s.Uploads = n.accounts, n.unmatched, n.uploads
	s.Tracer, s.Copies, s.Eraser, s.Kept = n.tracer, n.copies, n.eraser, n.kept
	s.Messages = lookup.Messages{Bridge: n.bridge, Store: n.store, Journal: n.journal, Sync: n.cluster.Sync, Cache: new(lookup.Cache)}
	s.SMPP, s.SMPPTLS = addrText(n.smppAddr), addrText(n.smppTLSAddr)
	s.CMPP, s.API = addrText(n.cmppAddr), addrText(n.apiAddr)
	s.Warning, s.AskRoutes, s.Leave = n.warning, n.askRoutes, n.requestLeave
	s.PauseAll, s.ResumeAll = n.pauseAll, n.resumeAll
	n.up.Store(true)
}

// starting returns an error that describes the progress of startup.
func (n *node) starting() error {
	if waits := n.waits.Load(); waits != nil {
		return textfile.Errorf("starting: %s", *waits)
	}
	return textfile.Errorf("starting")
}

// warning describes problems that do not affect readiness, such as a wrong clock. It returns nil
// if there are none.
func (n *node) warning() error {
	return errors.Join(n.cluster.AddressFault(), n.cluster.ClockFault(), n.expiry.fault())
}

func (n *node) ready() error {
	switch {
	case !n.up.Load():
		return n.starting()
	case n.draining.Load():
		return textfile.Errorf("draining")
	}
	if err := n.cluster.Ready(); err != nil {
		return err
	}
	if err := n.bridge.Ready(); err != nil {
		return err
	}
	return n.drainer.Err()
}

// newAuditLog returns the node's audit log.
//
// A logged-in user's request is refused if the cluster cannot store its audit entry. Callers
// that need no login are served anyway. This lets them take a snapshot after the cluster has
// lost its majority. The root user on the admin socket needs no login. While no users are
// defined, no client needs one.
func newAuditLog(opts options) *audit.Log {
	return audit.New(audit.Config{
		Node:      opts.NodeID,
		Retention: opts.Audit.Retention.Std(),
		Log:       opts.Log,
		Required:  func(r *http.Request) bool { return access.CallerOf(r.Context()).LoggedIn },
		Caller: func(r *http.Request) (name, address string) {
			c := access.CallerOf(r.Context())
			if c.Name == access.NameAnonymous {
				return "", c.Address
			}
			return c.Name, c.Address
		},
	})
}

// newProblemMonitor returns the monitor of the current problems. It needs only the
// store and the cluster port. So it already works while a starting node waits for a Raft
// quorum.
func newProblemMonitor(n *node) *problems.Monitor {
	return problems.New(problems.Options{
		Cluster: n.cluster, Store: n.store, Metrics: n.registry, Policy: n.policyInUse.Load,
		Pauses: func() ([]bridge.Brake, error) {
			if !n.up.Load() {
				return nil, nil
			}
			list, err := n.bridge.Brakes()
			if n.bridge.Paused() {
				stored, _ := n.storedPause()
				list = append(list, bridge.Brake{Kind: adminapi.KindCluster, At: stored.At})
			}
			admin.MaskPauses(list)
			return list, err
		},
	})
}

func newUnmatchedRecorder(n *node) *unmatched.Recorder {
	return unmatched.New(unmatched.Options{Dir: filepath.Join(n.opts.DataDir, "unmatched"), Nodes: n.allNodes(), Log: n.log, Now: n.cluster.Now})
}

// startTracerAndUploads starts the recorder of PDU traces. Until a trace is requested, the recorder only
// removes old trace files. The uploads share its step of the shutdown, whose total time is limited.
func (n *node) startTracerAndUploads(context.Context) error {
	n.tracer = smpptrace.NewRecorder(n.server, filepath.Join(n.opts.DataDir, "traces"), n.log)
	n.uploads = upload.New(upload.Options{Dir: filepath.Join(n.opts.DataDir, "uploads"), Node: n.opts.NodeID, Cluster: n.cluster, Store: n.store, Log: n.log})
	n.undo.add("trace", closeWithin, background(func(ctx context.Context) {
		defer background(n.uploads.Run).wait()
		_ = n.tracer.Run(ctx) // Run returns only when ctx is cancelled.
	}))
	return nil
}
