package backupcmd

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"smppbridge/store"
)

// partSuffix and a random number follow a file's name until the file is complete.
const partSuffix = ".part-"

// A publisher gives a complete temporary file its final name.
type publisher func(temp, name string) error

func replace(temp, name string) error { return os.Rename(temp, name) }

// keepExisting returns a publisher that overwrites no file. Only a hard link guarantees that, but
// file systems such as exFAT have none.
func keepExisting(link func(temp, name string) error) publisher {
	return func(temp, name string) error {
		err := link(temp, name)
		if err == nil {
			return nil
		}
		if _, statErr := os.Lstat(name); !errors.Is(statErr, fs.ErrNotExist) {
			return err
		}
		return os.Rename(temp, name)
	}
}

// writeFile lets fill write a temporary file with mode 0600. It publishes the file once it is synced.
func writeFile(ctx context.Context, name string, publish publisher, fill func(*os.File) error) error {
	temp, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+partSuffix+"*")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	// After Ctrl-C, the process may exit before this function returns.
	defer context.AfterFunc(ctx, func() { os.Remove(temp.Name()) })()
	if err := errors.Join(fill(temp), temp.Sync(), temp.Close()); err != nil {
		return err
	}
	return publish(temp.Name(), name)
}

// syncFolderOf makes the name of a new file durable. Some file systems cannot sync a directory.
func syncFolderOf(cmd *cobra.Command, name string) {
	err := store.SyncDir(filepath.Dir(name))
	isUnsupported := errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported)
	if err != nil && !isUnsupported {
		cmd.PrintErrln("smppctl: warning: a power cut soon after this command may remove the backup:", err)
	}
}
