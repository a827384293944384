package main

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"smppbridge/bridge/refusal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// completeTimeout limits how long tab completion waits for the node. It is short because the
// user's shell is blocked meanwhile.
const completeTimeout = 3 * time.Second

// addCompletions adds shell completion to all subcommands of parent. The shell can then
// complete the names of accounts, templates, routes and nodes. Flags are recognized by name,
// such as --account. Arguments are recognized by their placeholder in the usage line, such as
// SYSTEM_ID. Fixed values are taken from the help, so that the two cannot differ.
func addCompletions(parent *cobra.Command) {
	flagKinds := map[string]string{"account": "account", "template": "template", "route": "route", "node": "node"}
	for _, cmd := range parent.Commands() {
		addCompletions(cmd)
		for name, kind := range flagKinds {
			if cmd.Flag(name) != nil {
				// The error is ignored. It only means that the flag is inherited and already
				// has a completion function.
				_ = cmd.RegisterFlagCompletionFunc(name, completeName(kind))
			}
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if values := fixedValues(cmd, f); values != nil {
				_ = cmd.RegisterFlagCompletionFunc(f.Name, completeValue(values, f.Value.Type() == "stringSlice")) // as above
			}
		})
		_, arguments, _ := strings.Cut(cmd.Use, " ")
		if words := strings.Trim(arguments, "[]"); fixedArgument.MatchString(words) {
			cmd.ValidArgsFunction = firstArgument(completeValue(strings.Split(words, "|"), false))
		}
		switch strings.Trim(arguments, "[]") {
		case "SYSTEM_ID":
			cmd.ValidArgsFunction = firstArgument(completeName("account"))
		case "NODE":
			cmd.ValidArgsFunction = firstArgument(completeName("node"))
		case pauseArguments:
			cmd.ValidArgsFunction = completeKindAndName
		}
	}
}

var (
	fixedArgument = regexp.MustCompile(`^[a-z]+(\|[a-z]+)+$`)
	remark        = regexp.MustCompile(` \([^()]*\)`)
	valueList     = regexp.MustCompile(`(?:^|: |^group by )([a-z0-9_]+(?:(?:, or |, | or )[a-z0-9_]+)+)(?:;|$)`)
	listSeparator = regexp.MustCompile(`, or |, | or `)
)

// fixedValues returns the values that a flag's help lists in the form "a, b or c", or nil.
func fixedValues(cmd *cobra.Command, f *pflag.Flag) (values []string) {
	switch {
	case f.Name == "month":
		return []string{"this", "last"}
	case f.Name == "class":
		return slices.Sorted(maps.Keys(configs.BuiltinClasses()))
	case f.Name == "reason" && cmd.Flag("refused") != nil:
		return slices.Sorted(maps.Keys(refusal.Sentences()))
	}
	if m := valueList.FindStringSubmatch(remark.ReplaceAllString(f.Usage, "")); m != nil && f.NoOptDefVal == "" {
		values = listSeparator.Split(m[1], -1)
	}
	if strings.Contains(f.Usage, `"node" reads`) {
		values = append(values, "node")
	}
	return values
}

// completeValue completes one of the values, or the last one of a list with commas.
func completeValue(values []string, list bool) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		var head string
		if list {
			head = prefix[:strings.LastIndex(prefix, ",")+1]
		}
		var all []string
		for _, v := range values {
			all = append(all, head+v)
		}
		return completions(all, prefix)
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
		return completions(strings.Split("all|"+pauseKinds, "|"), prefix)
	}
	return firstArgument(completeName(args[0]))(cmd, args[1:], prefix)
}

func completeName(kind string) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return completions(knownNames(cmd)[kind], prefix)
	}
}

// completions returns the names that start with prefix. It omits names with control characters
// or with special shell characters such as "$".
func completions(names []string, prefix string) ([]string, cobra.ShellCompDirective) {
	return slices.DeleteFunc(names, func(name string) bool {
		return !strings.HasPrefix(name, prefix) || strings.ContainsAny(name, "$`<>") || escapeControls(name) != name
	}), cobra.ShellCompDirectiveNoFileComp
}

// knownNames returns the names of accounts, templates, routes and nodes. They come from the
// --policy file, or from the running node if that flag is not set. Errors are ignored, because
// the names are used only for shell completion and for hints.
func knownNames(cmd *cobra.Command) (names adminapi.Names) {
	if file := cmd.Flag("policy"); file != nil && file.Changed {
		if p, err := configs.LoadPolicy(file.Value.String()); err == nil {
			return adminapi.NamesOf(p)
		}
	} else if addr := cmd.Flag("http"); addr != nil {
		ctx, cancel := context.WithTimeout(cmd.Context(), completeTimeout)
		defer cancel()
		names, _ = adminapi.ListNames.Call(ctx, addr.Value.(nodeAddress), adminapi.Empty{}, nil)
	}
	return names
}
