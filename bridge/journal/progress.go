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

// Position returns the last Raft log entry that the journal has imported. The journal has one
// database file per day. After a write error (see Faults), one such file may still lack earlier
// entries.
func (j *Journal) Position() Position { return j.progress.get().Last }

const progressName = "progress.json"

// HasImported reports whether the journal in dir has imported entries of the given Raft log. It
// changes nothing in dir.
func HasImported(dir string, lineage store.Lineage) (bool, error) {
	raw, err := os.ReadFile(filepath.Join(dir, progressName))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return false, err
	}
	var r progressRecord
	_ = json.Unmarshal(raw, &r) // A missing or damaged file names no lineage.
	return r.Lineages[lineageKey(lineage)] != 0, nil
}

// A progressRecord is the content of progress.json. It records how much of the Raft log the
// journal has imported. It also lists the gaps, which are periods with missing data. Gaps are
// stored here because a day with a gap often has no database file.
type progressRecord struct {
	File     uint64            `json:"file"` // sequence number of the last imported file of steps (message events)
	Last     Position          `json:"last"`
	Lineages map[string]uint64 `json:"lineages"` // last imported index of each Raft log
	Gaps     []Gap             `json:"gaps"`     // sorted, without overlaps
	Days     []Day             `json:"days"`     // days that had a file at the last import
	Trusted  time.Time         `json:"trusted"`  // time that housekeeping.expire uses to find expired days
	// Marks says what each day file must hold. Change it only with progress.setMark.
	Marks map[Day]dayMark `json:"marks,omitempty"`
}

// end returns the time just after the last imported log entry.
func (p progressRecord) end() time.Time { return time.UnixMilli(p.Last.Clock + 1).UTC() }

var errOtherCluster = errors.New("the journal has the messages of another cluster")

// startsOtherCluster detects a new cluster that uses the journal of an earlier cluster. It
// returns true for the new cluster's first batch. A new cluster numbers its messages from 1, so
// its messages would overwrite the earlier ones.
func (p progressRecord) startsOtherCluster(b *store.StepBatch) bool {
	genesis := b.Previous == store.Lineage{} && b.Lineage != b.Previous
	return genesis && len(p.Days) > 0 && len(p.Lineages) > 0 && p.Last.Lineage != lineageKey(b.Previous) &&
		p.Lineages[lineageKey(b.Lineage)] == 0
}

// advance records that batch b is imported. If data is missing before or within b, advance
// returns the affected periods.
func (p *progressRecord) advance(b *store.StepBatch) (gaps []Gap) {
	add := func(from, until int64) {
		gaps = append(gaps, Gap{From: time.UnixMilli(min(from, until)).UTC(), Until: time.UnixMilli(until + 1).UTC()})
	}
	if b.First > p.Lineages[lineageKey(b.Previous)]+1 && b.From != 0 {
		// Log entries before b are missing. Possible causes are a Raft snapshot, a disabled
		// journal and a damaged file.
		add(p.Last.Clock, b.From)
	}
	if b.Previous != b.Lineage && b.Previous != (store.Lineage{}) {
		// A disaster recovery began a new Raft log. The last entries of the old log may be
		// lost.
		add(p.Last.Clock, b.Until)
	}
	switch key := lineageKey(b.Lineage); {
	case b.Last > p.Lineages[key]:
		p.Lineages[key], p.Last = b.Last, Position{key, b.Last, b.Until}
	case b.Until > p.Last.Clock:
		// The node started from an old copy of its data. So b has new entries under log indexes
		// that were already imported.
		add(p.Last.Clock, b.Until)
	}
	return gaps
}

// progress keeps a progressRecord in memory and on disk.
type progress struct {
	path   string
	record atomic.Pointer[progressRecord]
}

func loadProgress(cfg Config) (*progress, error) {
	p := &progress{path: filepath.Join(cfg.Dir, progressName)}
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

// setMark replaces the mark of day d in memory, or deletes it if m is nil. The next call of save
// stores it. The caller must hold the lock from Journal.Hold.
func (p *progress) setMark(d Day, m *dayMark) {
	r := p.get()
	marks := map[Day]dayMark{}
	maps.Copy(marks, r.Marks)
	if delete(marks, d); m != nil {
		marks[d] = *m
	}
	r.Marks = marks
	p.record.Store(&r)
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
