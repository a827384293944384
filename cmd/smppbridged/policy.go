package main

import (
	"context"
	"errors"
	"fmt"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/policychange"
	"smppbridge/store"
)

// errPolicyRaced is returned when another policy version was committed first.
var errPolicyRaced = errors.New("the policy was changed in the meantime")

// seedPolicy applies the policy file at startup. See [policychange.Follower.Seed].
func (n *node) seedPolicy(ctx context.Context) error {
	n.policyFile = &policychange.Follower{
		Config: n.opts.Node, Store: n.store, Cluster: n.cluster, Log: n.log, Blocked: policychange.NewBlockedGauge(n.registry),
		Commit: n.commitPolicy,
	}
	return n.await(ctx, "a leader to commit the policy", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, syncWithin)
		defer cancel()
		if err := n.cluster.Sync(ctx); err != nil {
			return err
		}
		if n.hasChangedDevPolicy() {
			return n.keepDevPolicy(ctx)
		}
		return n.policyFile.Seed(ctx, n.opts.Policy)
	})
}

// commitPolicy commits a policy version and waits until this node has applied it. It returns
// errPolicyRaced if put.Base is no longer the current version.
func (n *node) commitPolicy(ctx context.Context, put *store.PutPolicy) error {
	res, err := n.cluster.Propose(ctx, put)
	if err != nil {
		if !errors.Is(err, store.ErrNotProposed) {
			auditPolicyFile(ctx, n, put, "outcome unknown")
		}
		return fmt.Errorf("put policy: %w", err)
	}
	if r, ok := res.(*store.PolicyResult); !ok || !r.OK {
		return fmt.Errorf("put policy: %w", errPolicyRaced)
	}
	auditPolicyFile(ctx, n, put, "")
	// Propose returns when the leader has applied the command. Wait for this node's store too.
	return n.cluster.Sync(ctx)
}

// auditPolicyFile writes an audit entry for a policy version that came from the policy file.
// Call it after the commit. Several nodes can propose the same change, and only the commit
// shows which node succeeded.
func auditPolicyFile(ctx context.Context, n *node, put *store.PutPolicy, failed string) {
	if n.policyFile.Config.Policy.Follow {
		n.audit.Record(ctx, adminapi.AuditEntry{
			By: "[file on " + put.Author + "]", Action: "apply policy file", Target: fmt.Sprint("version=", put.Base+1), Failed: failed,
		})
	}
}
