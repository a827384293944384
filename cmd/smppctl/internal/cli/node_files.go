package cli

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/runas"
	"smppbridge/configs/shell"
)

// ConfigUsage describes a flag whose default is [DefaultConfig].
const ConfigUsage = "the node's configuration file (default: " + runas.ServiceConfig + `, or that of your node from "init --dir")`

// DefaultConfig returns the configuration of the node that commands reach without flags. That is the
// service's, unless the user's node from "init --dir" runs in its place, or no service is installed.
func DefaultConfig() string {
	link := adminapi.SocketLink()
	socket, err := os.Readlink(link)
	if err != nil {
		return runas.ServiceConfig
	}
	own := filepath.Join(socket, "../..", filepath.Base(runas.ServiceConfig))
	runsInstead := adminapi.Client{Addr: adminapi.DefaultAddr, Socket: adminapi.DefaultSocket}.Address() == link
	if !isMissing(own) && (runsInstead || isMissing(runas.ServiceConfig)) {
		return own
	}
	return runas.ServiceConfig
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// NodeCommand returns the command line of smppctl for the node with this configuration file.
func NodeCommand(words, config string) string {
	if runas.IsServiceConfig(config) {
		return "sudo smppctl " + words
	}
	return "smppctl " + words + " --config " + shell.Quote(config)
}

// SetupOf returns a node's setup, for [adminapi.Setup.AdaptCommands]. If the node does not tell it,
// the result leaves advice as it is.
func SetupOf(ctx context.Context, node adminapi.Client) adminapi.Setup {
	ctx, cancel := context.WithTimeout(ctx, DetailsTimeout)
	defer cancel()
	setup, _ := adminapi.GetSetup.Call(ctx, node, adminapi.Empty{}, nil)
	return setup
}
