package watchcmd

import (
	"fmt"
	"io"
	"strings"

	"smppbridge/bridge/feature/quality"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// printDecisions prints a table of routes. Each row shows the route's share of the traffic and
// its measured delivery quality. Without decisions, nothing is printed.
func printDecisions(out io.Writer, words *wording.Language, heading string, decisions ...quality.Decision) error {
	if len(decisions) == 0 {
		return nil
	}
	table := cli.NewTable(out)
	table.Rowf("")
	table.Rowf("%s", heading)
	table.Header(strings.Split(words.Text("quality.columns"), "\t"))
	for _, d := range decisions {
		measured := words.Text("quality.measured", fmt.Sprint(d.Minutes), cli.InChina(d.Since).Format("15:04"))
		for _, s := range d.Shares {
			verdict := words.Word("quality.verdict."+s.Verdict, s.Verdict)
			delivered := words.Text("quality.delivered_of", fmt.Sprint(s.Delivered), fmt.Sprint(s.Results))
			seconds := words.Text("messages.seconds", fmt.Sprintf("%.1f", s.Seconds))
			table.Rowf("%s\t%s\t%s\t%s\t%.1f%%\t%s\t%s\t%d\t%s\t%s", d.Account, d.Template, words.CarrierName(d.Carrier), s.Route,
				s.Percent, verdict, delivered, s.Unreported, seconds, measured)
		}
	}
	return table.Flush()
}

// PrintChoices prints why the calls of a message took their routes.
func PrintChoices(out io.Writer, words *wording.Language, choices []quality.Choice) error {
	for _, c := range choices {
		heading := words.Text("where.call_at", cli.TimeCell(c.At), words.Text("quality.why."+c.Why, c.Route, c.Preferred))
		if err := printDecisions(out, words, heading, c.Decision); err != nil {
			return err
		}
	}
	return nil
}
