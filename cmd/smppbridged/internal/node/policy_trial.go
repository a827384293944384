package node

import (
	"context"
	"fmt"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/policychange"
	"smppbridge/cmd/smppbridged/internal/policychange/trial"
	"smppbridge/store"
)

// NewTrialMonitor returns the monitor for policy trials. In a trial, one account tests a policy
// change before the other accounts get it. Set n.Policies before running the monitor.
func NewTrialMonitor(n *Node) *trial.Monitor {
	return &trial.Monitor{
		Store: n.Store, Journal: n.Journal, Refused: n.tally, Now: n.Cluster.Now, Log: n.log, Every: n.opts.TrialEvery,
		Commit: func(ctx context.Context, c *store.ChangePolicy) error {
			c.Author = policychange.OperatorPrefix + trial.Name
			entry := adminapi.AuditEntry{By: trial.Name, Action: "POST policy", Target: fmt.Sprint("base=", c.Base), Reason: policychange.JoinedReason(c)}
			n.audit.Record(ctx, entry)
			err := n.Policies.Commit(ctx, c)
			if err != nil {
				entry.Failed = err.Error()
				n.audit.Record(ctx, entry)
			}
			return err
		},
	}
}
