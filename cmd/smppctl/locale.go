package main

import (
	"cmp"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

const english = "en"

// addSharedLang gives all commands --lang. They follow terminalLanguage, unless they have a flag of
// their own from langFlag.
func addSharedLang(root *cobra.Command) {
	code := languageCode(english)
	root.PersistentFlags().Var(&code, "lang", "language: en or zh (中文); on a terminal, SMPPCTL_LANG or LANG sets the default")
	root.PersistentFlags().Lookup("lang").DefValue = ""
	must(root.RegisterFlagCompletionFunc("lang", completeValue([]string{english, "zh"}, false)))
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		escapeOutput(cmd, args)
		_, err := wording.For(string(code))
		return err
	}
}

// langFlag adds the --lang of a command that was released with it. SMPPCTL_LANG sets its default
// also in a pipe.
func langFlag(cmd *cobra.Command, lang *string) {
	value := (*languageCode)(lang)
	must(value.Set(defaultLanguage(isTerminal(os.Stdout))))
	cmd.Flags().Var(value, "lang", "language of the explanations: en or zh (中文); SMPPCTL_LANG sets the default, or on a terminal LANG")
}

// defaultLanguage returns the language for a command without --lang. The locale counts only on a
// terminal, because a script must work on every machine.
func defaultLanguage(terminal bool) string {
	if lang := os.Getenv("SMPPCTL_LANG"); lang != "" {
		return lang
	}
	var locale languageCode
	must(locale.Set(cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_MESSAGES"), os.Getenv("LANG"))))
	if terminal && wording.Languages()[string(locale)] != nil {
		return string(locale)
	}
	return english
}

// terminalLangFlag is like langFlag, but refuses an unknown language only on the command line.
func terminalLangFlag(cmd *cobra.Command) *cobra.Command {
	langFlag(cmd, new(string))
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) (err error) {
		if cmd.Flags().Changed("lang") {
			_, err = wording.For(languageOf(cmd))
		}
		return err
	}
	return cmd
}

// terminalLanguage returns the language of a command that was released in English only. Its output
// in a pipe stays English unless --lang is given, whatever the environment says.
func terminalLanguage(cmd *cobra.Command) *wording.Language {
	code := languageCode(english)
	if lang := cmd.Flag("lang"); lang != nil && lang.Changed {
		code = languageCode(lang.Value.String())
	} else if isTerminal(cmd.OutOrStdout()) {
		must(code.Set(defaultLanguage(true)))
	}
	return cmp.Or(wording.Languages()[string(code)], wording.Languages()[english])
}

// A languageCode is the value of --lang. It also accepts locale names such as zh_CN.UTF-8.
type languageCode string

func (c *languageCode) String() string { return string(*c) }
func (c *languageCode) Type() string   { return "string" }

func (c *languageCode) Set(locale string) error {
	if i := strings.IndexAny(locale, "_-."); i > 0 {
		locale = locale[:i]
	}
	*c = languageCode(strings.ToLower(locale))
	return nil
}

// tableZone returns the time zone for a table, and a suffix for the column headings. Scripts
// expect UTC, so UTC+8 is used only if the output is a terminal. SMPPCTL_UTC=1 selects UTC on a
// terminal too.
func tableZone(out io.Writer) (zone *time.Location, suffix string) {
	if !isTerminal(out) {
		return time.UTC, ""
	}
	if os.Getenv("SMPPCTL_UTC") == "1" {
		return time.UTC, " (UTC)"
	}
	return configs.ChinaTime, " (UTC+8)"
}

// languageOf returns the value of a command's own --lang, or else the code of its terminalLanguage.
func languageOf(cmd *cobra.Command) string {
	if lang := cmd.Flag("lang"); lang != cmd.Root().PersistentFlags().Lookup("lang") {
		return lang.Value.String()
	}
	return terminalLanguage(cmd).Code
}

// newTableIn returns a table that translates the formats of its rows.
func newTableIn(out io.Writer, words *wording.Language) *textTable {
	table := newTable(out)
	table.words = words
	return table
}

// textOrPiped is like terminalOrPipe for a translated text. Only English has a wording for pipes.
func textOrPiped(out io.Writer, words *wording.Language, text, piped string) string {
	if words.Code != english {
		return text
	}
	return terminalOrPipe(out, text, piped)
}

// translate returns a text from cmd/internal/wording/words in the language of the command.
func translate(cmd *cobra.Command, key string, args ...any) string {
	return wordsOf(cmd).Text(key, args...)
}

func wordsOf(cmd *cobra.Command) *wording.Language {
	words, err := wording.For(languageOf(cmd))
	if err != nil { // The command itself reports an unknown language.
		words, err = wording.For(english)
		must(err)
	}
	return words
}
