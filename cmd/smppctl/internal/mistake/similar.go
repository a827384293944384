package mistake

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandSynonyms lists the words that people try instead of a command's name.
var commandSynonyms = map[string]string{
	"add":       "create new register block",
	"apply":     "import load reload set edit update",
	"audit":     "log logs history",
	"bill":      "cost costs invoice billing report",
	"binds":     "sessions connections clients",
	"blocklist": "block unblock blacklist denylist",
	"check":     "test validate verify lint",
	"cluster":   "node nodes members",
	"count":     "stats statistics report",
	"discard":   "delete del remove rm",
	"doctor":    "check diagnose test",
	"explain":   "test match check try",
	"find":      "export search query list ls log logs history message messages sms",
	"history":   "log list versions",
	"incoming":  "replies inbox mo",
	"init":      "setup install",
	"lint":      "check validate verify",
	"list":      "ls show get view info export status",
	"new":       "add create generate rotate",
	"off":       "delete del remove rm revoke disable",
	"open":      "enable listen expose",
	"optout":    "unsubscribe",
	"password":  "passwd pwd reset",
	"pause":     "stop disable suspend",
	"problems":  "alerts errors warnings",
	"pull":      "sync fetch",
	"remove":    "delete del rm unblock",
	"replace":   "change rename update rotate",
	"resend":    "retry",
	"resume":    "start unpause enable continue",
	"rollback":  "undo revert restore",
	"send":      "test sms",
	"set":       "edit update change modify",
	"show":      "get view export dump cat",
	"status":    "info health show list ls members",
}

// elsewhere lists the guesses for a command that is outside the guessed group.
var elsewhere = map[string][]string{
	"pause account":   {"account pause", "account disable", "account stop"},
	"resume account":  {"account resume", "account enable", "account start"},
	"pause template":  {"template pause", "template disable"},
	"resume template": {"template resume", "template enable"},
	"template list":   {"signature list", "signature ls", "signature show"},

	"accesskey replace": {"key replace", "key update", "key change", "key set", "accesskey set", "accesskey new", "smppctl ak", "smppctl credentials"},
	"config open":       {"config set", "config edit", "smppctl api", "smppctl console", "smppctl port"},
	"notify set":        {"notify add", "notify connect", "smppctl robot", "smppctl bot"},
}

// flagSynonyms lists the words that people try instead of a flag's name.
var flagSynonyms = map[string]string{
	"account":  "user username system-id client",
	"before":   "until to end",
	"dry-run":  "preview check",
	"format":   "output o csv",
	"http":     "host server url addr address node",
	"lang":     "language locale",
	"limit":    "n max count",
	"phone":    "to number mobile tel",
	"sign":     "signature",
	"since":    "from after start date day today",
	"state":    "status failed",
	"text":     "message msg content body",
	"unmasked": "full",
	"yes":      "force f confirm",
}

// similarCommands returns the commands that args may mean. The first of args is no subcommand of parent.
func similarCommands(parent *cobra.Command, args []string) (paths []string) {
	for path, guesses := range elsewhere {
		if slices.Contains(guesses, parent.Name()+" "+args[0]) {
			return []string{"smppctl " + path}
		}
	}
	paths = withPrefix(parent.CommandPath()+" ", similarNames(args[0], subcommandNames(parent), commandSynonyms))
	for _, group := range parent.Commands() { // The group may be missing, or come second as in "add account".
		for _, name := range subcommandNames(group) {
			if name != args[0] && !isSynonym(args[0], commandSynonyms[name]) {
				continue
			}
			path := group.CommandPath() + " " + name
			if len(args) > 1 && isNear(args[1], group.Name()) {
				return []string{path}
			}
			if name == args[0] {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

// similarGroups finds "account add" for "accounts add", where cmd is a valid command too.
func similarGroups(cmd *cobra.Command, args []string) (paths []string) {
	if len(args) == 0 {
		return nil
	}
	for _, group := range cmd.Root().Commands() {
		if group.HasSubCommands() && isNear(cmd.Name(), group.Name()) {
			paths = append(paths, similarCommands(group, args)...)
		}
	}
	return paths
}

// similarNames returns the names that typed is a synonym of, or else those with a similar spelling.
func similarNames(typed string, names []string, synonyms map[string]string) []string {
	typed = strings.ToLower(typed)
	var same, near []string
	for _, name := range names {
		switch {
		case typed == name, isSynonym(typed, synonyms[name]):
			same = append(same, name)
		case isNear(typed, name):
			near = append(near, name)
		}
	}
	if len(same) > 0 {
		return same
	}
	return near
}

func isSynonym(typed, synonyms string) bool { return slices.Contains(strings.Fields(synonyms), typed) }

// isNear reports whether typed abbreviates or misspells name. Two typos count only in a long word
// with the right initial, because opposites such as export and import differ in their first letters.
func isNear(typed, name string) bool {
	const longWord = 6
	typos := 1
	if len(typed) >= longWord && typed[0] == name[0] {
		typos = 2
	}
	abbreviates := typed != "" && strings.HasPrefix(name, typed)
	return abbreviates || withinTypos(typed, name, typos)
}

// withinTypos reports whether at most n insertions, deletions, substitutions or swaps turn a into b.
func withinTypos(a, b string, n int) bool {
	switch {
	case a == "" || b == "":
		return len(a)+len(b) <= n
	case a[0] == b[0]:
		return withinTypos(a[1:], b[1:], n)
	case n == 0:
		return false
	}
	isSwap := len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0]
	if isSwap && withinTypos(a[2:], b[2:], n-1) {
		return true
	}
	return withinTypos(a[1:], b, n-1) || withinTypos(a, b[1:], n-1) || withinTypos(a[1:], b[1:], n-1)
}

func subcommandNames(parent *cobra.Command) (names []string) {
	for _, cmd := range parent.Commands() {
		if !cmd.Hidden {
			names = append(names, cmd.Name())
		}
	}
	return names
}

func flagNames(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}

func anyCommandHasFlag(cmd *cobra.Command, name string) bool {
	hasFlag := func(sub *cobra.Command) bool { return anyCommandHasFlag(sub, name) }
	return cmd.Flag(name) != nil || slices.ContainsFunc(cmd.Commands(), hasFlag)
}

func withPrefix(prefix string, names []string) (prefixed []string) {
	for _, name := range names {
		prefixed = append(prefixed, prefix+name)
	}
	return prefixed
}
