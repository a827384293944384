package node

import (
	"context"
	"log/slog"
	"os"

	"smppbridge/configs"
)

// ReloadOn reloads the certificates and the log level on each SIGHUP, until ctx ends. If the
// option policy.follow is true, SIGHUP also reloads the policy file. A file with errors is not
// applied. If policy.watch is set, ReloadOn also polls the policy file for changes.
func (n *Node) ReloadOn(ctx context.Context, hangups <-chan os.Signal, file string, level *slog.LevelVar) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.PolicyFile.Due():
			n.PolicyFile.Poll(ctx)
			continue
		case <-hangups:
		}
		n.ReloadCertificates(ctx)
		if err := n.Reload(ctx, file, level); err != nil {
			n.log.ErrorContext(ctx, "reload: nothing changed", "err", err)
			continue
		}
		n.log.InfoContext(ctx, "reloaded", "file", file)
	}
}

// Reload applies the log level of the configuration file, and the policy file that it names.
func (n *Node) Reload(ctx context.Context, file string, level *slog.LevelVar) error {
	cfg, err := configs.LoadNode(file)
	if err != nil {
		return err
	}
	if err := n.PolicyFile.Reload(ctx, cfg.Policy); err != nil {
		return err
	}
	_ = level.UnmarshalText([]byte(cfg.Log.Level)) // Package configs has validated the name.
	return nil
}
