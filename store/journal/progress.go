package journal

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"smppbridge/store"
)

// A Position identifies an entry of the Raft log.
type Position struct {
	Lineage string `json:"lineage"` // id of the Raft log (store.Lineage), in hexadecimal
	Index   uint64 `json:"index"`
	Clock   int64  `json:"clock"` // the store's time after the entry, in Unix ms
}

func lineageKey(l store.Lineage) string { return hex.EncodeToString(l[:]) }

// Position returns the last imported log entry. A day whose import has failed (see Faults) may
// still lack earlier entries.
func (j *Journal) Position() Position { return j.progress.get().Last }

// A progressRecord is the content of progress.json. It includes the gaps, which are periods
// with missing data. The gaps cannot be stored in the day files, because a day within a gap
// often has no file.
type progressRecord struct {
	File     uint64            `json:"file"` // sequence number of the last imported steps file
	Last     Position          `json:"last"`
	Lineages map[string]uint64 `json:"lineages"` // last imported index of each Raft log
	Gaps     []Gap             `json:"gaps"`     // sorted, without overlaps
	Days     []Day             `json:"days"`     // days that had a file at the last import
	Trusted  time.Time         `json:"trusted"`  // the time used to expire days; see housekeeping.expire
}

// end returns the first moment after the imported steps.
func (p progressRecord) end() time.Time { return time.UnixMilli(p.Last.Clock + 1).UTC() }

var errOtherCluster = errors.New("the journal has the messages of another cluster")

// startsOtherCluster reports whether b is the start of another cluster's log while the journal
// already has messages. A new cluster numbers its messages from 1, so it would overwrite
// existing rows.
func (p progressRecord) startsOtherCluster(b *store.StepBatch) bool {
	genesis := b.Previous == store.Lineage{} && b.Lineage != b.Previous
	return genesis && len(p.Days) > 0 && len(p.Lineages) > 0 && p.Last.Lineage != lineageKey(b.Previous) &&
		p.Lineages[lineageKey(b.Lineage)] == 0
}

// advance records that batch b is imported. It returns any periods before or within b for which
// data is missing.
func (p *progressRecord) advance(b *store.StepBatch) (gaps []Gap) {
	add := func(from, until int64) {
		gaps = append(gaps, Gap{From: time.UnixMilli(min(from, until)).UTC(), Until: time.UnixMilli(until + 1).UTC()})
	}
	if b.First > p.Lineages[lineageKey(b.Previous)]+1 && b.From != 0 {
		add(p.Last.Clock, b.From) // entries were skipped because of a snapshot, a disabled journal or a damaged file
	}
	if b.Previous != b.Lineage && b.Previous != (store.Lineage{}) {
		add(p.Last.Clock, b.Until) // after a recovery, entries of the lost nodes may be missing
	}
	switch key := lineageKey(b.Lineage); {
	case b.Last > p.Lineages[key]:
		p.Lineages[key], p.Last = b.Last, Position{key, b.Last, b.Until}
	case b.Until > p.Last.Clock:
		add(p.Last.Clock, b.Until) // log indexes repeat, because the node started from an old copy of the state
	}
	return gaps
}

// progress keeps a progressRecord in memory and on disk.
type progress struct {
	path   string
	record atomic.Pointer[progressRecord]
}

func loadProgress(cfg Config) (*progress, error) {
	p := &progress{path: filepath.Join(cfg.Dir, "progress.json")}
	raw, err := os.ReadFile(p.path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	var r progressRecord
	if json.Unmarshal(raw, &r) != nil || r.Lineages == nil {
		if err == nil {
			cfg.Log.Error("the journal's progress file is damaged, so all earlier data is marked as incomplete", "file", p.path)
		}
		return p, p.save(progressRecord{Lineages: map[string]uint64{}, Trusted: cfg.Now().UTC()})
	}
	p.record.Store(&r)
	return p, nil
}

// get returns a copy that the caller may change.
func (p *progress) get() progressRecord {
	r := *p.record.Load()
	r.Lineages, r.Gaps = maps.Clone(r.Lineages), slices.Clone(r.Gaps)
	return r
}

// save replaces the record atomically. The caller must hold the lock from Journal.Hold.
func (p *progress) save(r progressRecord) error {
	f, err := os.OpenFile(p.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(f).Encode(r), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := errors.Join(os.Rename(f.Name(), p.path), store.SyncDir(filepath.Dir(p.path))); err != nil {
		return err
	}
	p.record.Store(&r)
	return nil
}
