package main

import (
	"smppbridge/cmd/smppbridged/internal/lookup"
	"smppbridge/cmd/smppbridged/internal/notify"
	"smppbridge/configs"
)

// newNotifier returns the part of the leader that posts serious problems to a chat group. The
// node keeps it for the daily post.
func newNotifier(n *node) *notify.Notifier {
	n.notifier = notify.New(notify.Options{
		Config: n.opts.Notify, Node: n.opts.NodeID, Cluster: n.cluster, Store: n.store, Problems: n.problems.List,
		Log: n.log, Metrics: n.registry, Every: n.opts.NotifyEvery,
	})
	return n.notifier
}

func newDailyPost(n *node) *notify.Daily {
	return &notify.Daily{
		Notifier: n.notifier, Refused: n.refused, Ready: n.up.Load, LeaderID: n.cluster.LeaderID, Now: n.cluster.Now,
		Messages: lookup.Messages{Bridge: n.bridge, Store: n.store, Journal: n.journal, Sync: n.cluster.Sync},
		Policy:   func() *configs.Policy { return n.admin.api.Policy() },
	}
}
