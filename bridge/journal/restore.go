package journal

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// has reports whether the journal's directory has that path.
func (j *Journal) has(path ...string) bool {
	_, err := os.Stat(filepath.Join(j.cfg.Dir, filepath.Join(path...)))
	return !errors.Is(err, os.ErrNotExist)
}

// restore fills the journal's gaps from the backups in its directory.
func (c *Copies) restore(ctx context.Context) error {
	stagedErr := c.restoreStaged(ctx)
	_, err := c.restoreOnce(ctx, restoreDir)
	return errors.Join(stagedErr, err)
}

// restoreStaged restores the backup in stagedDir, and then deletes it, because no erasure would
// reach its phone numbers. A folder without an inventory is what a crash has left of a staging or
// of this deletion.
func (c *Copies) restoreStaged(ctx context.Context) error {
	if !c.j.has(stagedDir) {
		return nil
	}
	dir := filepath.Join(c.j.cfg.Dir, stagedDir)
	if c.j.has(stagedDir, inventoryFile) {
		whole, err := c.restoreOnce(ctx, stagedDir)
		if err != nil || !whole {
			return err
		}
		if err := errors.Join(os.Remove(filepath.Join(dir, inventoryFile)), store.SyncDir(dir)); err != nil {
			return err
		}
	}
	return os.RemoveAll(dir)
}

// restoreOnce reads the backup in a subdirectory in the same way as the journal of another cluster
// member. It reports whether this call has restored all of its days.
func (c *Copies) restoreOnce(ctx context.Context, name string) (whole bool, err error) {
	if present := c.j.has(name); !present || c.restored[name] {
		c.restored[name] = present
		return false, nil
	}
	files, err := openDayFiles(filepath.Join(c.j.cfg.Dir, name))
	if err != nil {
		return false, err
	}
	source := &backupSource{files: files}
	r := copyRun{j: c.j, name: files.dir, source: source, backup: true, tried: map[Day]string{}}
	if err = errors.Join(c.j.Sync(ctx), source.load(ctx, c.j)); err == nil {
		err = r.run(ctx)
	}
	if err := errors.Join(err, files.closeIdle(true)); err != nil {
		return false, fmt.Errorf("restore %s: %w", files.dir, err)
	}
	c.restored[name] = true
	if len(source.foreign)+len(source.damaged)+len(r.refused) == 0 {
		c.j.log.InfoContext(ctx, "journal backup restored", "dir", files.dir)
		return true, nil
	}
	c.j.log.ErrorContext(ctx, "journal cannot restore some days: keep the backup", "dir", files.dir,
		"of_another_cluster", fmt.Sprint(source.foreign), "damaged", fmt.Sprint(source.damaged),
		"with_numbers_of_other_messages", fmt.Sprint(slices.Sorted(maps.Keys(r.refused))))
	return false, nil
}

// A backupSource reads the directory of a Backup.
type backupSource struct {
	files   *dayFiles
	content Inventory
	foreign []Day // days of another cluster, which are not copied
	damaged []Day // their readable rows are copied, but close no gap
}

// load reads the backup's inventory, and adds further gaps. A day is a gap if its file was
// deleted or damaged. The time since the backup is a gap too. Messages that were unfinished at
// backup time may have changed later, so that gap also covers these messages.
func (b *backupSource) load(ctx context.Context, j *Journal) error {
	saved, err := loadInventory(b.files.dir)
	if err != nil {
		return err
	}
	inv := saved.Inventory
	for _, s := range saved.Days {
		if !b.files.hasDay(s.Day) {
			inv.Missing = append(inv.Missing, s.Day.period())
		} else if saved.verifyFile(b.files.dir, s) != nil {
			inv.Missing, b.damaged = append(inv.Missing, s.Day.period()), append(b.damaged, s.Day)
		}
	}
	later := Gap{From: time.UnixMilli(inv.Position.Clock + 1).UTC(), Until: lastDay.End()}
	inv.Missing = append(inv.Missing, widenGap(b.files, later, inv.lacks(Gap{Until: later.From})))
	inv.Days = nil
	others := []Gap{{Until: lastDay.End()}} // the time outside the days of this cluster
	for _, s := range summarizeDays(ctx, b.files, nil) {
		switch {
		case s.Error != "":
			if inv.Missing = append(inv.Missing, s.Day.period()); !slices.Contains(b.damaged, s.Day) {
				b.damaged = append(b.damaged, s.Day)
			}
		case j.ofOtherCluster(s, b.clusterID(ctx, s.Day)):
			b.foreign = append(b.foreign, s.Day)
		default:
			inv.Days, others = append(inv.Days, s), gapsOutside(others, s.Day.period())
		}
	}
	if len(b.foreign) > 0 { // that another cluster sent nothing on a day says nothing about this one
		inv.Missing = append(inv.Missing, others...)
	}
	b.content = inv
	return ctx.Err()
}

// clusterID returns the cluster id in the OutId of a call of day d, or "" if there is none.
func (b *backupSource) clusterID(ctx context.Context, d Day) (id string) {
	_ = b.files.Read(ctx, d, func(conn *sqlite3.Conn) error { // the copy reports an unreadable file
		return scanResult(conn, "SELECT steps FROM messages WHERE route <> ''", func(row *sqlite3.Stmt) bool {
			for _, e := range ParseSteps(0, row.ColumnText(0)) {
				if cluster, _, _, err := store.ParseOutID(e.OutID); err == nil {
					id = cluster
				}
			}
			return id == ""
		})
	})
	return id
}

// ofOtherCluster reports whether a day surely comes from another cluster. The id of its cluster
// may be empty. An unknown Raft log alone is no proof, because each recovery begins a new log.
func (j *Journal) ofOtherCluster(s DaySummary, id string) bool {
	c, known := j.cfg.Cluster, j.progress.get().Lineages
	for lineage := range s.Imported {
		if known[lineage] > 0 {
			return false
		}
	}
	return c != nil && len(s.Imported) > 0 && (c.Epoch() <= 1 || id != "" && id != c.ClusterID())
}

func (b *backupSource) inventory(context.Context, copyRequest) (Inventory, error) {
	return b.content, nil
}

func (b *backupSource) rows(ctx context.Context, r copyRequest) (rowPage, error) {
	page, err := readRowPage(ctx, b.files, r)
	if slices.Contains(b.damaged, r.Day) && ctx.Err() == nil {
		err = nil // the rows end at the damage
	}
	return page, err
}
