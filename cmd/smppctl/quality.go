package main

import (
	"io"

	"smppbridge/bridge/quality"
	"smppbridge/cmd/internal/wording"
)

// printDecisions prints a table of routes. Each row shows the route's share of the traffic and
// its measured delivery quality. Without decisions, nothing is printed.
func printDecisions(out io.Writer, heading string, decisions ...quality.Decision) error {
	if len(decisions) == 0 {
		return nil
	}
	table := newTable(out)
	table.rowf("")
	table.rowf("%s", heading)
	table.rowf("ACCOUNT\tTEMPLATE\tCARRIER\tROUTE\tSHARE\tWHY\tDELIVERED\tNO REPORT\tTO PHONE\tMEASURED (UTC+8)")
	for _, d := range decisions {
		for _, s := range d.Shares {
			table.rowf("%s\t%s\t%s\t%s\t%.1f%%\t%s\t%d of %d\t%d\t%.1f s\t%d min, at %s", d.Account, d.Template, d.Carrier, s.Route,
				s.Percent, wording.Languages()[english].Word("quality.verdict."+s.Verdict, s.Verdict), s.Delivered, s.Results, s.Unreported, s.Seconds, d.Minutes, inChina(d.Since).Format("15:04"))
		}
	}
	return table.Flush()
}

func printChoices(out io.Writer, words *wording.Language, choices []quality.Choice) error {
	for _, c := range choices {
		heading := words.Text("where.call_at", timeCell(c.At), words.Text("quality.why."+c.Why, c.Route, c.Preferred))
		if err := printDecisions(out, heading, c.Decision); err != nil {
			return err
		}
	}
	return nil
}
