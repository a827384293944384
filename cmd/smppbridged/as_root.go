package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/configs/i18n"
	"smppbridge/configs/shell"
)

// keepDataOwner lets root run a command on another user's node. From now on, the process writes with
// the rights of the data directory's owner. That user could otherwise not start the node again, and
// could redirect root's writes with links.
//
// The returned function adds the fix to an error that this restriction may have caused.
func keepDataOwner(config, dataDir string, log *slog.Logger) (explain func(error) error) {
	unchanged := func(err error) error { return err }
	if os.Geteuid() != 0 {
		return unchanged
	}
	owner, err := runas.Owner(dataDir)
	if runas.IsServiceConfig(config) && !exists(dataDir) {
		parentIsRoots := err == nil && owner.ID == 0
		owner, err = runas.Lookup(unit.Installed().User())
		if err == nil && parentIsRoots {
			err = makeDirFor(owner, filepath.Clean(dataDir))
		}
	}
	if err != nil || owner.ID == 0 {
		return unchanged // The command itself reports a directory that it cannot use.
	}
	fix := fmt.Sprintf("chown -R %d:%d %s", owner.ID, owner.Group, shell.Quote(dataDir+"/"))
	if err := owner.OwnNewFiles(); err != nil {
		log.Warn("new files will belong to root; give them back before their user starts the node", "command", fix, "err", err)
		return unchanged
	}
	return func(err error) error {
		if !errors.Is(err, fs.ErrPermission) {
			return err
		}
		return i18n.Errorf("%w\nRoot writes with the rights of user %d, who owns the data directory. If root owns files there, run: %s", err, owner.ID, fix)
	}
}

// makeDirFor creates a missing directory and its missing parents, and gives them to the user.
func makeDirFor(owner runas.User, dir string) error {
	if parent := filepath.Dir(dir); !exists(parent) {
		if err := makeDirFor(owner, parent); err != nil {
			return err
		}
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return os.Lchown(dir, owner.ID, owner.Group)
}
