package console

import (
	"net/netip"
	"slices"

	"smppbridge/cmd/internal/adminapi"
)

// forThisNode adapts the commands in a text to this node.
func (r *request) forThisNode(advice string) string {
	node := adminapi.Setup{ConfigFile: r.console.cfg.ConfigFile, DataDir: r.console.cfg.DataDir}
	if node.IsOutsideService() && r.isStranger() { // A path usually contains the name of a Unix user.
		node = adminapi.Setup{ConfigFile: "DIR/smppbridged.yaml", DataDir: "DIR/data"}
	}
	return node.AdaptCommands(advice)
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
