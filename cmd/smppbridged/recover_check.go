package main

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"smppbridge/cluster"
	"smppbridge/cluster/raftlog"
	"smppbridge/cmd/internal/host/backupdir"
	"smppbridge/cmd/smppbridged/internal/recovery/backupcheck"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

const (
	defaultTempDir = "/var/tmp" // /tmp is often in memory.
	testDiskMargin = 1 << 30    // bytes that a test leaves free, because a node may use the same disk

	// A recovery changes all unfinished messages in one transaction, which takes about 1.5 KB of memory
	// for each. A test must not take that memory from a running node with a large backlog.
	maxTestedBacklog = 10_000
)

// runTest is "recover --test". It writes only to its temporary folder, and uses no network.
func (r *recoverer) runTest(cmd *cobra.Command) error {
	hasExcludedFlag := slices.ContainsFunc([]string{"config", "yes", "replace", "restored"}, cmd.Flags().Changed)
	if r.backup == "" || hasExcludedFlag {
		return usageError{i18n.Errorf("--test needs --backup, and excludes --config, --yes, --replace and --restored")}
	}
	ctx := cmd.Context()
	if !signal.Ignored(syscall.SIGHUP) { // A closed terminal must not leave the messages behind.
		var stop context.CancelFunc
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stop()
	}
	folder, err := os.MkdirTemp(cmp.Or(os.Getenv("TMPDIR"), defaultTempDir), "smppbridge-test-")
	if err != nil {
		return i18n.Errorf("set TMPDIR to a writable folder: %w", err)
	}
	r.say("temporary   %s (deleted at the end)", folder)
	err = r.testBackup(ctx, folder)
	if ctx.Err() != nil {
		err = i18n.Errorf("the test was interrupted")
	}
	if err := errors.Join(err, os.RemoveAll(folder)); err != nil {
		return err
	}
	r.say("The backup has passed the test.")
	return nil
}

// testBackup continues after a damaged file, to name them all.
func (r *recoverer) testBackup(ctx context.Context, folder string) (err error) {
	r.cfg = new(configs.DefaultNode())
	r.cfg.NodeID = "test"
	r.cfg.DataDir = folder
	r.source, err = openBackup(r.backup, configs.Journal{})
	if err != nil {
		return err
	}
	defer r.source.close()
	r.backup = r.source.path
	if err := r.checkRoomForTest(); err != nil {
		return err
	}
	r.say("snapshot    %s", r.backup)
	progress := backupcheck.NewProgress(func(file string, mebibytes int64) {
		r.say("            %d MiB read so far, now at %s", mebibytes, filepath.Base(file))
	})
	stateErr := r.prepare(folder, progress.Of(ctx, r.source.snapshot), r.testState)
	if r.source.dir == "" {
		r.say("            a single snapshot has neither the configuration nor the journal")
		return stateErr
	}
	archiveErr := r.testArchive()
	return errors.Join(stateErr, archiveErr, r.testJournal(ctx, progress))
}

func (r *recoverer) checkRoomForTest() error {
	info, err := os.Stat(r.backup)
	if err != nil {
		return err
	}
	free, err := raftlog.FreeBytes(r.cfg.DataDir)
	if err != nil {
		return err
	}
	if needed := 2*info.Size() + testDiskMargin; free < needed {
		return i18n.Errorf("%s has %d MiB free, and the test needs %d MiB: free some space, or set TMPDIR to a folder on another disk",
			filepath.Dir(r.cfg.DataDir), free>>20, needed>>20+1)
	}
	return nil
}

// testState describes the state before the recovery, which changes its clock and its messages.
func (r *recoverer) testState(st *store.Store, raftDir string) error {
	counts, err := backupcheck.Count(st)
	if err != nil {
		return r.blameSnapshot(err)
	}
	r.say("            recovery point: %s (UTC+8)", chinaTime(st.Clock()))
	r.say("            accounts: %d, users: %d, opt-outs: %d, waiting messages: %d", counts.Accounts, counts.Users, counts.OptOuts, counts.Waiting)
	lastStep := cluster.Recover
	if counts.Unfinished > maxTestedBacklog {
		r.say("            the last step, which marks messages for a lookup, is skipped to save memory: over %d are unfinished", maxTestedBacklog)
		lastStep = cluster.PlanRecovery
	}
	_, err = lastStep(r.clusterConfig(raftDir), st)
	return r.blameSnapshot(err)
}

// testArchive takes only the journal's settings from the archive. Its paths may be a running node's.
func (r *recoverer) testArchive() error {
	path := filepath.Join(r.source.dir, backupdir.ConfigName)
	archive, err := backupcheck.ReadArchive(path)
	if err != nil {
		return blameFile(path, err)
	}
	r.cfg.Journal = archive.Journal
	r.say("config      %s is readable; it has no checksum, so a changed value would not be noticed", path)
	for _, name := range archive.Lacks {
		r.say("warning     the node needs %q, which the archive lacks: back it up yourself", name)
	}
	return nil
}

func (r *recoverer) testJournal(ctx context.Context, progress *backupcheck.Progress) error {
	if !r.cfg.Journal.Enabled {
		r.say("journal     none, because journal.enabled is false")
		return nil
	}
	inventory := filepath.Join(r.source.journalDir(), backupdir.InventoryName)
	days, err := backupcheck.ListDays(inventory, firstRetainedDay(r.cfg.Journal))
	if err != nil {
		return blameFile(inventory, err)
	}
	r.say("journal     %s; days within journal.retention: %d", r.source.journalDir(), len(days))
	var faults []error
	for _, day := range days {
		if day.SHA256 == "" {
			r.say("warning     %s is not tested, because the backup has no checksum for it", day.Path)
		} else if err := day.Verify(ctx, progress); err != nil {
			faults = append(faults, blameFile(day.Path, err))
		}
	}
	return errors.Join(faults...)
}

// blameFile marks a file of the backup as damaged, unless this user merely may not read it.
func blameFile(path string, cause error) error {
	if errors.Is(cause, fs.ErrPermission) {
		return cause
	}
	if errors.Is(cause, fs.ErrNotExist) {
		cause = i18n.Errorf("the file is missing")
	}
	return badFile(path, cause)
}
