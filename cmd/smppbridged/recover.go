package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/runas"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// replacedName is the prefix of the folder to which --replace moves old data.
const replacedName = "replaced-"

// verifyingName is the temporary folder for a backup that is only verified. Unlike
// node.RecoveringName, it does not mark an interrupted recovery.
const verifyingName = "verifying"

func newRecover() *cobra.Command {
	r := &recoverer{}
	var file string
	cmd := &cobra.Command{
		Use:   "recover --config FILE [--backup DIR|FILE]",
		Short: "Rebuild a cluster from one node's data or from a backup",
		Long: `Create a single-node cluster in a new epoch, from this node's data or from a backup. Use it when
the only server or quorum (a majority of the nodes) is permanently lost. Use it with --restored when
all data were restored from an old copy.

With a folder of "smppctl backup", it takes the newest snapshot, and the node then restores the journal
(message history). With a single snapshot file, it restores only the state.

Without --yes, the command only prints its plan and changes nothing.

If several nodes are left, run the command without --yes on each. Choose the node with the highest
"term", and among those the highest "index". A longer log of an earlier term may lack accepted messages.
Recover only that node. Two recovered nodes form two clusters, which refuse each other.

Never start the other nodes with their old data. Empty their data_dir and join them to this node.

The node looks up messages that the lost nodes may have sent, before it sends them again. Accepted
messages that are missing from the recovered data are lost.

A damaged or truncated backup is refused. A backup without checksums is accepted with a warning.

Exit codes:
  0   The node can be started.
  65  The data cannot be used.
  78  Nothing was changed: --yes is missing, there is nothing to recover, or the usage is wrong.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, defaultID, err := configs.ReadNode(file, false)
			if err != nil {
				return usageError{err}
			}
			r.out, r.cfg, r.defaultID = cmd.OutOrStdout(), cfg, defaultID
			r.log = slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelWarn}))
			if r.backup != "" {
				r.source, err = openBackup(r.backup, cfg.Journal)
				if err != nil {
					return err
				}
				defer r.source.close()
				r.backup = r.source.path
			}
			explain := keepDataOwner(file, cfg.DataDir, r.log)
			return explain(recoverError(r.recover()))
		},
	}
	cmd.Flags().StringVar(&file, "config", runas.ServiceConfig, "the node's configuration file")
	cmd.Flags().StringVar(&r.backup, "backup", "", "recover from this backup folder or snapshot file instead of the node's data")
	cmd.Flags().BoolVar(&r.replace, "replace", false, "with --backup, move the existing data to a subfolder of the data directory")
	cmd.Flags().BoolVar(&r.restored, "restored", false, "declare that the data directory is an old copy, such as a restored volume; this also works for a single-node cluster")
	cmd.Flags().BoolVar(&r.yes, "yes", false, "carry out the recovery instead of only printing the plan")
	return cmd
}

// recoverError wraps ErrNothingToRecover in a usageError, so that the command exits with
// exitUsage.
func recoverError(err error) error {
	if errors.Is(err, cluster.ErrNothingToRecover) {
		return usageError{err}
	}
	return err
}

// A recoverer holds the state of one recover command.
type recoverer struct {
	cfg      *configs.Node
	backup   string
	replace  bool
	restored bool
	yes      bool
	out      io.Writer
	log      *slog.Logger

	defaultID   bool          // the configuration has no node_id
	source      *backupSource // nil without --backup
	asideName   string        // the folder for the data that --replace moves
	skipJournal bool          // the disk has no room for the journal's backup
}

func (r *recoverer) path(names ...string) string {
	return filepath.Join(append([]string{r.cfg.DataDir}, names...)...)
}

func (r *recoverer) recover() error {
	if r.backup == "" {
		if r.replace {
			return usageError{errors.New("--replace needs --backup")}
		}
		return r.recoverData()
	}
	return r.recoverBackup()
}

// recoverData recovers from the node's own data.
func (r *recoverer) recoverData() error {
	if err := node.CheckInterruptedRecovery(r.cfg.DataDir); err != nil {
		return err
	}
	if !exists(r.path(node.StateName)) {
		return usageError{fmt.Errorf("%w: there is no %s; use --backup to recover from a backup", cluster.ErrNothingToRecover, r.path(node.StateName))}
	}
	st, err := store.Open(r.path(node.StateName), store.Options{Log: r.log})
	if err != nil {
		return err
	}
	err = r.begin(st, r.path(node.RaftName))
	return errors.Join(err, st.Close())
}

// begin prints the recovery plan. With --yes, it also creates the new single-node cluster. Each
// recovery increments the cluster's epoch number.
func (r *recoverer) begin(st *store.Store, dir string) error {
	cfg := cluster.Config{
		NodeID:   r.cfg.NodeID,
		Dir:      dir,
		Addr:     cmp.Or(r.cfg.Cluster.Advertise, r.cfg.Cluster.Listen),
		Restored: r.restored,
		Insecure: true, // Recovery makes no network connections.
		Log:      r.log,

		PreferStoredID: r.defaultID,
	}
	plan, err := cluster.PlanRecovery(cfg, st)
	if err != nil {
		return err
	}
	r.cfg.NodeID = plan.NodeID
	r.print(&plan)
	foreignJournal, err := r.planJournal(st.Lineage())
	if err != nil {
		return err
	}
	if !r.yes {
		return usageError{errors.New("nothing was changed; add --yes to recover")}
	}
	if foreignJournal {
		if err := r.moveJournalAside(); err != nil {
			return err
		}
	}
	// Recovery changes the state of messages, and the journal must record those changes.
	j, err := node.AttachJournal(r.cfg, st, journal.Config{Log: r.log})
	if err != nil {
		return err
	}
	if j != nil {
		// An error from Close does not matter, because all journal entries are already on disk.
		defer j.Close()
	}
	done, err := cluster.Recover(cfg, st)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.out, "recovered: epoch %d begins with entry %d, lineage %s; %d messages will be looked up before they are sent\n",
		done.Epoch, done.Index, done.Lineage, done.Uncertain)
	return nil
}

// print describes the existing data and the planned cluster.
func (r *recoverer) print(p *cluster.RecoverReport) {
	fmt.Fprintf(r.out, "data        %s, of node %s\n", cmp.Or(r.backup, r.cfg.DataDir), r.cfg.NodeID)
	fmt.Fprintf(r.out, "cluster     %s, epoch %d, of %s\n", cmp.Or(p.ClusterID, "without a name"), p.Epoch-1, strings.Join(p.Members, " "))
	fmt.Fprintf(r.out, "term        %d\n", p.LastTerm)
	fmt.Fprintf(r.out, "index       %d, of %s\n", p.Index-1, store.FromMillis(p.Clock).UTC().Format(time.RFC3339))
	if !p.Backup {
		fmt.Fprintf(r.out, "            %d of the file, %d of the log\n", p.Applied, p.Replayed)
	}
	fmt.Fprintf(r.out, "will be     epoch %d, of %s alone; numbers leap by %d\n", p.Epoch, r.cfg.NodeID, p.Leap)
	fmt.Fprintln(r.out, "the others  must never run again with the data they have: empty them, start them with bootstrap: false, and join them")
	since := "the last entry of this node"
	if p.Backup || r.restored {
		since = "the backup"
	}
	fmt.Fprintf(r.out, "repeat      all changes made after %s, which is of %s (UTC+8):\n", since,
		store.FromMillis(p.Clock).In(time.FixedZone("", 8*3600)).Format(time.DateTime))
	fmt.Fprintln(r.out, "            requests to forget a number; opt-outs, also those by reply; cancellations and pauses;")
	fmt.Fprintln(r.out, "            changes of the policy, of users, passwords and tokens, and of the accounts' keys")
}

// recoverBackup recovers from a backup. It prepares all files in the folder "recovering" and
// then moves them into place. The recovery takes effect when the state file is moved. A crash
// can leave the node with that folder but no state file. The node then refuses to start until
// the recovery is repeated. Otherwise it could bootstrap an empty cluster by mistake.
func (r *recoverer) recoverBackup() error {
	if err := r.checkDataDir(); err != nil {
		return err
	}
	r.asideName = replacedName + time.Now().UTC().Format("20060102T150405Z")
	folder := r.path(verifyingName)
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	if r.yes {
		folder = r.path(node.RecoveringName)
	}
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if err := r.prepare(folder); err != nil {
		return errors.Join(err, os.RemoveAll(folder))
	}
	r.stageJournal()
	if err := r.moveAside(); err != nil {
		return err
	}
	for _, name := range []string{node.RaftName, node.StateName} {
		if err := errors.Join(os.Rename(filepath.Join(folder, name), r.path(name)), store.SyncDir(r.cfg.DataDir)); err != nil {
			return err
		}
	}
	return os.RemoveAll(folder)
}

// checkDataDir returns an error if a node is using the data directory. It also returns an error
// if the directory contains data and --replace is not set.
func (r *recoverer) checkDataDir() error {
	if err := os.MkdirAll(r.cfg.DataDir, 0o700); err != nil {
		return err
	}
	for _, name := range []string{r.path(node.StateName), r.path(node.RaftName, "lock")} {
		if err := checkUnused(name); err != nil {
			return err
		}
	}
	if node.CheckInterruptedRecovery(r.cfg.DataDir) != nil {
		if !r.yes {
			return nil
		}
		return os.RemoveAll(r.path(node.RaftName)) // The interrupted recovery may have left a Raft log.
	}
	if data := exists(r.path(node.StateName)) || exists(r.path(node.RaftName)); data && !r.replace {
		return usageError{fmt.Errorf("%s has data: omit --backup to recover from them, or add --replace to move them aside", r.cfg.DataDir)}
	}
	return nil
}

// checkUnused returns an error if another process has locked the file.
func checkUnused(name string) error {
	f, err := os.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return usageError{fmt.Errorf("%s is in use: stop the node first: %w", name, err)}
	}
	return nil
}

// moveAside moves the existing data to a new folder. It moves the Raft log before the state
// file. A crash in between is safe, because the node refuses to start with a state file but no
// log.
func (r *recoverer) moveAside() error {
	if !exists(r.path(node.StateName)) && !exists(r.path(node.RaftName)) {
		return nil
	}
	aside := r.path(r.asideName)
	if err := os.MkdirAll(aside, 0o700); err != nil {
		return err
	}
	for _, name := range []string{node.RaftName, node.StateName} {
		if err := os.Rename(r.path(name), filepath.Join(aside, name)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	r.printMoved(aside)
	return errors.Join(store.SyncDir(aside), store.SyncDir(r.cfg.DataDir))
}

func (r *recoverer) printMoved(aside string) {
	fmt.Fprintln(r.out, "moved aside ", aside, "(contains message texts and phone numbers: delete it when you no longer need it)")
}

// prepare copies the backup to the given folder and verifies the copy. It then creates the new
// cluster's state file and Raft log in that folder.
func (r *recoverer) prepare(folder string) error {
	part := filepath.Join(folder, "backup")
	if err := r.source.copySnapshot(part); err != nil {
		return fmt.Errorf("copy the backup: %w", err)
	}
	switch err := store.UnpackBackup(part); {
	case errors.Is(err, store.ErrNoChecksum) && r.source.dir == "": // The snapshots of a folder always have one.
		r.log.Warn("the backup has no checksum, so a changed number or text would not be noticed", "file", r.backup)
	case err != nil:
		return r.source.withAdvice(fmt.Errorf("%w: %s: %w", node.ErrBadData, r.backup, err))
	}
	st, err := store.Open(filepath.Join(folder, node.StateName), store.Options{Log: r.log})
	if err != nil {
		return err
	}
	err = st.RestoreFile(part)
	if err != nil {
		err = fmt.Errorf("%w: %s: %w", node.ErrBadData, r.backup, err)
	} else {
		err = r.begin(st, filepath.Join(folder, node.RaftName))
	}
	return errors.Join(err, st.Close(), store.SyncDir(folder))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
