package adminapi

import (
	"path/filepath"
	"strings"

	"smppbridge/cmd/internal/host/runas"
	"smppbridge/configs/shell"
)

// These are the commands that advice tells the user to run on the node. A command must stand before any
// other that is its prefix.
var (
	commandsWithSocket = []string{"user add NAME --role admin", "user add admin --role admin", "user password NAME"}
	commandsWithConfig = []string{
		"accesskey replace FILE", "backup DIR --schedule=run", "backup DIR --schedule",
		"config open api", "config open cmpp", "config open console", "doctor", "notify set",
	}
)

// IsOutsideService reports whether the node has a configuration file, but not that of the packaged service.
func (s Setup) IsOutsideService() bool {
	return s.ConfigFile != "" && !runas.IsServiceConfig(s.ConfigFile)
}

// AdaptCommands adapts the commands in a text to the node. Advice is written for the service, whose
// files need root. After "smppctl init --dir", smppctl must instead be told where the files are.
func (s Setup) AdaptCommands(advice string) string {
	if !s.IsOutsideService() {
		return advice
	}
	var pairs []string
	addFlag := func(commands []string, flag, path string) {
		for _, command := range commands {
			adapted := "smppctl " + command + " " + flag + " " + shell.Quote(path)
			pairs = append(pairs, "sudo smppctl "+command, adapted, "smppctl "+command, adapted)
		}
	}
	addFlag(commandsWithSocket, "--http", filepath.Join(s.DataDir, SocketName))
	addFlag(commandsWithConfig, "--config", s.ConfigFile)
	return strings.NewReplacer(pairs...).Replace(advice)
}
