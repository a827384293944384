package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/terminal"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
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

// LangFlag adds the --lang of a command that was released with it. SMPPCTL_LANG sets its default
// also in a pipe.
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

// TerminalLanguage returns the language of a command that was released in English only. Its output
// in a pipe stays English unless --lang is given, whatever the environment says.
func TerminalLanguage(cmd *cobra.Command) *wording.Language {
	code := languageCode(English)
	if lang := cmd.Flag("lang"); lang != nil && lang.Changed {
		code = languageCode(lang.Value.String())
	} else if IsTerminal(cmd.OutOrStdout()) {
		Must(code.Set(defaultLanguage(true)))
	}
	return cmp.Or(wording.Languages()[string(code)], wording.Languages()[English])
}

// ScreenLanguage is like TerminalLanguage, but a pipe gets English even with --lang. It serves output
// that a release printed in English despite that flag.
func ScreenLanguage(cmd *cobra.Command) *wording.Language {
	if !IsTerminal(cmd.OutOrStdout()) {
		return wording.Languages()[English]
	}
	return TerminalLanguage(cmd)
}

// ScreenErrorf returns an error whose format is translated only on a terminal, as with ScreenLanguage.
// The format needs an argument such as %s, because a constant text is translated in a pipe too.
func ScreenErrorf(cmd *cobra.Command, format string, args ...any) error {
	if !IsTerminal(cmd.OutOrStdout()) {
		return fmt.Errorf(format, args...)
	}
	return textfile.Errorf(format, args...)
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

// TextOrPiped is like TerminalOrPipe for a translated text. Only English has a wording for pipes.
func TextOrPiped(out io.Writer, words *wording.Language, text, piped string) string {
	if words.Code != English {
		return text
	}
	return TerminalOrPipe(out, text, piped)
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
