package cli

import (
	"cmp"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/terminal"
	"smppbridge/configs"
)

// English is the code of the default language.
const English = "en"

// AddSharedLang gives all commands --lang. They follow TerminalLanguage, unless they have a flag of
// their own from LangFlag.
func AddSharedLang(root *cobra.Command) {
	code := languageCode(English)
	root.PersistentFlags().Var(&code, "lang", "language: en or zh (中文); on a terminal, SMPPCTL_LANG or LANG sets the default")
	root.PersistentFlags().Lookup("lang").DefValue = ""
	Must(root.RegisterFlagCompletionFunc("lang", CompleteValue([]string{English, "zh"}, false)))
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		escapeOutput(cmd, args)
		_, err := wording.For(string(code))
		return err
	}
}

// LangFlag adds a --lang whose default SMPPCTL_LANG sets also in a pipe.
func LangFlag(cmd *cobra.Command, lang *string) {
	value := (*languageCode)(lang)
	Must(value.Set(defaultLanguage(IsTerminal(os.Stdout))))
	cmd.Flags().Var(value, "lang", "language of the explanations: en or zh (中文); SMPPCTL_LANG sets the default, or on a terminal LANG")
}

// defaultLanguage returns the language for a command without --lang. The locale counts only on a
// terminal, because a script must work on every machine.
func defaultLanguage(onTerminal bool) string {
	if lang := os.Getenv("SMPPCTL_LANG"); lang != "" {
		return lang
	}
	if onTerminal {
		return terminal.LocaleLanguage()
	}
	return English
}

// TerminalLangFlag is like LangFlag, but refuses an unknown language only on the command line.
func TerminalLangFlag(cmd *cobra.Command) *cobra.Command {
	LangFlag(cmd, new(string))
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) (err error) {
		if cmd.Flags().Changed("lang") {
			_, err = wording.For(LanguageOf(cmd))
		}
		return err
	}
	return cmd
}

// TerminalLanguage returns the language of --lang. Without that flag, a terminal follows the
// environment, and a pipe gets English.
func TerminalLanguage(cmd *cobra.Command) *wording.Language {
	code := languageCode(English)
	if lang := cmd.Flag("lang"); lang != nil && lang.Changed {
		code = languageCode(lang.Value.String())
	} else if IsTerminal(cmd.OutOrStdout()) {
		Must(code.Set(defaultLanguage(true)))
	}
	return cmp.Or(wording.Languages()[string(code)], wording.Languages()[English])
}

// A languageCode is the value of --lang. It also accepts locale names such as zh_CN.UTF-8.
type languageCode string

func (c *languageCode) String() string { return string(*c) }
func (c *languageCode) Type() string   { return "string" }

func (c *languageCode) Set(locale string) error {
	*c = languageCode(terminal.LanguageOf(locale))
	return nil
}

// TableZone returns the time zone for a table, and a suffix for the column headings. Scripts
// expect UTC, so UTC+8 is used only if the output is a terminal. SMPPCTL_UTC=1 selects UTC on a
// terminal too.
func TableZone(out io.Writer) (zone *time.Location, suffix string) {
	if !IsTerminal(out) {
		return time.UTC, ""
	}
	if os.Getenv("SMPPCTL_UTC") == "1" {
		return time.UTC, " (UTC)"
	}
	return configs.ChinaTime, " (UTC+8)"
}

// LanguageOf returns the value of a command's own --lang, or else the code of its TerminalLanguage.
func LanguageOf(cmd *cobra.Command) string {
	if lang := cmd.Flag("lang"); lang != cmd.Root().PersistentFlags().Lookup("lang") {
		return lang.Value.String()
	}
	return TerminalLanguage(cmd).Code
}

// Translate returns a text from cmd/internal/wording/words in the language of the command.
func Translate(cmd *cobra.Command, key string, args ...any) string {
	return WordsOf(cmd).Text(key, args...)
}

// WordsOf returns the language of [LanguageOf].
func WordsOf(cmd *cobra.Command) *wording.Language {
	words, err := wording.For(LanguageOf(cmd))
	if err != nil { // The command itself reports an unknown language.
		words, err = wording.For(English)
		Must(err)
	}
	return words
}
