package main

import (
	"fmt"
	"io"
	"math"
	"os"
	"strconv"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"
	"golang.org/x/term"

	"smppbridge/cmd/internal/wording"
)

// styleFlags holds the flags --text and --json, which select the output format.
type styleFlags struct{ text, json bool }

func (f *styleFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.text, "text", false, "print text (the default on a terminal)")
	cmd.Flags().BoolVar(&f.json, "json", false, "print the node's response as JSON (the default in a pipe or file)")
	cmd.MarkFlagsMutuallyExclusive("text", "json")
}

func (f *styleFlags) wantsText(cmd *cobra.Command) bool {
	return f.text || !f.json && isTerminal(cmd.OutOrStdout())
}

func isTerminal(out io.Writer) bool { return terminalOf(out) != nil }

// terminalOf returns the terminal that out writes to, or nil.
func terminalOf(out io.Writer) *os.File {
	if w, ok := out.(*escapingWriter); ok {
		out = w.out
	}
	if file, ok := out.(*os.File); ok && isatty.IsTerminal(file.Fd()) {
		return file
	}
	return nil
}

// terminalWidth returns the number of columns of out, or 0 if there is no limit.
func terminalWidth(out io.Writer) (columns int) {
	if file := terminalOf(out); file != nil {
		columns, _, _ = term.GetSize(int(file.Fd())) // The width is 0 after an error.
	}
	return max(columns, 0)
}

// rateCell formats a number per second. A terminal gets at most one decimal, or two digits below 1.
func rateCell(out io.Writer, rate float64) string {
	if isTerminal(out) {
		if rate < 1 {
			return strconv.FormatFloat(rate, 'g', 2, 64)
		}
		rate = math.Round(rate*10) / 10
	}
	return strconv.FormatFloat(rate, 'f', -1, 64)
}

// terminalOrPipe selects the wording for out. Scripts parse the wording for pipes, so that
// wording must not change.
func terminalOrPipe(out io.Writer, terminal, pipe string) string {
	if isTerminal(out) {
		return terminal
	}
	return pipe
}

// A countedPhrase is a phrase that follows a number, in its singular and plural forms.
type countedPhrase struct{ one, many string }

func noun(singular string) countedPhrase { return countedPhrase{singular, singular + "s"} }

// in translates the phrase with the key "counted.SINGULAR".
func (p countedPhrase) in(words *wording.Language) countedPhrase {
	if words.Code == english {
		return p
	}
	word := words.Label("counted.", p.one)
	return countedPhrase{word, word}
}

// count returns n followed by the matching form of the phrase.
func (p countedPhrase) count(n int) string {
	if n == 1 {
		return "1 " + p.one
	}
	return fmt.Sprint(n, " ", p.many)
}

// countFor is like count, but always uses the plural in a pipe, because scripts expect it.
func (p countedPhrase) countFor(out io.Writer, n int) string {
	p.one = terminalOrPipe(out, p.one, p.many)
	return p.count(n)
}
