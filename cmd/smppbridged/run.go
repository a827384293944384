package main

import (
	"context"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/coreos/go-systemd/v22/activation"
	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/cmd/internal/runas"
	"smppbridge/cmd/smppbridged/internal/loglevel"
	"smppbridge/configs"
)

func newRun() *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use:   "run --config FILE",
		Short: "Run a node",
		Args:  noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return run(cmd.Context(), file, cmd.ErrOrStderr())
		},
	}
	cmd.Flags().StringVar(&file, "config", runas.ServiceConfig, "the node's configuration file")
	return cmd
}

// run runs a node with the given configuration file until ctx ends.
func run(ctx context.Context, file string, stderr io.Writer) error {
	cfg, defaultID, err := configs.ReadNode(file, true)
	if err != nil {
		return usageError{err}
	}
	level := new(slog.LevelVar)
	log := newLogger(stderr, cfg.Log, level)
	keepDataOwner(file, cfg.DataDir, log)
	opts, err := nodeOptions(cfg, log)
	if err != nil {
		return usageError{err}
	}
	opts.DefaultID = defaultID
	opts.Inherited = activation.Files(true)
	opts.LogQueue, _ = stderr.(*logQueue)
	// Catch SIGHUP before startup, because an unhandled SIGHUP would end the process.
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)
	for _, w := range cfg.Warnings() {
		opts.Log.Warn("configuration", "warning", w)
	}
	n, err := start(ctx, opts)
	if err != nil {
		return unlessStopped(ctx, err)
	}
	go reloadOn(ctx, hangups, n, file, level)
	return n.wait(ctx)
}

// nodeOptions reads the secrets and the policy file that the configuration refers to.
func nodeOptions(cfg *configs.Node, log *slog.Logger) (options, error) {
	if err := nodefiles.CheckPlaceholders(cfg, os.Getenv("CREDENTIALS_DIRECTORY")); err != nil {
		return options{}, err
	}
	secret, err := nodefiles.CallbackSecret(cfg.Callback)
	if err != nil {
		return options{}, err
	}
	if _, err := nodefiles.NotifyRobot(cfg.Notify); err != nil {
		return options{}, err
	}
	opts := options{Node: *cfg, Log: log, CallbackSecret: secret}
	creds, err := nodefiles.Credentials(cfg.Credentials, log)
	if err != nil {
		return options{}, err
	}
	opts.Credentials = creds
	if opts.TencentKeys, err = nodefiles.TencentKeys(cfg.Credentials); err != nil {
		return options{}, err
	}
	if opts.Logins, err = nodefiles.Logins(cfg.Credentials); err != nil {
		return options{}, err
	}
	if cfg.Policy.File != "" {
		if opts.Policy, err = nodefiles.Policy(cfg); err != nil {
			return options{}, err
		}
	}
	return opts, nil
}

func newLogger(out io.Writer, cfg configs.Log, level *slog.LevelVar) *slog.Logger {
	setLevel(level, cfg.Level)
	if q, ok := out.(*logQueue); ok {
		q.direct.Store(newLogger(q.out, cfg, level))
	}
	o := &slog.HandlerOptions{Level: level}
	if cfg.Format == "text" {
		return slog.New(loglevel.Wrap(slog.NewTextHandler(out, o)))
	}
	return slog.New(loglevel.Wrap(slog.NewJSONHandler(out, o)))
}

func setLevel(level *slog.LevelVar, name string) {
	var l slog.Level
	if err := l.UnmarshalText([]byte(name)); err == nil { // package configs has already validated the name
		level.Set(l)
	}
}

// reloadOn reloads the certificates and the log level on each SIGHUP, until ctx ends. If the
// option policy.follow is true, SIGHUP also reloads the policy file. A file with errors is not
// applied. If policy.watch is set, reloadOn also polls the policy file for changes.
func reloadOn(ctx context.Context, hangups <-chan os.Signal, n *node, file string, level *slog.LevelVar) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.policyFile.Due():
			n.policyFile.Poll(ctx)
			continue
		case <-hangups:
		}
		n.reloadCertificates(ctx)
		if err := reload(ctx, n, file, level); err != nil {
			n.log.ErrorContext(ctx, "reload: nothing changed", "err", err)
			continue
		}
		n.log.InfoContext(ctx, "reloaded", "file", file)
	}
}

func reload(ctx context.Context, n *node, file string, level *slog.LevelVar) error {
	cfg, err := configs.LoadNode(file)
	if err != nil {
		return err
	}
	if err := n.policyFile.Reload(ctx, cfg.Policy); err != nil {
		return err
	}
	setLevel(level, cfg.Log.Level)
	return nil
}
