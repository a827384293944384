package node

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/cluster"
	"smppbridge/store"
)

// A clusterCollector exports the counters of the cluster and store packages as metrics. Those
// packages do not import Prometheus.
type clusterCollector struct {
	cluster *cluster.Node
	store   *store.Store
	descs   map[string]*prometheus.Desc
}

// metricHelp holds the help texts of the metrics without labels.
var metricHelp = map[string]string{
	"cluster_leader":               "1 if this node is the leader.",
	"cluster_term":                 "Current Raft term.",
	"cluster_last_index":           "Index of the last entry in the Raft log.",
	"cluster_commit_index":         "Index of the last Raft log entry that is known to be committed.",
	"cluster_applied_index":        "Index of the last Raft log entry that was applied to the state file.",
	"cluster_log_bytes":            "Size of Raft's log files.",
	"cluster_disk_free_bytes":      "Free space on the disk that holds the Raft log.",
	"cluster_waiting_proposals":    "Number of Raft proposals that are waiting for their result.",
	"cluster_elections_won_total":  "Number of times that this node became the leader.",
	"cluster_log_append_seconds":   "Time spent appending to the log.",
	"cluster_log_append_bytes":     "Bytes appended to the log.",
	"cluster_sync_seconds":         "Median duration of the last five syncs of the Raft log, or 0 after two idle minutes.",
	"store_apply_seconds":          "Time spent in transactions of the state file.",
	"store_apply_entries":          "Log entries applied.",
	"store_file_bytes":             "Size of the state file.",
	"cluster_snapshots_sent_total": "Snapshot transfers that this node started.",

	"cluster_snapshots_received_total": "Snapshots that replaced this node's state.",
	"cluster_forwarded_total":          "Commands forwarded to the leader.",
	"cluster_clock_wrong":              "1 if this node's clock or the time in the state file is wrong or cannot be verified. See /readyz for details.",
	"cluster_clock_offset_seconds":     "How far this node's clock is ahead of the clocks of the other voters.",
	"cluster_diverged_members":         "Number of members whose state differed from the majority's state at the last comparison. Only the leader reports this.",
	"cluster_undecided_total":          "Number of comparisons in which no majority of members had the same state. Only the leader reports this.",
	"cluster_reaped_total":             "Number of times that this node removed the binds of an unreachable node. Only the leader does this.",
	"cluster_in_touch":                 "1 if this node is the leader or has had recent contact with the leader.",
	"cluster_version":                  "Current cluster version.",
	"cluster_version_supported":        "Highest cluster version that this node supports.",
	"cluster_voters":                   "Number of voting members that this node knows.",
	"cluster_nonvoters":                "Number of members that are still catching up and cannot vote, according to this node.",
}

// memberHelp holds the help texts of the per-member metrics. Each node reports all members,
// including itself.
var memberHelp = map[string]string{
	"cluster_member_heard_seconds":  "Time since a member last responded to this node, or +Inf if it has never responded.",
	"cluster_member_behind_entries": "Number of committed log entries that a member had not applied when it last responded.",
	"cluster_member_unreachable":    "1 if a voter runs, but this node has been unable to connect to it for some seconds.",
}

func newClusterCollector(c *cluster.Node, st *store.Store) *clusterCollector {
	f := &clusterCollector{cluster: c, store: st, descs: make(map[string]*prometheus.Desc, len(metricHelp))}
	for name, help := range metricHelp {
		f.descs[name] = prometheus.NewDesc("smppbridge_"+name, help, nil, nil)
	}
	for name, help := range memberHelp {
		f.descs[name] = prometheus.NewDesc("smppbridge_"+name, help, []string{"member"}, nil)
	}
	f.descs["cluster_proposals_total"] = prometheus.NewDesc("smppbridge_cluster_proposals_total",
		"Raft proposals by result: proposed, refused (not added to the log) or unknown.", []string{"result"}, nil)
	return f
}

// Describe implements prometheus.Collector.
func (f *clusterCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range f.descs {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (f *clusterCollector) Collect(ch chan<- prometheus.Metric) {
	c := f.cluster.Figures()
	send := func(kind prometheus.ValueType, name string, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(f.descs[name], kind, v, labels...)
	}
	gauge := func(name string, v float64) { send(prometheus.GaugeValue, name, v) }
	gauge("cluster_leader", bit(f.cluster.IsLeader()))
	gauge("cluster_in_touch", bit(f.cluster.InTouch()))
	gauge("cluster_term", float64(c.Term))
	gauge("cluster_last_index", float64(c.LastIndex))
	gauge("cluster_commit_index", float64(c.CommitIndex))
	gauge("cluster_applied_index", float64(c.Applied))
	gauge("cluster_log_bytes", float64(c.LogBytes))
	gauge("cluster_disk_free_bytes", float64(c.DiskFree))
	gauge("cluster_sync_seconds", c.SyncTime.Seconds())
	gauge("cluster_waiting_proposals", float64(c.Waiting))
	gauge("cluster_clock_wrong", bit(c.ClockWrong))
	gauge("cluster_clock_offset_seconds", c.ClockOffset.Seconds())
	gauge("cluster_diverged_members", float64(c.Diverged))
	gauge("cluster_version", float64(f.store.ClusterVersion()))
	gauge("cluster_version_supported", store.Version)
	gauge("store_file_bytes", float64(f.store.Figures().FileSize))
	count := prometheus.CounterValue
	send(count, "cluster_elections_won_total", float64(c.Reigns))
	send(count, "cluster_snapshots_sent_total", float64(c.SnapshotsSent))
	send(count, "cluster_snapshots_received_total", float64(c.SnapshotsReceived))
	send(count, "cluster_undecided_total", float64(c.Undecided))
	send(count, "cluster_reaped_total", float64(c.Reaped))
	send(count, "cluster_forwarded_total", float64(c.Forwarded))
	send(count, "cluster_proposals_total", float64(c.Proposed), "proposed")
	send(count, "cluster_proposals_total", float64(c.Refused), "refused")
	send(count, "cluster_proposals_total", float64(c.Unknown), "unknown")
	ch <- prometheus.MustNewConstSummary(f.descs["cluster_log_append_seconds"], c.Appends, c.AppendTime.Seconds(), nil)
	ch <- prometheus.MustNewConstSummary(f.descs["cluster_log_append_bytes"], c.Appends, float64(c.AppendedBytes), nil)
	ch <- prometheus.MustNewConstSummary(f.descs["store_apply_seconds"], c.Batches, c.ApplyTime.Seconds(), nil)
	ch <- prometheus.MustNewConstSummary(f.descs["store_apply_entries"], c.Batches, float64(c.BatchEntries), nil)
	f.collectMembers(c.CommitIndex, gauge, func(name string, v float64, member string) {
		send(prometheus.GaugeValue, name, v, member)
	})
}

func (f *clusterCollector) collectMembers(committed uint64, gauge func(string, float64), of func(name string, v float64, member string)) {
	voters, nonvoters := 0, 0
	for _, m := range f.cluster.Members() {
		if m.Voter {
			voters++
		} else {
			nonvoters++
		}
		heard := math.Inf(1)
		if m.Heard >= 0 {
			heard = m.Heard.Seconds()
			of("cluster_member_behind_entries", float64(max(committed, m.Applied)-m.Applied), m.ID)
		}
		of("cluster_member_heard_seconds", heard, m.ID)
		of("cluster_member_unreachable", bit(m.Unreachable), m.ID)
	}
	gauge("cluster_voters", float64(voters))
	gauge("cluster_nonvoters", float64(nonvoters))
}

func bit(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
