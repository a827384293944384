package findcmd

import (
	"encoding/json"
	"io"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewReconcile returns the command "smppctl reconcile".
func NewReconcile() *cobra.Command {
	var node adminapi.Client
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "reconcile [DAY]",
		Short: "Compare a day's message counts with Alibaba Cloud's statistics",
		Long: `Compare a day's message counts with the statistics of each Alibaba Cloud account (QuerySendStatistics).
DAY is today, yesterday, or a date in UTC+8 such as 2026-11-21. The default is yesterday.

  OURS        messages that the API accepted, as counted by smppbridge
  SEGMENTS    SMS segments in those messages
  UNCERTAIN   messages with an unknown outcome; THEIRS may include their segments
  THEIRS      Alibaba Cloud's count of segments; it includes other systems that use the same account
  DIFFERENCE  THEIRS minus SEGMENTS

DELIVERED, FAILED and OPEN show both counts as ours/theirs; theirs may be segments.
The counts are split by KIND only if every template has the class otp, notice, promotion or international.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			query := url.Values{}
			if len(args) > 0 {
				query.Set("day", dateOf(args[0], time.Now()))
			}
			a, err := adminapi.ReconcileDay.Call(cmd.Context(), node, adminapi.Empty{}, query)
			if err != nil {
				return err
			}
			if asJSON {
				return json.NewEncoder(cmd.OutOrStdout()).Encode(a)
			}
			return printReconciled(cmd.OutOrStdout(), &a)
		},
	}
	cli.HTTPFlag(cmd, &node)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the node's response as JSON")
	return cmd
}

// dateOf converts "today" and "yesterday" to a date in UTC+8. It returns other values
// unchanged, because the node validates them.
func dateOf(day string, now time.Time) string {
	if offset, ok := map[string]int{"today": 0, "yesterday": -1}[day]; ok {
		return cli.InChina(now).AddDate(0, 0, offset).Format(time.DateOnly)
	}
	return day
}

func printReconciled(out io.Writer, a *adminapi.Reconciled) error {
	table := cli.NewTable(out)
	table.Rowf("%s\tDAY\tKIND\tOURS\tSEGMENTS\tUNCERTAIN\tTHEIRS\tDIFFERENCE\tDELIVERED\tFAILED\tOPEN", cli.CloudAccountHeading(out, wording.Languages()[cli.English]))
	for _, account := range a.Accounts {
		for i := range account.Kinds {
			k := &account.Kinds[i]
			table.Rowf("%s\t%s\t%s\t%d\t%d\t%d\t%d\t%+d\t%d/%d\t%d/%d\t%d/%d", account.Account, account.Day, k.Kind,
				k.Ours.Sent, k.Ours.Segments, k.Ours.Uncertain, k.Theirs.Sent, k.Difference(), k.Ours.Delivered, k.Theirs.Delivered,
				k.Ours.Failed, k.Theirs.Failed, k.Ours.Open, k.Theirs.Open)
		}
	}
	return table.Flush()
}
