package main

import (
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/configs"
)

const english = "en"

func langFlag(cmd *cobra.Command, lang *string) {
	cmd.Flags().StringVar(lang, "lang", or(os.Getenv("SMPPCTL_LANG"), english), "language of the explanations: en or zh (中文); SMPPCTL_LANG sets the default")
}

// tableZone returns the time zone for a table, and a suffix for the column headings. Scripts
// expect UTC, so UTC+8 is used only if the output is a terminal. SMPPCTL_UTC=1 selects UTC on a
// terminal too.
func tableZone(out io.Writer) (zone *time.Location, suffix string) {
	if !isTerminal(out) || os.Getenv("SMPPCTL_UTC") == "1" {
		return time.UTC, ""
	}
	return configs.ChinaTime, " (UTC+8)"
}

// translated returns the text in the language of --lang. Commands without that flag use English.
func translated(cmd *cobra.Command, en, zh string) string {
	if lang := cmd.Flag("lang"); lang != nil && lang.Value.String() != english {
		return zh
	}
	return en
}
