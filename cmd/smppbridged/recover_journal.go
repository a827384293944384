package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"smppbridge/bridge/journal"
	"smppbridge/cluster"
	"smppbridge/cluster/raftlog"
	"smppbridge/cmd/internal/host/backupdir"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

// stagedName is the folder in which package journal finds a backup that it restores, and then deletes.
const stagedName = "staged"

// journalAdvice ends each warning about a journal that is not restored.
const journalAdvice = `see "Restore the journal" in the manual's recovery.md`

// planJournal prints what will happen to the journal when a snapshot of the given lineage is
// restored from a folder. It reports whether the node's journal must be moved aside.
//
// A node that started again without its data has numbered its messages from 1. Its journal
// would refuse the backup's messages that have the same numbers.
func (r *recoverer) planJournal(lineage store.Lineage) (foreign bool, err error) {
	if r.source == nil || r.source.dir == "" || !r.cfg.Journal.Enabled {
		return false, nil
	}
	dir := r.path(node.JournalName)
	days, err := backupdir.Days(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	foreign, err = lacksLineage(dir, lineage)
	if err != nil {
		return false, err
	}
	hasForeignDays := foreign && len(days) > 0
	if hasForeignDays && !r.replace {
		return false, usageError{i18n.Errorf("%s does not belong to the backup's cluster: add --replace to move it aside", dir)}
	}
	if files := r.source.journal; len(files) > 0 {
		r.say("journal     %s; days within journal.retention: %d", r.source.journalDir(), len(files)-1)
	}
	if hasForeignDays {
		r.say("            replaces %s, which does not belong to the backup's cluster", dir)
	}
	for _, err := range r.source.journalErrs {
		r.log.Warn(r.words.Sprintf("the journal's backup cannot be read whole, so searches will report a gap"), "err", err)
	}
	if err := r.checkRoomForJournal(); err != nil {
		r.log.Warn(r.words.Sprintf("only the state is restored, without the journal; free some space, and "+journalAdvice), "err", r.translate(err))
		r.skipJournal = true
	}
	return foreign && r.replace, nil
}

// lacksLineage reports whether dir has a journal that has imported nothing from that Raft log.
func lacksLineage(dir string, lineage store.Lineage) (bool, error) {
	imported, err := journal.HasImported(dir, lineage)
	if err != nil {
		return false, err
	}
	return exists(dir) && !imported, nil
}

// checkRoomForJournal returns an error unless the staged days and their restored copies fit on the
// journal's disk. The node refuses submits if less than its reserve is left.
func (r *recoverer) checkRoomForJournal() error {
	var size int64
	for _, f := range r.source.journal {
		info, err := f.Stat()
		if err != nil {
			return err
		}
		size += info.Size()
	}
	dir := r.path(node.JournalName)
	if !exists(dir) {
		dir = r.cfg.DataDir
	}
	free, err := raftlog.FreeBytes(dir)
	if err != nil {
		return err
	}
	if needed := 2*size + cluster.DefaultMinFreeBytes; size > 0 && free < needed {
		return i18n.Errorf("%s has %d MiB free, and the journal's restore needs %d MiB", dir, free>>20, needed>>20+1)
	}
	return nil
}

// moveJournalAside empties the journal's directory. The directory stays, because it can be a link
// or a mount point. Files on another disk move to a folder on that disk.
func (r *recoverer) moveJournalAside() error {
	dir := r.path(node.JournalName)
	aside := r.path(r.asideName, node.JournalName)
	err := moveContent(dir, aside)
	if errors.Is(err, syscall.EXDEV) {
		_ = os.Remove(aside) // It is empty.
		aside = filepath.Join(dir, r.asideName)
		err = moveContent(dir, aside)
	}
	if err != nil {
		return i18n.Errorf("move the journal aside: %w", err)
	}
	r.printMoved(aside)
	return nil
}

func moveContent(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if name == "lost+found" || strings.HasPrefix(name, replacedName) {
			continue
		}
		if err := os.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return errors.Join(store.SyncDir(to), store.SyncDir(filepath.Dir(to)), store.SyncDir(from))
}

// stageJournal copies the backup's days to the folder from which the node restores them. A failure
// only causes a warning, because the node can send without its history.
func (r *recoverer) stageJournal() {
	if len(r.source.journal) == 0 || r.skipJournal {
		return
	}
	staged := r.path(node.JournalName, stagedName)
	if err := r.copyJournal(staged); err != nil {
		err = errors.Join(err, os.RemoveAll(staged))
		r.log.Warn(r.words.Sprintf("only the state is restored, without the journal; "+journalAdvice), "err", err)
		return
	}
	r.say("staged      the journal's days: the node restores them in the background when it has started")
}

// copyJournal copies the inventory last. Without that file, the node takes the folder for the
// remains of a crash, and deletes it.
func (r *recoverer) copyJournal(staged string) error {
	if err := os.RemoveAll(staged); err != nil {
		return err
	}
	if err := os.Mkdir(staged, 0o700); err != nil {
		return err
	}
	inventory, days := r.source.journal[0], r.source.journal[1:]
	for _, day := range days {
		to := filepath.Join(staged, filepath.Base(day.Name()))
		if err := copyFile(to, day, true); err != nil {
			r.log.Warn(r.words.Sprintf("a day of the journal is not restored; "+journalAdvice), "err", errors.Join(err, os.RemoveAll(to)))
		}
	}
	part := filepath.Join(staged, backupdir.InventoryName+".new")
	if err := copyFile(part, inventory, true); err != nil {
		return err
	}
	if err := os.Rename(part, filepath.Join(staged, backupdir.InventoryName)); err != nil {
		return err
	}
	return errors.Join(store.SyncDir(staged), store.SyncDir(filepath.Dir(staged)))
}
