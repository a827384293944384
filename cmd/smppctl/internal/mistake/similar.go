package mistake

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandSynonyms lists the words that people try instead of a command's name.
var commandSynonyms = map[string]string{
	"accesskey": "ak key credentials",
	"account":   "client",
	"add":       "create new register block",
	"apply":     "import load reload set edit update",
	"audit":     "log logs history",
	"bill":      "cost costs invoice billing report monthly",
	"binds":     "sessions connections clients",
	"blocklist": "block unblock blacklist denylist",
	"certs":     "cert certificate certificates",
	"check":     "test validate verify lint",
	"cluster":   "node nodes members",
	"count":     "stats statistics report weekly monthly",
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
	"notify":    "robot bot chat alert alerts dingtalk wecom feishu",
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
	"send":      "test sms bulk",
	"set":       "edit update change modify",
	"show":      "get view export dump cat",
	"status":    "info health show list ls members queue",
	"user":      "admin",
}

// elsewhere lists the guesses for a command that is outside the guessed group. A guess has one word,
// or two in either order, separated by a hyphen. In a guess of two words, "|" separates alternatives.
var elsewhere = map[string]string{
	"pause account":     "account-pause account-disable account-stop",
	"resume account":    "account-resume account-enable account-start",
	"pause template":    "template-pause template-disable",
	"resume template":   "template-resume template-enable",
	"template list":     "signature|signatures-list|ls|show",
	"template pull":     "template|templates-update",
	"key new":           "key-replace|update|change|set",
	"user add":          "useradd adduser",
	"policy apply":      "reload config-reload",
	"signature replace": "signature-rename company-rename",
	"pause all":         "stop-all stop-sending stop-sms",
	"resume all":        "start-all start-sending",
	"cancel":            "queue-clear queue-purge queue-flush",
	"account password":  "password-update|forgot|recover|restore",
	"user password":     "password-update|forgot|recover|restore",
	"notify test":       "webhook-test",
	"user remove":       "user-disable",

	"accesskey replace": "key-replace key-update key-change key-set accesskey-set accesskey-new ak credentials",
	"account set":       "quota rate limit budget whitelist allowlist webhook ip address account-quota|rate|limit|budget",
	"config open":       "config-set config-edit api cmpp console port http https tls ssl",
	"notify set":        "notify-add notify-connect robot bot chat dingtalk wecom feishu daily webhook",

	"account set ACCOUNT dry_run=true": "dry-run dryrun account-dry|dryrun",
}

const turnOff = "close|disable|stop|off"

// otherTasks lists the guesses for the tasks that no command of smppctl does, as in elsewhere. The
// advice is in words/mistakes.yaml.
var otherTasks = map[string]string{
	"address":   "ip address",
	"balance":   "balance",
	"close":     "close config-close port|ports-remove|delete port|ports|api|http|https|cmpp|console-" + turnOff,
	"firewall":  "firewall",
	"log":       "log logs",
	"move":      "move migrate",
	"notify":    "notify|robot|bot|chat|alert|alerts|dingtalk|wecom|feishu-remove|delete|unset|" + turnOff,
	"queue":     "queue queues mns",
	"restart":   "restart reboot reload cluster-restart config-reload",
	"restore":   "restore recover recovery backup|cluster|messages|journal-restore|recover",
	"start":     "start run serve cluster-start",
	"stop":      "stop shutdown cluster-stop",
	"uninstall": "uninstall",
	"upgrade":   "upgrade update downgrade cluster-upgrade version-upgrade version-update",
}

// verbTasks lists the keys of otherTasks that can also have another object than the node.
const verbTasks = "close move restart restore start stop uninstall upgrade"

// vagueVerbs take almost any object, so they mean the node only alone, or beside one of nodeWords.
const (
	vagueVerbs = "close move run start stop update"
	nodeWords  = "node nodes cluster server host machine system service process daemon gateway bridge smppbridge smppbridged " +
		"smppbridged.service smppctl package release version data database db disk kannel jasmin all now up to latest self force rolling"
)

// nodeOrVersion matches words such as "n1" and "0.17.0".
var nodeOrVersion = regexp.MustCompile(`^(n\d+|node-?\d+|v?\d+\.[\d.]+)$`)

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

// A guess is what a person has typed in place of a subcommand of parent.
type guess struct {
	parent        *cobra.Command
	first, second string // second is empty if only one word was typed
}

// newGuess reads "remove-user" as two words, unless it resembles a command such as "dead-numbers".
// The first of args is no subcommand of parent.
func newGuess(parent *cobra.Command, args []string) guess {
	words := args
	resemblesCommand := len(similarNames(args[0], subcommandNames(parent), nil)) > 0
	if !resemblesCommand {
		isJoiner := func(r rune) bool { return r == '-' || r == '_' }
		words = slices.Concat(strings.FieldsFunc(args[0], isJoiner), args[1:])
	}
	words = slices.Concat(words, []string{"", "", ""})
	g := guess{parent, strings.ToLower(words[0]), strings.ToLower(words[1])}
	third := strings.ToLower(words[2])
	isQualifier := isSynonym(g.second, "smpp cmpp http api console the")
	if isQualifier && isSynonym(third, "account accounts client user users key keys node") { // "delete cmpp account" is not about the port.
		g.second = third
	}
	return g
}

