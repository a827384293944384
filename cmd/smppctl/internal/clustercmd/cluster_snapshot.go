package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/store"
)

func newClusterSnapshot() *cobra.Command {
	var node adminapi.Client
	cmd := &cobra.Command{
		Use:   "snapshot FILE",
		Short: "Back up the state of a running cluster",
		Long: `Write a backup of the cluster's state to FILE, which must not exist. The node at --http supplies the
state. The file contains message texts and phone numbers, so it gets mode 0600.

To restore a cluster that has lost all its data, run: smppbridged recover --backup FILE`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return saveSnapshot(cmd, node, args[0]) },
	}
	cli.HTTPFlag(cmd, &node)
	return cmd
}

// saveSnapshot writes the node's snapshot to a new file. The file appears only when it is
// complete.
func saveSnapshot(cmd *cobra.Command, node adminapi.Client, name string) error {
	if _, err := os.Lstat(name); err == nil {
		return fmt.Errorf("%s exists: choose a new file name for the backup", name)
	}
	resp, err := node.Download(cmd.Context(), adminapi.GetSnapshot, adminapi.WillReport())
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	size, err := writeNew(cmd.Context(), name, resp.Body)
	if err != nil {
		return fmt.Errorf("write the snapshot: %w", err)
	}
	if err := store.SyncDir(filepath.Dir(name)); err != nil { // Some file systems cannot sync a directory.
		fmt.Fprintln(cmd.ErrOrStderr(), "smppctl: warning: a power cut soon after this command may remove the backup:", err)
	}
	if stale := resp.Header.Get(adminapi.HeaderStale); stale != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "smppctl: warning: the node has lost contact with the majority, so the backup may lack the latest commits:", stale)
	} else {
		reportSaved(cmd, node)
	}
	out, words, index := cmd.OutOrStdout(), cli.ScreenLanguage(cmd), resp.Header.Get(adminapi.HeaderIndex)
	_, err = fmt.Fprintln(out, cli.TerminalOrPipe(out,
		words.Sprintf("%s: %d bytes, complete up to log entry %s", name, size, index),
		fmt.Sprintf("%s: %d octets, all up to entry %s of the log", name, size, index)))
	return err
}

// reportSaved records the backup in the cluster. A failure is only a warning, because the file is
// complete. A node without the route has counted the download itself.
func reportSaved(cmd *cobra.Command, node adminapi.Client) {
	_, err := adminapi.ReportBackup.Call(cmd.Context(), node, adminapi.BackupReport{Saved: true}, nil)
	if err != nil && !adminapi.LacksReportBackup(err) {
		fmt.Fprintln(cmd.ErrOrStderr(), "smppctl: warning: the backup is complete, but the cluster may not have recorded it:", err)
	}
}

// writeNew writes a backup to a temporary file. The file gets its final name only after it is
// verified and synced.
func writeNew(ctx context.Context, name string, r io.Reader) (size int64, err error) {
	temp, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".part-*") // CreateTemp uses mode 0600.
	if err != nil {
		return 0, err
	}
	defer os.Remove(temp.Name())
	// After Ctrl-C, the process may exit before this function returns. So remove the temporary
	// file as soon as ctx ends.
	defer context.AfterFunc(ctx, func() { os.Remove(temp.Name()) })()
	size, err = io.Copy(temp, r)
	if err == nil {
		err = store.CheckBackup(temp, size)
	}
	if errors.Is(err, store.ErrNoChecksum) {
		// A backup from smppbridge's first release has no checksum. Accept such a backup without
		// verification.
		err = nil
	}
	if err := errors.Join(err, temp.Sync(), temp.Close()); err != nil {
		return 0, err
	}
	// Use os.Link instead of os.Rename, because os.Link never overwrites a file. Another
	// process may have created the target file in the meantime.
	return size, os.Link(temp.Name(), name)
}
