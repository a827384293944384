package journal

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

const (
	inventoryFile = "inventory.json" // file in the backup directory, next to the day files
	exportFile    = "export.new"     // temporary file that Export creates in the journal's directory
	// To restore a backup, an operator puts it into this subdirectory of the journal.
	restoreDir = "restore"
)

// Export returns a consistent copy of the journal file of day d. The copy is a temporary file
// that disappears when it is closed.
func (c *Copies) Export(ctx context.Context, d Day) (*os.File, error) {
	c.exporting.Lock()
	defer c.exporting.Unlock()
	file, err := os.OpenFile(filepath.Join(c.j.cfg.Dir, exportFile), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	err = c.j.Read(ctx, d, func(conn *sqlite3.Conn) error { return conn.Exec("VACUUM INTO " + sqlite3.Quote(file.Name())) })
	if err := errors.Join(err, os.Remove(file.Name())); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	c.j.log.InfoContext(ctx, "journal day exported with unmasked numbers", "day", d.String())
	return file, nil
}

// A Backup copies the journal's files, one per day, to a directory. It never deletes a day from
// the backup.
type Backup struct {
	Dir   string
	Fetch func(Day) (io.ReadCloser, error) // returns the result of Copies.Export

	// Update sets these fields.
	Copied, Unchanged int
	// An old backup file may hold messages that the journal lacks. Update moves such files to
	// the directory Superseded instead of overwriting them.
	Superseded string
}

// Update copies the days that changed since the last backup. If copying a day fails, its old
// backup file is kept, and the other days are still copied.
func (b *Backup) Update(now Inventory) error {
	if _, err := os.Stat(filepath.Join(b.Dir, "progress.json")); err == nil {
		return fmt.Errorf("%s is a node's journal: choose another directory", b.Dir)
	}
	if err := os.MkdirAll(b.Dir, 0o700); err != nil {
		return err
	}
	old, err := loadInventory(b.Dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	var failures error
	saved := b.inherit(&old, &now)
	for _, s := range now.Days {
		if err := b.updateDay(s, &old, &now); err != nil {
			failures = errors.Join(failures, fmt.Errorf("back up %s: %w", s.Day, err))
			saved.Missing = append(saved.Missing, s.Day.period())
		} else {
			saved.Days = append(saved.Days, s)
		}
	}
	return errors.Join(failures, saveInventory(b.Dir, &saved))
}

// inherit creates the backup's new inventory, which lists its days and gaps (periods with
// missing data). Some days exist in the backup but no longer in the journal. inherit copies
// their entries from the old inventory.
func (b *Backup) inherit(old, now *Inventory) Inventory {
	saved := Inventory{Position: now.Position, Missing: now.lacks(Gap{Until: lastDay.End()})}
	for _, s := range old.Days {
		if day := s.Day.period(); now.day(s.Day).Day != s.Day {
			saved.Days = append(saved.Days, s)
			saved.Missing = append(gapsOutside(saved.Missing, day), old.lacks(day)...)
			if s.Open > 0 || dayAt(old.Position.Clock) <= s.Day { // messages of this day may have changed after the old backup
				saved.Missing = append(saved.Missing, day)
			}
		}
	}
	return saved
}

func (b *Backup) updateDay(s DaySummary, old, now *Inventory) error {
	path, was := filepath.Join(b.Dir, s.Day.String()+".db"), old.day(s.Day)
	oldGaps, gaps := old.lacks(s.Day.period()), now.lacks(s.Day.period())
	_, err := os.Stat(path)
	exists := err == nil
	switch {
	case s.Error != "":
		return errors.New(s.Error)
	case exists && was.Digest == s.Digest && was.Erased == s.Erased && maps.Equal(was.Imported, s.Imported) && sameGaps(oldGaps, gaps):
		b.Unchanged++
		return nil
	}
	body, err := b.Fetch(s.Day)
	if err != nil {
		return err
	}
	defer body.Close()
	err = replaceChecked(path, body, func(temp string) error {
		if err := checkDayFile(s.Day, temp); err != nil {
			return err
		}
		if exists && (len(subtractGaps(gaps, oldGaps)) > 0 || was.Digest == "" && len(gaps) > 0 || lacksLineage(s, was)) {
			return b.supersede(path, old)
		}
		return nil
	})
	if err == nil {
		b.Copied++
	}
	return err
}

// lacksLineage compares the journal's summary s of a day with the old backup's summary. A
// lineage identifies the Raft log that the data came from. The result is true if the old backup
// has a lineage that s lacks. That backup may then come from another cluster.
func lacksLineage(s, old DaySummary) bool {
	for lineage := range old.Imported {
		if s.Imported[lineage] == 0 {
			return true
		}
	}
	return false
}

// supersede moves an old backup file to b.Superseded. The file must not be overwritten, because
// it may hold the last copy of some messages.
func (b *Backup) supersede(path string, old *Inventory) (err error) {
	if b.Superseded == "" {
		if b.Superseded, err = os.MkdirTemp(b.Dir, "superseded-"); err != nil {
			return err
		}
	}
	return errors.Join(os.Rename(path, filepath.Join(b.Superseded, filepath.Base(path))), saveInventory(b.Superseded, old))
}

func checkDayFile(d Day, path string) (err error) {
	defer wrapDayError(d, &err)
	conn, err := openDayFile(path, "PRAGMA query_only = ON")
	if err != nil {
		return err
	}
	return errors.Join(checkPages(conn), closeConn(conn))
}

// replaceChecked writes a temporary file with mode 0600. It renames the file to path if the
// check function returns nil.
func replaceChecked(path string, content io.Reader, check func(temp string) error) error {
	temp, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".part-*")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	_, err = io.Copy(temp, content)
	if err := errors.Join(err, temp.Sync(), temp.Close()); err != nil {
		return err
	}
	if err := check(temp.Name()); err != nil {
		return err
	}
	return errors.Join(os.Rename(temp.Name(), path), store.SyncDir(filepath.Dir(path)))
}

func saveInventory(dir string, inv *Inventory) error {
	raw, err := json.Marshal(inv)
	if err != nil {
		return err
	}
	return replaceChecked(filepath.Join(dir, inventoryFile), bytes.NewReader(raw), func(string) error { return nil })
}

func loadInventory(dir string) (inv Inventory, err error) {
	raw, err := os.ReadFile(filepath.Join(dir, inventoryFile))
	if err == nil {
		err = json.Unmarshal(raw, &inv)
	}
	if err != nil {
		return inv, fmt.Errorf("read the backup's %s: %w", inventoryFile, err)
	}
	return inv, nil
}

func hasRestore(j *Journal) bool {
	_, err := os.Stat(filepath.Join(j.cfg.Dir, restoreDir))
	return err == nil
}

// restore fills the journal's gaps from the backup in restoreDir. It reads the backup in the
// same way as the journal of another cluster member.
func (c *Copies) restore(ctx context.Context) error {
	if present := hasRestore(c.j); !present || c.restored {
		c.restored = present
		return nil
	}
	files, err := openDayFiles(filepath.Join(c.j.cfg.Dir, restoreDir))
	if err != nil {
		return err
	}
	r := copyRun{j: c.j, name: files.dir, source: backupSource{files}, tried: map[Day]string{}}
	err = errors.Join(r.run(ctx), files.closeIdle(true))
	for _, s := range r.theirs.Days {
		if s.Error != "" {
			err = errors.Join(err, errors.New(s.Error))
		}
	}
	if err != nil {
		return fmt.Errorf("restore %s: %w", files.dir, err)
	}
	c.restored = true
	c.j.log.InfoContext(ctx, "journal backup restored", "dir", files.dir)
	return nil
}

// A backupSource reads the directory of a Backup.
type backupSource struct{ files *dayFiles }

// inventory returns the backup's inventory, with two further kinds of gaps. First, a day is a
// gap if its file was deleted from the backup. Second, the time since the backup is a gap.
// Messages that were unfinished at backup time may have changed later, so the second gap also
// covers these messages.
func (b backupSource) inventory(ctx context.Context, _ copyRequest) (Inventory, error) {
	inv, err := loadInventory(b.files.dir)
	if err != nil {
		return inv, err
	}
	for _, s := range inv.Days {
		if !b.files.hasDay(s.Day) {
			inv.Missing = append(inv.Missing, s.Day.period())
		}
	}
	later := Gap{From: time.UnixMilli(inv.Position.Clock + 1).UTC(), Until: lastDay.End()}
	inv.Missing = append(inv.Missing, widenGap(b.files, later, inv.lacks(Gap{Until: later.From})))
	inv.Days = summarizeDays(ctx, b.files, nil)
	return inv, ctx.Err()
}

func (b backupSource) rows(ctx context.Context, r copyRequest) (rowPage, error) {
	return readRowPage(ctx, b.files, r)
}
