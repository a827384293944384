// Package mistake explains an invalid command line to a person at a terminal.
//
// An explanation names commands and flags, but never an argument or a value, because any of them
// may be a misplaced password. Suggestions are only printed, never run.
package mistake

import (
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// cobraErrors maps a key of words/mistakes.yaml to Cobra's text, because its errors have no types.
// The submatch lists flags.
var cobraErrors = map[string]*regexp.Regexp{
	"command":    regexp.MustCompile(`^unknown command ()`),
	"only_flags": regexp.MustCompile(`^\S+ accepts only flags()$`),
	"required":   regexp.MustCompile(`^required flag\(s\) (.+) not set$`),
	"one_of":     regexp.MustCompile(`^at least one of the flags in the group (.+) is required$`),
	"together":   regexp.MustCompile(`^if any flags in the group (.+) are set they must all be set`),
	"exclusive":  regexp.MustCompile(`^if any flags in the group .+ none of the others can be; (.+) were all set$`),
}

// wrongCount matches Cobra's errors about the number of arguments. The submatches are an allowed
// number and the given one.
var wrongCount = regexp.MustCompile(`^(?:accepts|requires) .*?(\d+) arg\(s\), (?:only )?received (\d+)$`)

var flagName = regexp.MustCompile(`[\w-]+`)

// An explanation collects the lines about one command line.
type explanation struct {
	cmd   *cobra.Command // the last command that was recognized
	args  []string       // the positional arguments after it
	words *wording.Language
	table *cli.Table
}

// Explain prints the cause of err and a way forward, if err is Cobra's error about the command line
// args. For any other error, it prints nothing and returns false.
func Explain(out io.Writer, root *cobra.Command, args []string, err error) bool {
	kind, flags := classify(err)
	if kind == "" {
		return false
	}
	e := newExplanation(out, root, args)
	unknown, isUnknownFlag := errors.AsType[*pflag.NotExistError](err)
	switch {
	case e.cmd.HasSubCommands() && len(e.args) > 0: // The flags of an unknown command are unknown too.
		e.unknownCommand()
	case isUnknownFlag:
		e.unknownFlag(unknown)
	default:
		e.say(kind, "--"+strings.Join(flags, e.words.Text("manual.comma")+"--"))
		e.describeFlags(flags)
		if kind == "too_many" || kind == "only_flags" {
			e.explainExtraArguments()
		}
		e.suggest(similarGroups(e.cmd, e.args))
		e.say("usage", strings.Replace(e.cmd.UseLine(), "[flags]", e.words.Help("[flags]"), 1))
	}
	if e.cmd == root {
		e.say("see", "smppctl help all")
	} else {
		e.say("see", e.cmd.CommandPath()+" --help")
	}
	_ = e.table.Flush() // There is nowhere left to report an error.
	return true
}

// classify returns the key that describes a mistake, and the flags concerned. The key is empty for
// other errors.
func classify(err error) (kind string, flags []string) {
	if _, ok := errors.AsType[*pflag.NotExistError](err); ok {
		return "flag", nil
	}
	if _, ok := errors.AsType[*pflag.InvalidSyntaxError](err); ok {
		return "syntax", nil
	}
	if missing, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		return "no_value", []string{missing.GetFlag().Name}
	}
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		return classifyValue(invalid), []string{invalid.GetFlag().Name}
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	if match := wrongCount.FindStringSubmatch(err.Error()); match != nil {
		allowed, _ := strconv.Atoi(match[1]) // The pattern admits only digits.
		given, _ := strconv.Atoi(match[2])
		if given < allowed {
			return "too_few", nil
		}
		return "too_many", nil
	}
	for kind, pattern := range cobraErrors {
		if match := pattern.FindStringSubmatch(err.Error()); match != nil {
			return kind, flagName.FindAllString(match[1], -1)
		}
	}
	return "", nil
}

// classifyValue does not use the parser's error, because that repeats the value.
func classifyValue(err *pflag.InvalidValueError) string {
	switch err.GetFlag().Value.Type() {
	case "bool", "boolfunc":
		return "switch"
	case "duration":
		return "duration"
	case "int", "int64", "uint", "uint64":
		return "integer"
	}
	if strings.TrimSpace(err.GetValue()) == "" {
		return "no_value"
	}
	return "value"
}

// newExplanation parses args again, because Cobra stops at the mistake and may not have seen --lang.
func newExplanation(out io.Writer, root *cobra.Command, args []string) explanation {
	cmd, rest, _ := root.Find(args) // After an error, cmd is root.
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.AddFlag(cmd.Flag("lang"))
	flags.BoolP("help", "h", false, "")
	_ = flags.Parse(rest) // The arguments before an error are enough.
	return explanation{cmd, flags.Args(), cli.TerminalLanguage(cmd), cli.NewTable(out)}
}

func (e explanation) unknownCommand() {
	e.say("command")
	similar, tasks := newGuess(e.cmd, e.args).meanings()
	e.suggest(similar)
	for _, task := range tasks {
		e.say("task." + task)
	}
	if len(similar)+len(tasks) == 0 {
		e.list("commands", subcommandNames(e.cmd))
	}
	if e.cmd.CommandPath() == "smppctl key" {
		e.say("other_key")
	}
}

func (e explanation) unknownFlag(err *pflag.NotExistError) {
	name := err.GetSpecifiedName()
	if letters := err.GetSpecifiedShortnames(); letters != "" { // such as -account, or -pPASSWORD
		name, _, _ = strings.Cut(letters, "=")
	}
	names := flagNames(e.cmd)
	belongsElsewhere := e.cmd.Flag(name) == nil && anyCommandHasFlag(e.cmd.Root(), name)
	if belongsElsewhere {
		e.say("other_flag", "--"+name)
	} else {
		e.say("flag")
	}
	if similar := similarNames(name, names, flagSynonyms); len(similar) > 0 {
		e.suggest(withPrefix("--", similar))
		return
	}
	if e.cmd.HasSubCommands() {
		e.list("commands", subcommandNames(e.cmd))
	}
	e.list("flags", withPrefix("--", names))
}

// explainExtraArguments names the usual causes: an unquoted text, and a value after --password.
func (e explanation) explainExtraArguments() {
	takesText := strings.HasSuffix(e.cmd.Use, " TEXT")
	text, _ := e.cmd.Flags().GetString("text") // It is empty if the command has no such flag.
	if takesText || text != "" {
		e.say("quote")
	}
	if e.cmd.Flags().Changed("password") {
		e.describeFlags([]string{"password"})
	}
}

func (e explanation) describeFlags(names []string) {
	for _, name := range names {
		usage := ""
		if f := e.cmd.Flag(name); f != nil && name != "help" { // Cobra's sentence for --help has no translation.
			_, usage = pflag.UnquoteUsage(f)
		}
		e.table.Rowf("  --%s\t%s", name, e.words.Help(usage))
	}
}

func (e explanation) suggest(lines []string) {
	if len(lines) > 0 {
		e.say("suggestion")
	}
	for _, line := range lines {
		e.table.Rowf("  %s", line)
	}
}

func (e explanation) list(heading string, names []string) {
	e.say(heading)
	e.table.Rowf("  %s", strings.Join(names, ", "))
}

func (e explanation) say(key string, args ...any) {
	e.table.Paragraph(e.words.Text("mistake."+key, args...))
}
