package main

import (
	"fmt"
	"log/slog"
	"os"

	"smppbridge/cmd/internal/runas"
	"smppbridge/cmd/internal/unit"
	"smppbridge/cmd/internal/wording"
)

// keepDataOwner lets root run a command on another user's node. The new files belong to the owner of
// the data directory, who could otherwise not start the node again.
func keepDataOwner(config, dataDir string, log *slog.Logger) {
	if os.Geteuid() != 0 {
		return
	}
	owner, err := runas.Owner(dataDir)
	if runas.IsServiceConfig(config) && !exists(dataDir) {
		owner, err = runas.Lookup(unit.Installed().User())
	}
	if err != nil || owner.ID == 0 {
		return // The command itself reports a directory that it cannot use.
	}
	if err := owner.OwnNewFiles(); err != nil {
		cure := fmt.Sprintf("chown -R %d:%d %s", owner.ID, owner.Group, wording.ShellWord(dataDir+"/"))
		log.Warn("new files will belong to root; give them back before their user starts the node", "command", cure, "err", err)
	}
}
