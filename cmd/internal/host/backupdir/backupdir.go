// Package backupdir describes the folder that "smppctl backup" writes and "smppbridged recover" reads:
//
//	config.tar                                the configuration and the units, relative to /etc
//	journal/                                  the journal's days
//	state-2026-01-05-031500.k3x9q2ab.1-48211  a snapshot: date, cluster id, epoch and log index
//
// The epoch and the index order the snapshots, because a clock can be wrong. Other files, such as
// snapshots that were named by hand, are ignored.
package backupdir

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/journal"
)

// These are the names of the entries beside the snapshots.
const (
	ConfigName  = "config.tar"
	JournalName = "journal"
)

// InventoryName is the file in [JournalName] that lists the days and their checksums.
const InventoryName = "inventory.json"

const (
	dateLayout = "2006-01-02-150405"
	daySuffix  = ".db"
)

var snapshotName = regexp.MustCompile(`^state-(\d{4}-\d\d-\d\d-\d{6})\.([a-z0-9]{1,8})\.(0|[1-9]\d*)-(0|[1-9]\d*)$`)

// A Snapshot is what the name of a snapshot file says.
type Snapshot struct {
	Date      string // the local time of the backup, for people
	ClusterID string
	Epoch     uint64
	Index     uint64 // the last entry of the Raft log that it contains
}

// NewSnapshot describes a snapshot that is taken at the given time.
func NewSnapshot(at time.Time, clusterID string, epoch, index uint64) Snapshot {
	return Snapshot{Date: at.Format(dateLayout), ClusterID: clusterID, Epoch: epoch, Index: index}
}

// ParseName is the inverse of [Snapshot.Name]. It reports false for any other name.
func ParseName(name string) (Snapshot, bool) {
	parts := snapshotName.FindStringSubmatch(name)
	if parts == nil {
		return Snapshot{}, false
	}
	epoch, epochErr := strconv.ParseUint(parts[3], 10, 64)
	index, indexErr := strconv.ParseUint(parts[4], 10, 64)
	if epochErr != nil || indexErr != nil {
		return Snapshot{}, false
	}
	return Snapshot{Date: parts[1], ClusterID: parts[2], Epoch: epoch, Index: index}, true
}

// Name returns the name of the file.
func (s Snapshot) Name() string {
	return fmt.Sprintf("state-%s.%s.%d-%d", s.Date, s.ClusterID, s.Epoch, s.Index)
}

// Behind reports whether s holds an earlier state than other, which must be of the same cluster.
func (s Snapshot) Behind(other Snapshot) bool { return comparePositions(s, other) < 0 }

func comparePositions(a, b Snapshot) int {
	return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Index, b.Index))
}

// List returns the snapshots in dir, oldest first. The order means nothing if they have several
// [ClusterIDs].
func List(dir string) ([]Snapshot, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var snapshots []Snapshot
	for _, entry := range entries {
		s, isSnapshot := ParseName(entry.Name())
		if isSnapshot && !entry.IsDir() {
			snapshots = append(snapshots, s)
		}
	}
	slices.SortStableFunc(snapshots, comparePositions) // ReadDir has sorted them by date.
	return snapshots, nil
}

// ClusterIDs returns the distinct cluster ids of the snapshots, sorted.
func ClusterIDs(snapshots []Snapshot) []string {
	var ids []string
	for _, s := range snapshots {
		ids = append(ids, s.ClusterID)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Days returns the days that have a file in a journal or in its copy, oldest first.
func Days(dir string) ([]journal.Day, error) {
	entries, err := os.ReadDir(dir)
	var days []journal.Day
	for _, entry := range entries {
		name, isDatabase := strings.CutSuffix(entry.Name(), daySuffix)
		day, dayErr := journal.ParseDay(name)
		if isDatabase && dayErr == nil {
			days = append(days, day)
		}
	}
	return days, err
}

// DayPath returns the file of a day in a journal or in its copy.
func DayPath(dir string, day journal.Day) string { return filepath.Join(dir, day.String()+daySuffix) }
