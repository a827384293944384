package cli

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/terminal"
)

// StyleFlags holds the flags --text and --json, which select the output format.
type StyleFlags struct{ text, JSON bool }

// Add adds --json and --text.
func (f *StyleFlags) Add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.text, "text", false, "print text (the default on a terminal)")
	cmd.Flags().BoolVar(&f.JSON, "json", false, "print the node's response as JSON (the default in a pipe or file)")
	cmd.MarkFlagsMutuallyExclusive("text", "json")
}

// WantsText reports whether the command should print text instead of JSON.
func (f *StyleFlags) WantsText(cmd *cobra.Command) bool {
	return f.text || !f.JSON && IsTerminal(cmd.OutOrStdout())
}

// IsTerminal reports whether out writes to a terminal.
func IsTerminal(out io.Writer) bool { return terminal.File(unescaped(out)) != nil }

// A Frame buffers output that is formatted for Screen.
type Frame struct {
	bytes.Buffer
	Screen io.Writer
}

// unescaped returns the writer behind an EscapingWriter or a Frame, or else out.
func unescaped(out io.Writer) io.Writer {
	switch w := out.(type) {
	case *EscapingWriter:
		return w.Out
	case *Frame:
		return unescaped(w.Screen)
	}
	return out
}

// terminalWidth returns the number of columns of out, or 0 if there is no limit.
func terminalWidth(out io.Writer) (columns int) {
	if file := terminal.File(unescaped(out)); file != nil {
		columns, _, _ = term.GetSize(int(file.Fd())) // The width is 0 after an error.
	}
	return max(columns, 0)
}

// StableCell selects a column heading or a cell's value. An English pipe gets piped, on which
// scripts rely. A sentence has no second wording, so never pass one.
func StableCell(out io.Writer, words *wording.Language, text, piped string) string {
	if words.Code == English && !IsTerminal(out) {
		return piped
	}
	return text
}

// A CountedPhrase is a phrase that follows a number, in its singular and plural forms.
type CountedPhrase struct{ One, Many string }

// Noun returns the phrase for a noun whose plural ends in "s".
func Noun(singular string) CountedPhrase { return CountedPhrase{singular, singular + "s"} }

// In translates the phrase with the key "counted.SINGULAR".
func (p CountedPhrase) In(words *wording.Language) CountedPhrase {
	if words.Code == English {
		return p
	}
	word := words.Label("counted.", p.One)
	return CountedPhrase{word, word}
}

// Count returns n followed by the matching form of the phrase.
func (p CountedPhrase) Count(n int) string {
	if n == 1 {
		return "1 " + p.One
	}
	return fmt.Sprint(n, " ", p.Many)
}

// OneLine collapses white space, so that s fits in a table cell.
func OneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// FirstPositions formats up to ten line or column numbers.
func FirstPositions(positions []int) string {
	const most = 10
	var words []string
	for _, p := range positions[:min(len(positions), most)] {
		words = append(words, fmt.Sprint(p))
	}
	if len(positions) > most {
		words = append(words, "...")
	}
	return strings.Join(words, ", ")
}

// FirstThree is [FirstThreeIn] in English.
func FirstThree(items []string) string { return FirstThreeIn(wording.Languages()[English], items) }

// FirstThreeIn lists three items, and counts the others.
func FirstThreeIn(words *wording.Language, items []string) string {
	separator := words.Text("smppctl.separator")
	if len(items) > 3 {
		return words.Text("edit.more", strings.Join(items[:3], separator), fmt.Sprint(len(items)-3))
	}
	return strings.Join(items, separator)
}

// CloudAccountHeading returns the heading of a column of cloud accounts.
func CloudAccountHeading(out io.Writer, words *wording.Language) string {
	return StableCell(out, words, words.Sprintf("CLOUD ACCOUNT"), "ACCOUNT")
}
