package watchcmd

import (
	"cmp"
	"io"
	"math"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge/operator"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewRoutes returns the command "smppctl routes".
func NewRoutes() *cobra.Command {
	var f cli.ShowFlags
	return f.Add(&cobra.Command{
		Use:   "routes",
		Short: "Show the state of each route",
		Long: `Show the state of each route, as the leader sees it. You can send the command to any node.

  CIRCUIT  closed:    the route is in use
           open:      the route is out of use after errors
           half-open: one message at a time probes the route
           paused:    an operator has run "smppctl pause" (in a pipe: stopped)
  SINCE    the last change of the circuit; "smppctl pauses" has the start and reason of a pause
  WHY      the error code that opened the circuit
  RATE     the current limit in calls per second, and the route's qps
  CALLS    the calls in progress, and the route's workers

CLOUD ACCOUNT (in a pipe: ACCOUNT) is your account at the provider.
Throttling by the API halves RATE. The rate then recovers automatically.
A warning on standard error reports recent errors of a cloud account, such as a low balance.
It clears when the route sends again. Another warning gives the cause and fix if the last
call failed in transit, for example at DNS, a proxy or a firewall.

For accounts with "quality: prefer", a second table shows each route's share and its reason.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			words := cli.TerminalLanguage(cmd)
			return cli.Show(cmd, f, adminapi.ListRoutes, func(out io.Writer, a *adminapi.Routes) error {
				defer warnOfRefusedAccounts(cmd, f.Node)
				defer warnOfFaults(cmd, a.Routes)
				return printRoutes(out, words, a)
			}, nil)
		},
	})
}

// routeState returns the state of a route's circuit breaker, unless the route is paused.
func routeState(out io.Writer, words *wording.Language, r *operator.RouteStatus) string {
	if r.Stopped {
		return cli.StableCell(out, words, words.Text("routes.paused"), "stopped")
	}
	return words.Label("circuit.", r.Circuit)
}

func printRoutes(out io.Writer, words *wording.Language, a *adminapi.Routes) error {
	table := cli.NewTableIn(out, words)
	zone, suffix := cli.TableZone(out)
	table.Rowf("ROUTE\t%s\tPRIORITY\tWEIGHT\tCIRCUIT\tSINCE%s\tWHY\tRATE\tCALLS", cli.CloudAccountHeading(out, words), suffix)
	for i := range a.Routes {
		r := &a.Routes[i]
		weight := strconv.Itoa(r.Weight)
		if r.Percent != nil {
			weight = strconv.Itoa(*r.Percent) + "%"
		}
		since := r.Since.In(zone).Format(time.DateTime)
		if r.Stopped {
			since = cli.StableCell(out, words, "-", since) // The time belongs to the circuit, not to the pause.
		}
		table.Rowf("%s\t%s\t%d\t%s\t%s\t%s\t%s\t%s of %d\t%d of %d", r.Name, r.Account, r.Priority, weight, routeState(out, words, r),
			since, cmp.Or(r.Code, "-"), rateCell(out, r.Rate), r.QPS, r.Running, r.Workers)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return printDecisions(out, words, words.Sprintf("Shares by measured quality:"), a.Quality...)
}

// warnOfFaults prints why the last call of a route failed on its way, and the cure.
func warnOfFaults(cmd *cobra.Command, routes []operator.RouteStatus) {
	words := cli.TerminalLanguage(cmd)
	for i := range routes {
		if r := &routes[i]; r.Fault != "" {
			advice := r.Advice
			if words.Code != cli.English {
				advice = words.Word("fault."+r.Fault, advice)
			}
			cmd.PrintErrln(words.Sprintf("smppctl: warning: route %s: %s: %s", r.Name, r.Fault, advice))
		}
	}
}

// warnOfRefusedAccounts prints the recent errors of cloud accounts. The table of routes can
// lack them, because a circuit stays closed until calls to several phones have failed.
func warnOfRefusedAccounts(cmd *cobra.Command, node adminapi.Client) {
	words := cli.TerminalLanguage(cmd)
	for _, p := range cli.KnownProblems(cmd.Context(), node) {
		if alerts.Of(p.Name).Effect == alerts.CloudRefuses {
			sentence, _ := p.In(words.Code)
			cmd.PrintErrln(words.Sprintf("smppctl: warning: recent calls failed: %s", sentence))
		}
	}
}

// rateCell formats a number per second. A terminal gets at most one decimal, or two digits below 1.
func rateCell(out io.Writer, rate float64) string {
	if cli.IsTerminal(out) {
		if rate < 1 {
			return strconv.FormatFloat(rate, 'g', 2, 64)
		}
		rate = math.Round(rate*10) / 10
	}
	return strconv.FormatFloat(rate, 'f', -1, 64)
}
