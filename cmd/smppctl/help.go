package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs/i18n"
)

const rootHelp = `Manage and inspect smppbridge. Begin with "smppctl status", or open the web console,
by default at http://127.0.0.1:9775/. To start a demo node, run "smppbridged dev".

Commands share these flags, where they apply:
  --http             the node's admin listener
  --account, --phone an account's system_id, and a phone number
  --since, --before  a time such as today, 10:00, 2026-01-05 or 30m, in UTC+8
  --unmasked         show full phone numbers
  --json             print JSON; exports also have --format csv
  --dry-run, --yes   only show a change, or make it without confirmation
  --lang             en or zh (中文); every command accepts it, and the daily ones respond in Chinese`

// addUsageToErrors makes all subcommands of parent print their usage line after an invalid
// argument or flag.
func addUsageToErrors(parent *cobra.Command) {
	for _, cmd := range parent.Commands() {
		addUsageToErrors(cmd)
		flagError := cmd.FlagErrorFunc()
		cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return withUsage(cmd, flagError(cmd, err)) })
		if check := cmd.Args; check != nil {
			cmd.Args = func(cmd *cobra.Command, args []string) error { return withUsage(cmd, check(cmd, args)) }
		}
	}
}

func withUsage(cmd *cobra.Command, err error) error {
	switch {
	case err == nil:
		return nil
	case cmd.HasSubCommands():
		return i18n.Errorf("%w\nSee: %s --help", err, cmd.CommandPath())
	case strings.HasPrefix(err.Error(), "unknown command"):
		// cobra.NoArgs calls the argument a command and repeats it. It may be a password.
		err = i18n.Errorf("%s accepts only flags", cmd.Name())
	}
	usage := strings.Replace(cmd.UseLine(), "[flags]", cli.TerminalLanguage(cmd).Help("[flags]"), 1)
	return i18n.Errorf("%w\nUsage: %s\nSee: %s --help", err, usage, cmd.CommandPath())
}

// groupCommands arranges the commands in `smppctl --help` by task.
func groupCommands(root *cobra.Command) {
	for _, group := range []struct{ title, commands string }{
		{"Set up:", "init doctor config accesskey policy account import template signature price notify hash-password key"},
		{"Log in and manage users:", "login logout user"},
		{"Send:", "send resend redeliver kept"},
		{"Watch:", "status problems top accounts binds routes"},
		{"Find and count messages:", "find where count compare bill incoming reconcile"},
		{"Investigate problems:", "trace loglevel uncertain outcomes audit"},
		{"Pause and resume sending:", "pause resume pauses cancel"},
		{"Handle requests of recipients:", "optout blocklist dead-numbers forget"},
		{"Maintain nodes:", "backup cluster drain undrain journal"},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, cmd := range root.Commands() {
			if slices.Contains(strings.Fields(group.commands), cmd.Name()) {
				cmd.GroupID = group.title
			}
		}
	}
}