// meanings returns the commands and the keys of otherTasks that the guess may mean. Two words that
// fit together decide. Otherwise each word counts alone.
func (g guess) meanings() (paths, tasks []string) {
	verb, noun := g.first, g.second
	if g.parent.HasParent() {
		noun = g.parent.Name()
	}
	paths, tasks = listed(func(entry string) bool { return isPair(entry, verb, noun) || isPair(entry, noun, verb) })
	if len(paths)+len(tasks) > 0 {
		return paths, tasks
	}
	if paths = slices.Concat(g.inGroup(g.first, g.second), g.inGroup(g.second, g.first)); len(paths) > 0 {
		return paths, nil
	}
	if !g.parent.HasParent() {
		paths, tasks = listed(func(entry string) bool { return entry == g.first || entry == g.second })
	}
	if !g.mayMeanNode() { // "close account" is not about the node's ports.
		tasks = slices.DeleteFunc(tasks, func(task string) bool { return isSynonym(task, verbTasks) })
	}
	isListed := len(paths)+len(tasks) > 0
	paths = append(paths, g.byName()...)
	if !isListed { // The group may be missing.
		paths = append(paths, g.nested(func(name string) bool { return name == g.first || name == g.second })...)
	}
	if len(paths)+len(tasks) == 0 {
		paths = g.nested(func(name string) bool { return isSynonym(g.first, commandSynonyms[name]) })
	}
	return withoutRepeats(paths), tasks
}

// mayMeanNode reports whether the guess names no other object than the node.
func (g guess) mayMeanNode() bool {
	namesNode := isSynonym(g.first, nodeWords) || isSynonym(g.second, nodeWords)
	if g.second == "" || namesNode {
		return true
	}
	if isSynonym(g.first, vagueVerbs) || isSynonym(g.second, vagueVerbs) {
		return nodeOrVersion.MatchString(g.second)
	}
	commands := subcommandNames(g.parent)
	namesCommand := slices.Contains(commands, g.first) || len(exactNames(g.second, commands, commandSynonyms)) > 0
	return !namesCommand
}

// isPair reports whether an entry such as "port|api-close" has the two words in this order.
func isPair(entry, first, second string) bool {
	left, right, hasTwo := strings.Cut(entry, "-")
	return hasTwo && slices.Contains(strings.Split(left, "|"), first) && slices.Contains(strings.Split(right, "|"), second)
}

// listed returns the keys of elsewhere and otherTasks that have a matching entry.
func listed(matches func(entry string) bool) (paths, tasks []string) {
	keysIn := func(table map[string]string) []string {
		isOther := func(key string) bool { return !slices.ContainsFunc(strings.Fields(table[key]), matches) }
		return slices.DeleteFunc(slices.Sorted(maps.Keys(table)), isOther)
	}
	return withPrefix("smppctl ", keysIn(elsewhere)), keysIn(otherTasks)
}

// inGroup finds "user remove" for the noun "users" and the verb "delete".
func (g guess) inGroup(noun, verb string) (paths []string) {
	if noun == "" {
		return nil
	}
	for _, group := range g.parent.Commands() {
		isGroup := isNear(noun, group.Name()) || isSynonym(noun, commandSynonyms[group.Name()])
		if isGroup && !group.Hidden {
			paths = append(paths, withPrefix(group.CommandPath()+" ", exactNames(verb, subcommandNames(group), commandSynonyms))...)
		}
	}
	return paths
}

// byName returns the commands that resemble the first word. The second word can be a value, so it
// must be the exact name of a command that is no group.
func (g guess) byName() []string {
	names := similarNames(g.first, subcommandNames(g.parent), commandSynonyms)
	for _, cmd := range g.parent.Commands() {
		if cmd.Name() == g.second && !cmd.HasSubCommands() && !cmd.Hidden {
			names = append(names, cmd.Name())
		}
	}
	return withPrefix(g.parent.CommandPath()+" ", names)
}

// nested returns the matching subcommands of the parent's groups.
func (g guess) nested(matches func(name string) bool) (paths []string) {
	for _, group := range g.parent.Commands() {
		for _, name := range subcommandNames(group) {
			if matches(name) {
				paths = append(paths, group.CommandPath()+" "+name)
			}
		}
	}
	return paths
}

func withoutRepeats(lines []string) (unique []string) {
	for _, line := range lines {
		if !slices.Contains(unique, line) {
			unique = append(unique, line)
		}
	}
	return unique
}

// similarGroups finds "account add" for "accounts add", where cmd is a valid command too.
func similarGroups(cmd *cobra.Command, args []string) (paths []string) {
	if len(args) == 0 {
		return nil
	}
	for _, group := range cmd.Root().Commands() {
		if group.HasSubCommands() && isNear(cmd.Name(), group.Name()) {
			similar, _ := newGuess(group, args).meanings()
			paths = append(paths, similar...)
		}
	}
	return paths
}

// similarNames returns the names that typed is a synonym of, or else those with a similar spelling.
func similarNames(typed string, names []string, synonyms map[string]string) []string {
	typed = strings.ToLower(typed)
	if same := exactNames(typed, names, synonyms); len(same) > 0 {
		return same
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isNear(typed, name) })
}

// exactNames returns the names that typed is equal to, or a synonym of.
func exactNames(typed string, names []string, synonyms map[string]string) (same []string) {
	for _, name := range names {
		if typed == name || isSynonym(typed, synonyms[name]) {
			same = append(same, name)
		}
	}
	return same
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
