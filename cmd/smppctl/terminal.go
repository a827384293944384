package main

import (
	"io"
	"os"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"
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

func isTerminal(out io.Writer) bool {
	if w, ok := out.(*escapingWriter); ok {
		out = w.out
	}
	file, ok := out.(*os.File)
	return ok && isatty.IsTerminal(file.Fd())
}
