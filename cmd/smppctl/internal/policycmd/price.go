package policycmd

import (
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewPrice returns the command "smppctl price".
func NewPrice() *cobra.Command {
	cmd := &cobra.Command{Use: "price", Short: "List or set the prices that bills and budgets use"}
	cmd.AddCommand(newPriceList(), newPriceSet())
	return cmd
}

func newPriceList() *cobra.Command {
	var f cli.ShowFlags
	return f.Add(&cobra.Command{
		Use:   "list",
		Short: "List the price of one segment in each class",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Show(cmd, f, adminapi.GetPrices, func(out io.Writer, prices *adminapi.Prices) error {
				return printPrices(out, cli.TerminalLanguage(cmd), prices)
			}, nil)
		},
	})
}

func printPrices(out io.Writer, words *wording.Language, prices *adminapi.Prices) error {
	table := cli.NewTableIn(out, words)
	table.Rowf("CLASS\tPRICE\tTEMPLATES")
	for _, c := range prices.Classes {
		price := "-"
		if c.Price != 0 {
			price = strconv.FormatFloat(c.Price, 'f', -1, 64)
		}
		table.Rowf("%s\t%s\t%d", words.Label("class.", c.Class), price, c.Templates)
	}
	return table.Flush()
}

func newPriceSet() *cobra.Command {
	var f EditFlags
	cmd := &cobra.Command{
		Use:   "set CLASS=PRICE...",
		Short: "Set the price of one segment in classes",
		Long: `Set the "cost" of classes in the active policy. An empty value removes a price.
Messages keep the price that applied when they were accepted.`,
		Example: "  smppctl price set otp=0.045 notice=0.045 promotion=0.055",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			req := adminapi.PriceChange{Prices: map[string]string{}, EditOptions: f.EditOptions}
			for _, pair := range args {
				class, price, ok := strings.Cut(pair, "=")
				if _, repeated := req.Prices[class]; !ok || repeated {
					return errors.New(cli.Translate(cmd, "edit.price_pair"))
				}
				req.Prices[class] = price
			}
			done, err := adminapi.SetPrices.Call(cmd.Context(), f.Node, req, nil)
			if err != nil {
				return f.Explain(cmd, err, f.DryRun)
			}
			return f.Report(cmd, done, "")
		},

		ValidArgsFunction: cobra.NoFileCompletions,
	}
	f.Add(cmd)
	return cmd
}
