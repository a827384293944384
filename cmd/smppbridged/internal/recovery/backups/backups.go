// Package backups keeps what the cluster knows about its backups. The node cannot see whether a
// download was saved, so smppctl reports that. The records are in the registry, where older
// releases keep and ignore them.
package backups

import (
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

const (
	space    = "backup"
	firstKey = "first" // exists after the first backup
	lastKey  = "last"

	// In this space, each node with a schedule has a record. The record outlasts the node's
	// membership, because losing that node is one way in which backups stop unnoticed.
	scheduleSpace = "backup-schedule"
)

// Any reports whether a backup has ever been saved, or sent to a client that does not report.
func Any(s *store.Store) bool {
	_, ok := s.Record(space, firstKey)
	return ok
}

// First returns the change that makes [Any] true.
func First() store.PutItem {
	return store.PutItem{Space: space, Key: firstKey, Value: []byte("sent")}
}

// Read returns the time of the last backup, and whether backups are scheduled.
func Read(s *store.Store) adminapi.Backups {
	known := adminapi.Backups{Scheduled: s.RecordCount(scheduleSpace) > 0}
	if last, ok := s.Record(space, lastKey); ok {
		known.Last = time.UnixMilli(last.At).UTC()
	}
	return known
}

// Metric returns the gauge for the alert BackupOld.
func Metric(s *store.Store, now func() time.Time) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_backup_awaited_seconds",
		Help: "Time since the last backup, the start of the schedule or a recovery, whichever is latest; 0 without a backup schedule.",
	}, func() float64 {
		since, err := awaitedSince(s)
		if err != nil || since.IsZero() { // An unreadable state file has its own alerts.
			return 0
		}
		return max(now().Sub(since).Seconds(), 0)
	})
}

// awaitedSince returns the time since which a scheduled backup is awaited, or zero without a
// schedule. A recovery restarts that time, because a backup lacks the record of its own success.
func awaitedSince(s *store.Store) (time.Time, error) {
	scheduled, err := schedules(s)
	if err != nil || len(scheduled) == 0 {
		return time.Time{}, err
	}
	firstScheduled := scheduled[0].At
	for _, r := range scheduled {
		firstScheduled = min(firstScheduled, r.At)
	}
	recovered, err := s.Recovered()
	if err != nil {
		return time.Time{}, fmt.Errorf("read the time of the last recovery: %w", err)
	}
	last, _ := s.Record(space, lastKey)
	return time.UnixMilli(max(firstScheduled, recovered, last.At)), nil
}

func schedules(s *store.Store) ([]store.Record, error) {
	count := s.RecordCount(scheduleSpace)
	if count == 0 {
		return nil, nil
	}
	records, err := s.Records(scheduleSpace, "", count)
	if err != nil {
		return nil, fmt.Errorf("read the backup schedules: %w", err)
	}
	return records, nil
}

// Saved returns the changes that record a successful backup. The value has the time, because a
// Put of an unchanged value keeps the record's old At.
func Saved(now time.Time) []store.PutItem {
	return []store.PutItem{First(), {Space: space, Key: lastKey, Value: []byte(now.UTC().Format(time.RFC3339Nano))}}
}

// Scheduled returns the change that records a node's schedule. Repeating it keeps the record's
// At, so that a schedule whose backups fail cannot postpone the warning.
func Scheduled(node string) store.PutItem {
	return store.PutItem{Space: scheduleSpace, Key: node, Value: []byte("on")}
}

// Unscheduled returns the changes that end a node's schedule, and those of former members, which
// cannot end their own.
func Unscheduled(s *store.Store, node string, members []string) ([]store.PutItem, error) {
	scheduled, err := schedules(s)
	if err != nil {
		return nil, err
	}
	items := []store.PutItem{{Space: scheduleSpace, Key: node}}
	for _, r := range scheduled {
		if !slices.Contains(members, r.Key) {
			items = append(items, store.PutItem{Space: scheduleSpace, Key: r.Key})
		}
	}
	return items, nil
}
