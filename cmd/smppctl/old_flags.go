package main

import (
	"cmp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// oldFlagNames lists the renamed flags of each command. The inner map translates an old flag
// name to the current name.
var oldFlagNames = map[string]map[string]string{
	"smppctl audit":         {"by": "user"},
	"smppctl incoming":      {"full": "unmasked"},
	"smppctl optout list":   {"full": "unmasked"},
	"smppctl policy init":   {"system-id": "account"},
	"smppctl send":          {"system-id": "account", "to": "phone"},
	"smppctl template pull": {"account": "cloud-account"},
	"smppctl trace":         {"system-id": "account", "number": "phone", "any-system-id": "any-account"},
}

// acceptOldFlagNames makes all subcommands of parent accept their old flag names, so that
// existing scripts still work. The help does not show the old names.
func acceptOldFlagNames(parent *cobra.Command) {
	for _, cmd := range parent.Commands() {
		acceptOldFlagNames(cmd)
		if names := oldFlagNames[cmd.CommandPath()]; names != nil {
			cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
				return pflag.NormalizedName(cmp.Or(names[name], name))
			})
		}
	}
}
