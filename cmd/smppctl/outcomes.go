package main

import (
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
)

func newOutcomes() *cobra.Command {
	var node adminapi.Client
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "outcomes",
		Short: "Print what the API's answers mean",
		Long: `Print what the API's codes mean under the policy that the node at --http has in force: the built-in table with the policy's
outcomes before it. A code that ends in * stands for all that begin so and have no line of their own, "other" for the rest;
words in lower case are ours, for calls that the API did not answer.

CLASS says what becomes of the message. retry, throttle, account, phone: it was surely not sent and is tried again, after a
while, with the route slowed down, by another account if possible, in the phone's next window. permanent: it ends with
STAT and ERR in its receipt. uncertain: it may have been sent, and the API is asked. STATUS is what an ESME gets that waits
for the API's answer (ack: submitted); codes that share an ERR share the first one's.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if asJSON {
				return printAnswer(cmd, node, "/v1/outcomes")
			}
			var t adminapi.Outcomes
			if err := node.Ask(cmd.Context(), http.MethodGet, "/v1/outcomes", nil, &t); err != nil {
				return err
			}
			return printOutcomes(cmd.OutOrStdout(), &t)
		},
	}
	httpFlag(cmd, &node)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the node's answer as it is")
	return cmd
}

// printOutcomes writes the table for people.
func printOutcomes(out io.Writer, t *adminapi.Outcomes) error {
	table := newTable(out)
	table.rowf("CODE\tCLASS\tSTATUS\tSTAT\tERR\tFROM")
	for _, o := range t.Outcomes {
		from := "built in"
		if o.Policy {
			from = "policy"
		}
		table.rowf("%s\t%s\t%s\t%s\t%s\t%s", o.Code, o.Class, o.Status, or(o.Stat, "-"), o.Err, from)
	}
	return table.Flush()
}
