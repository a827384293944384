package main

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/host/backupdir"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// A backupSource holds the open files of the backup that --backup names. Root opens them before
// keepDataOwner changes its user, because an NFS server with root_squash lets no other user read
// root's backups.
type backupSource struct {
	path     string // of the snapshot
	snapshot *os.File
	openErr  error // why snapshot is nil; errors about the data directory are reported first

	// Only a folder has the following fields.
	dir         string
	previous    string     // the name of the next older snapshot, if any
	journal     []*os.File // the inventory, and then the days within journal.retention
	journalErrs []error    // why files of the journal could not be opened
}

// openBackup opens a snapshot file, or the newest snapshot and the journal of a folder.
func openBackup(path string, cfg configs.Journal) (*backupSource, error) {
	b := &backupSource{path: path}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		b.dir = path
		if err := b.chooseSnapshot(); err != nil {
			return nil, err
		}
		if cfg.Enabled {
			b.openJournal(firstRetainedDay(cfg))
		}
	}
	b.snapshot, b.openErr = os.Open(b.path)
	return b, nil
}

func firstRetainedDay(cfg configs.Journal) journal.Day {
	return journal.DayOf(time.Now().Add(-cfg.Retention.Std()))
}

func (b *backupSource) chooseSnapshot() error {
	snapshots, err := backupdir.List(b.dir)
	if err != nil {
		return err
	}
	if len(snapshots) == 0 {
		return usageError{i18n.Errorf(`%s has no snapshot that "smppctl backup" wrote: check that its disk is mounted; `+
			`to use a file of "smppctl cluster snapshot", pass that file to --backup`, b.dir)}
	}
	if ids := backupdir.ClusterIDs(snapshots); len(ids) > 1 {
		return usageError{i18n.Errorf("%s has snapshots of several clusters (%s): each file's name has its cluster's id after the date; "+
			"move those of the unwanted clusters out of the folder", b.dir, strings.Join(ids, ", "))}
	}
	newest := len(snapshots) - 1
	b.path = filepath.Join(b.dir, snapshots[newest].Name())
	if newest > 0 {
		b.previous = snapshots[newest-1].Name()
	}
	return nil
}

func (b *backupSource) journalDir() string { return filepath.Join(b.dir, backupdir.JournalName) }

// openJournal opens the days from "first" on. Without the inventory, no day can be restored.
func (b *backupSource) openJournal(first journal.Day) {
	days, err := backupdir.Days(b.journalDir())
	if err != nil {
		b.journalErrs = append(b.journalErrs, err)
		return
	}
	if !b.openJournalFile(filepath.Join(b.journalDir(), backupdir.InventoryName)) {
		return
	}
	for _, day := range days {
		if day >= first {
			b.openJournalFile(backupdir.DayPath(b.journalDir(), day))
		}
	}
}

func (b *backupSource) openJournalFile(path string) (opened bool) {
	f, err := os.Open(path)
	if err != nil {
		b.journalErrs = append(b.journalErrs, err)
		return false
	}
	b.journal = append(b.journal, f)
	return true
}

// close ignores errors, because the files were only read.
func (b *backupSource) close() {
	for _, f := range append(b.journal, b.snapshot) {
		_ = f.Close()
	}
}

// withAdvice adds the next step to the error about a damaged snapshot. The command never takes an
// older snapshot by itself, because that loses more data, and another copy may be sound.
func (b *backupSource) withAdvice(damage error) error {
	switch {
	case b.dir == "":
		return damage
	case b.previous == "":
		return i18n.Errorf("%w\nThe folder has no older snapshot. Use another copy of the backup", damage)
	}
	return i18n.Errorf("%w\nUse another copy of the backup if you have one. Otherwise move this file out of the folder and repeat the command, "+
		"which then uses the older %s", damage, b.previous)
}

// copyFile copies to a new file with mode 0600.
func copyFile(to string, from io.Reader, sync bool) error {
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, from)
	if err == nil && sync {
		err = out.Sync()
	}
	return errors.Join(err, out.Close())
}
