package main

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// completeTimeout limits the time for which an unreachable node blocks the shell.
const completeTimeout = 3 * time.Second

// addCompletions makes the shell complete names for all commands below parent. It derives the
// kind of name from a flag's name, or from the placeholder in the usage line.
func addCompletions(parent *cobra.Command) {
	flagKinds := map[string]string{"account": "account", "template": "template", "route": "route", "node": "node"}
	for _, cmd := range parent.Commands() {
		addCompletions(cmd)
		for name, kind := range flagKinds {
			if cmd.Flag(name) != nil {
				_ = cmd.RegisterFlagCompletionFunc(name, completeName(kind)) // fails only for an inherited flag that is already registered
			}
		}
		switch _, arguments, _ := strings.Cut(cmd.Use, " "); strings.Trim(arguments, "[]") {
		case "SYSTEM_ID":
			cmd.ValidArgsFunction = firstArgument(completeName("account"))
		case "NODE":
			cmd.ValidArgsFunction = firstArgument(completeName("node"))
		case brakeKinds + " NAME":
			cmd.ValidArgsFunction = completeKindAndName
		}
	}
}

func firstArgument(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(cmd, args, prefix)
	}
}

func completeKindAndName(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return completions(strings.Split(brakeKinds, "|"), prefix)
	}
	return firstArgument(completeName(args[0]))(cmd, args[1:], prefix)
}

func completeName(kind string) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return completions(knownNames(cmd)[kind], prefix)
	}
}

// completions selects the names with the prefix. It omits names that a shell could expand.
func completions(names []string, prefix string) ([]string, cobra.ShellCompDirective) {
	return slices.DeleteFunc(names, func(name string) bool {
		return !strings.HasPrefix(name, prefix) || strings.ContainsAny(name, "$`<>") || escapeControls(name) != name
	}), cobra.ShellCompDirectiveNoFileComp
}

// knownNames reads the file in --policy, or else queries the node. After an error it returns no
// names, because an error message would disturb the command line.
func knownNames(cmd *cobra.Command) (names adminapi.Names) {
	if file := cmd.Flag("policy"); file != nil && file.Changed {
		if p, err := configs.LoadPolicy(file.Value.String()); err == nil {
			return adminapi.NamesOf(p)
		}
	} else if addr := cmd.Flag("http"); addr != nil {
		ctx, cancel := context.WithTimeout(cmd.Context(), completeTimeout)
		defer cancel()
		_ = addr.Value.(nodeAddress).Ask(ctx, http.MethodGet, "/v1/names", nil, &names)
	}
	return names
}
