package investigatecmd

import (
	"cmp"
	"io"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewOutcomes returns the command "smppctl outcomes".
func NewOutcomes() *cobra.Command {
	var f cli.ShowFlags
	return f.Add(&cobra.Command{
		Use:   "outcomes",
		Short: "Show how each result code of the SMS API is handled",
		Long: `Show how the node at --http handles each result code of the SMS API. The "outcomes" of the current
policy override the built-in table.

A CODE that ends in * covers all codes with that prefix that have no row of their own. "other" covers
the rest. Lower-case words are smppbridge's own codes for calls that got no response from the API.

CLASS decides what happens to the message:
  retry      It was not sent. It is retried after a backoff.
  throttle   It was not sent. It is retried, and the route slows down.
  account    It was not sent. It is retried, through another Alibaba Cloud account if possible.
  phone      It was not sent. It is retried in the phone number's next window.
  permanent  It fails, with STAT and ERR in its receipt.
  uncertain  It may have been sent. The node queries the API to find out.

STATUS is the command_status for an ESME that waits for the API's response (ack: submitted).
Codes with the same ERR all use the STATUS of the first such code.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Show(cmd, f, adminapi.ListOutcomes, cli.InLanguage(cmd, printOutcomes), nil)
		},
	})
}

func printOutcomes(out io.Writer, words *wording.Language, t *adminapi.Outcomes) error {
	table := cli.NewTableIn(out, words)
	table.Rowf("CODE\tCLASS\tSTATUS\tSTAT\tERR\tFROM")
	for _, o := range t.Outcomes {
		from := words.Text("outcome.from.built_in")
		if o.Policy {
			from = words.Text("outcome.from.policy")
		}
		table.Rowf("%s\t%s\t%s\t%s\t%s\t%s", o.Code, words.Label("outcome.class.", string(o.Class)), o.Status, cmp.Or(o.Stat, "-"), o.Err, from)
	}
	return table.Flush()
}
