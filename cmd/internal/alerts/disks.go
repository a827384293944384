package alerts

import (
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// diskAlerts are about a node's disks, backups and logs.
var diskAlerts = []*Alert{{
	Name: "ApplySlow", Wait: 5 * time.Minute,
	Section: "state-file-slow",
	Prometheus: Rule{
		Expr:    `rate(smppbridge_store_apply_seconds_sum[5m]) / rate(smppbridge_store_apply_seconds_count[5m]) > 0.1`,
		Summary: "A state file transaction takes {{ $value | humanizeDuration }} on {{ or $labels.node $labels.instance }}.",
	},
}, {
	Name: "DiskSlow", About: adminapi.KindNode, Wait: 30 * time.Second,
	Conditions: []*Condition{{Value: gauge("cluster_sync_seconds"), Limit: 0.1}},
	Prometheus: Rule{
		Expr:    `smppbridge_cluster_sync_seconds > 0.1`,
		Summary: "An fsync takes {{ $value | humanizeDuration }} on {{ or $labels.node $labels.instance }}.",
	},
}, {
	Name: "LeaderTooSlow", About: adminapi.KindNode, Serious: true,
	Ends:       AfterQuiet,
	Effect:     StopsCluster,
	Conditions: []*Condition{{Value: increase("bridge_late_rounds_total", 5), Limit: 1}},
	Prometheus: Rule{
		Expr:    `increase(smppbridge_bridge_late_rounds_total[5m]) > 1`,
		Summary: "{{ or $labels.node $labels.instance }} accepts messages, but its commits are too slow for sending.",
	},
}, {
	Name: "StateFileLarge", Wait: 10 * time.Minute,
	Prometheus: Rule{
		Expr:    `smppbridge_store_file_bytes > 32 * 1024 * 1024 * 1024`,
		Summary: "The state file of {{ or $labels.node $labels.instance }} has grown to {{ $value | humanize1024 }}B.",
	},
}, {
	Name: "DiskNearlyFull", About: adminapi.KindNode, Serious: true, Wait: 5 * time.Minute,
	Ends:       WithState,
	Cause:      "DiskFull",
	Conditions: []*Condition{{Value: gauge("cluster_disk_free_bytes"), Test: Below, Limit: 5 << 30}},
	Prometheus: Rule{
		Note:    "A node that cannot write its log stops.",
		Expr:    `last_over_time(smppbridge_cluster_disk_free_bytes[1h]) < 5 * 1024 * 1024 * 1024`,
		Summary: "The disk of {{ or $labels.node $labels.instance }} has {{ $value | humanize1024 }}B left.",
		Follows: "disk",
	},
}, {
	Name: "DiskFull", About: adminapi.KindNode, Serious: true, Keep: 10 * time.Minute,
	Ends:       WithState,
	Conditions: []*Condition{{Value: gauge("cluster_disk_free_bytes"), Test: Below, Limit: 256 << 20}},
	Prometheus: Rule{
		Note:    "A full disk stops the node, so the rule uses the last scraped value.",
		Expr:    `last_over_time(smppbridge_cluster_disk_free_bytes[6h]) < 256 * 1024 * 1024`,
		Summary: "The disk of {{ or $labels.node $labels.instance }} is full. The node refuses messages or has stopped.",
		Cause:   "disk",
	},
}, {
	Name: "BackupOld", About: adminapi.KindCluster,
	Page:       "/nodes",
	Conditions: []*Condition{{Value: gauge("backup_awaited_seconds"), Limit: 36 * 3600}},
	Prometheus: Rule{
		Note:    "Only smppctl backup --schedule arms this rule.",
		Expr:    `max(smppbridge_backup_awaited_seconds) > 36 * 3600`,
		Summary: "Backups are scheduled, but none has succeeded for {{ $value | humanizeDuration }}.",
	},
}, {
	Name: "LogBroken", About: adminapi.KindNode, Wait: 5 * time.Minute,
	Conditions: []*Condition{{Value: gauge("log_broken")}},
	Prometheus: Rule{
		Expr:    `smppbridge_log_broken == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} cannot write its log.",
		Follows: "disk",
	},
}, {
	Name: "NotifyFails", About: adminapi.KindNode, Wait: 2 * time.Minute,
	Conditions: []*Condition{{Value: gauge("notify_failing")}},
	Prometheus: Rule{
		Expr:    `smppbridge_notify_failing == 1`,
		Summary: "Node {{ or $labels.node $labels.instance }} cannot send notifications to the chat group.",
	},
}, {
	Name: "LogDiskNearlyFull", About: adminapi.KindNode, Wait: 5 * time.Minute,
	Cause:      "DiskFull",
	Conditions: []*Condition{{Value: gauge("messagelog_disk_free_bytes"), Test: Below, Limit: 256 << 20}},
	Prometheus: Rule{
		Expr:    `smppbridge_messagelog_disk_free_bytes < 256 * 1024 * 1024`,
		Summary: "The disk for the message log of {{ or $labels.node $labels.instance }} has {{ $value | humanize1024 }}B left.",
		Follows: "disk",
	},
}, {
	Name: "MessageLogDrops", Wait: 2 * time.Minute,
	Prometheus: Rule{
		Expr:    `sum by (instance, node) (rate(smppbridge_messagelog_dropped_total[5m])) > 0`,
		Summary: "Node {{ or $labels.node $labels.instance }} is dropping message log lines.",
		Follows: "disk",
	},
}}
