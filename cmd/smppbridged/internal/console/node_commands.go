package console

import (
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/runas"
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

// forThisNode adapts the commands in a text to this node. Advice is written for the service, whose
// files need root. After "smppctl init --dir", smppctl must instead be told where the files are.
func (r *request) forThisNode(advice string) string {
	cfg := &r.console.cfg
	if cfg.ConfigFile == "" || runas.IsServiceConfig(cfg.ConfigFile) {
		return advice
	}
	configFile, dataDir := cfg.ConfigFile, cfg.DataDir
	if r.isStranger() { // A path usually contains the name of a Unix user.
		configFile, dataDir = "DIR/smppbridged.yaml", "DIR/data"
	}
	var pairs []string
	addFlag := func(commands []string, flag, path string) {
		for _, command := range commands {
			adapted := "smppctl " + command + " " + flag + " " + shell.Quote(path)
			pairs = append(pairs, "sudo smppctl "+command, adapted, "smppctl "+command, adapted)
		}
	}
	addFlag(commandsWithSocket, "--http", filepath.Join(dataDir, adminapi.SocketName))
	addFlag(commandsWithConfig, "--config", configFile)
	return strings.NewReplacer(pairs...).Replace(advice)
}

// isStranger reports whether the caller has no role, and may be on another machine.
func (r *request) isStranger() bool {
	address, _ := netip.ParseAddr(r.caller.Address)
	hasHeader := func(name string) bool { return r.Header.Get(name) != "" }
	isProxied := slices.ContainsFunc([]string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Proto", "X-Real-Ip"}, hasHeader)
	isLocal := address.IsLoopback() && !isProxied
	return r.caller.Role == adminapi.None && !isLocal
}

// nodeCommand returns the whole command line for one of the listed commands.
func (r *request) nodeCommand(command string) string { return r.forThisNode("sudo smppctl " + command) }
