package main

import (
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge/dispatch"
	"smppbridge/cmd/internal/adminapi"
)

func newRoutes() *cobra.Command {
	var node adminapi.Client
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "routes",
		Short: "Print how the routes stand",
		Long: `Print how the routes stand, as the leader knows: any node can be asked. ACCOUNT is the Alibaba Cloud account. CIRCUIT is closed
while a route is used, open while it rests after faults, and half-open while one message at a time tries whether it is well
again; stopped by smppctl pause; WHY is the code that opened it. RATE is the calls a second at which it is used, of its qps: the API's throttling
halves it, and it comes back by itself. CALLS are those under way, of its workers.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if asJSON {
				return printAnswer(cmd, node, "/v1/routes")
			}
			var a adminapi.Routes
			if err := node.Ask(cmd.Context(), http.MethodGet, "/v1/routes", nil, &a); err != nil {
				return err
			}
			return printRoutes(cmd.OutOrStdout(), &a)
		},
	}
	httpFlag(cmd, &node)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the node's answer as it is")
	return cmd
}

// routeState returns the state of a route's circuit, unless an operator has stopped the route.
func routeState(r *dispatch.RouteStatus) string {
	if r.Stopped {
		return "stopped"
	}
	return r.Circuit
}

// printRoutes writes the routes for people.
func printRoutes(out io.Writer, a *adminapi.Routes) error {
	table := newTable(out)
	table.rowf("ROUTE\tACCOUNT\tPRIORITY\tWEIGHT\tCIRCUIT\tSINCE\tWHY\tRATE\tCALLS")
	for i := range a.Routes {
		r := &a.Routes[i]
		table.rowf("%s\t%s\t%d\t%d\t%s\t%s\t%s\t%s of %d\t%d of %d", r.Name, r.Account, r.Priority, r.Weight, routeState(r),
			r.Since.UTC().Format(time.DateTime), or(r.Code, "-"), strconv.FormatFloat(r.Rate, 'f', -1, 64), r.QPS, r.Running, r.Workers)
	}
	return table.Flush()
}
