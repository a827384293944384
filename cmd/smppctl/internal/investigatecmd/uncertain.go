package investigatecmd

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// uncertainPage is the maximum number of messages per request.
const uncertainPage = 1000

// NewUncertain returns the command "smppctl uncertain".
func NewUncertain() *cobra.Command {
	var limit int
	var f cli.ShowFlags
	cmd := &cobra.Command{
		Use:   "uncertain",
		Short: "List the messages whose API call has an unknown outcome",
		Long: `List the messages whose API call has an unknown outcome, because the response was lost or unclear.
The node queries the API about each message before it decides whether to send the message again.

  NEXT_QUERY    time of the next query
  IF_NOT_FOUND  action if the queries do not find the message, which depends on its class, route and validity:
                resend: the message is sent again
                report: the ESME gets a receipt with the state UNKNOWN or EXPIRED
  BATCH_SIZE    number of messages in the same API call

In a pipe, these columns are named ASKED, THEN and CALL.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.JSON {
				return cli.Show(cmd, f, adminapi.ListUncertain, nil, url.Values{"limit": {fmt.Sprint(limit)}})
			}
			a, err := fetchUncertain(cmd, f.Node, limit)
			if err != nil {
				return err
			}
			return printUncertain(cmd.OutOrStdout(), cli.TerminalLanguage(cmd), &a)
		},
	}
	cmd.Flags().IntVar(&limit, "limit", 100, "maximum number of messages; at most 1000 with --json")
	return f.Add(cmd)
}

// fetchUncertain fetches the messages whose API call has an unknown outcome. It reads page by
// page, up to the given limit.
func fetchUncertain(cmd *cobra.Command, node adminapi.Client, limit int) (all adminapi.Uncertain, err error) {
	for after := uint64(0); len(all.Messages) < limit; {
		most := min(limit-len(all.Messages), uncertainPage)
		a, err := adminapi.ListUncertain.Call(cmd.Context(), node, adminapi.Empty{}, url.Values{"after": {fmt.Sprint(after)}, "limit": {fmt.Sprint(most)}})
		if err != nil {
			return all, err
		}
		all.Total = a.Total
		all.Messages = append(all.Messages, a.Messages...)
		if len(a.Messages) < most {
			break
		}
		after = a.Messages[len(a.Messages)-1].Number
	}
	return all, nil
}

func printUncertain(out io.Writer, words *wording.Language, a *adminapi.Uncertain) error {
	if len(a.Messages) == 0 {
		_, err := fmt.Fprintln(out, words.Text("uncertain.none"))
		return err
	}
	table := cli.NewTableIn(out, words)
	zone, suffix := cli.TableZone(out)
	queryColumns := cli.StableCell(out, words, words.Sprintf("NEXT_QUERY\tIF_NOT_FOUND\tBATCH_SIZE"), "ASKED\tTHEN\tCALL")
	table.Header(strings.Split(words.Sprintf("MESSAGE_ID\tACCOUNT\tPHONE\tCLASS\tROUTE\tSINCE%s", suffix)+"\t"+queryColumns, "\t"))
	for i := range a.Messages {
		m := &a.Messages[i]
		table.Rowf("%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%d", m.MessageID, m.SystemID, m.Phone, cmp.Or(words.ClassName(m.Class), "-"), cmp.Or(m.Route, "-"),
			m.Since.In(zone).Format(time.DateTime), m.AskAt.In(zone).Format(time.TimeOnly), words.Label("uncertain.then.", m.Then), m.Messages)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	if more := a.Total - len(a.Messages); more > 0 {
		_, err := fmt.Fprintln(out, words.Text("uncertain.more", fmt.Sprint(more)))
		return err
	}
	return nil
}
