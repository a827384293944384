package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// CompleteTimeout limits how long tab completion waits for the node. It is short because the
// user's shell is blocked meanwhile.
const CompleteTimeout = 3 * time.Second

// CompleteValue completes one of the values, or the last one of a list with commas.
func CompleteValue(values []string, list bool) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		var head string
		if list {
			head = prefix[:strings.LastIndex(prefix, ",")+1]
		}
		var all []string
		for _, v := range values {
			all = append(all, head+v)
		}
		return Completions(all, prefix)
	}
}

// FirstArgument uses complete for the first argument only.
func FirstArgument(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(cmd, args, prefix)
	}
}

// CompleteName completes the names of a kind of [KnownNames].
func CompleteName(kind string) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		return Completions(KnownNames(cmd)[kind], prefix)
	}
}

// Completions returns the names that start with prefix. It omits names with control characters
// or with special shell characters such as "$".
func Completions(names []string, prefix string) ([]string, cobra.ShellCompDirective) {
	return slices.DeleteFunc(names, func(name string) bool {
		return !strings.HasPrefix(name, prefix) || strings.ContainsAny(name, "$`<>") || EscapeControls(name) != name
	}), cobra.ShellCompDirectiveNoFileComp
}

// KnownNames returns the names of accounts, templates, routes and nodes. They come from the
// --policy file, or from the running node if that flag is not set. Errors are ignored, because
// the names are used only for shell completion and for hints.
func KnownNames(cmd *cobra.Command) (names adminapi.Names) {
	if file := cmd.Flag("policy"); file != nil && file.Changed {
		if p, err := configs.LoadPolicy(file.Value.String()); err == nil {
			return adminapi.NamesOf(p)
		}
	} else if addr := cmd.Flag("http"); addr != nil {
		ctx, cancel := context.WithTimeout(cmd.Context(), CompleteTimeout)
		defer cancel()
		names, _ = adminapi.ListNames.Call(ctx, addr.Value.(nodeAddress), adminapi.Empty{}, nil)
	}
	return names
}
