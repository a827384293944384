package alerts

import (
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// journalAlerts are about the journal.
var journalAlerts = []*Alert{{
	Name: "JournalGap", About: adminapi.KindNode, Wait: time.Hour,
	Conditions: []*Condition{{
		Value: gauge("journal_missing_seconds"), Test: AboveOtherNode,
	}, {
		Variant: "new",
		Value:   increase("journal_missing_seconds", 6*60),
		Next:    "JournalGap.new",
	}},
	Prometheus: Rule{
		Expr:    `smppbridge_journal_missing_seconds > scalar(min(smppbridge_journal_missing_seconds)) or smppbridge_journal_missing_seconds > smppbridge_journal_missing_seconds offset 6h`,
		Summary: "The journal of {{ or $labels.node $labels.instance }} has a new gap, or a gap that another node does not have.",
	},
}, {
	Name: "JournalDamaged", About: adminapi.KindNode, Wait: 15 * time.Minute,
	Conditions: []*Condition{{Value: gauge("journal_damaged_files")}},
	Prometheus: Rule{
		Expr:    `smppbridge_journal_damaged_files > 0`,
		Summary: "{{ or $labels.node $labels.instance }} has a damaged journal day that no member could repair.",
	},
}, {
	Name: "JournalsDiffer", Wait: 30 * time.Minute,
	Prometheus: Rule{
		Expr:    `smppbridge_journal_differing_files > 0`,
		Summary: `The journal of {{ or $labels.node $labels.instance }} differs from another member's in the counts of {{ $value | printf "%.0f" }} days.`,
	},
}, {
	Name: "JournalImportStuck", About: adminapi.KindNode, Wait: 15 * time.Minute,
	Conditions: []*Condition{
		{Value: gauge("journal_unwritable_files")},
		{Variant: "errors", Words: "JournalImportStuck", Value: increase("journal_import_errors_total", 5)},
		{Variant: "backlog", Value: gauge("journal_backlog_bytes"), Limit: 10 << 30},
	},
	Prometheus: Rule{
		Expr:    `smppbridge_journal_unwritable_files > 0 or increase(smppbridge_journal_import_errors_total[5m]) > 0 or min_over_time(smppbridge_journal_backlog_bytes[1h]) > 10 * 1024 * 1024 * 1024`,
		Summary: "{{ or $labels.node $labels.instance }} cannot import steps into its journal.",
		Follows: "disk",
	},
}, {
	Name: "ErasurePending", About: adminapi.KindNode, Wait: 15 * time.Minute,
	Conditions: []*Condition{{Value: gauge("journal_erasure_pending")}},
	Prometheus: Rule{
		Expr:    `smppbridge_journal_erasure_pending > 0`,
		Summary: "Node {{ or $labels.node $labels.instance }} cannot erase a forgotten phone number.",
		Follows: "disk",
	},
}, {
	Name: "JournalOutgrowsDisk", About: adminapi.KindNode, Wait: 6 * time.Hour,
	Conditions: []*Condition{{Value: gauge("journal_disk_shortfall_bytes")}},
	Prometheus: Rule{
		Expr:    `smppbridge_journal_disk_shortfall_bytes > 0`,
		Summary: "The journal of {{ or $labels.node $labels.instance }} will need {{ $value | humanize1024 }}B more than the disk has.",
		Follows: "disk",
	},
}}
