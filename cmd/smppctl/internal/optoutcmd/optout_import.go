package optoutcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/numberlist"
	"smppbridge/configs/i18n"
)

// ChunkSize limits how many phone numbers one request contains.
const ChunkSize = 1000

func newOptOutImport(f *optOutFlags) *cobra.Command {
	var opts numberlist.Options
	var dry bool
	cmd := &cobra.Command{
		Use:   "import FILE --account ACCOUNT",
		Short: "Add the phone numbers in a text, CSV or .xlsx file to the opt-out list",
		Long: `Add the phone numbers in a text, CSV or .xlsx file to the opt-out list. Use "-" for standard input.
The command finds the column with the numbers and prints a summary on standard error.
A # at the start of a line or after a number begins a comment.

If a number is damaged, or the column or sheet is ambiguous, the error reports its location and nothing
is imported.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			list, err := f.readList(cmd, args[0], opts)
			if err != nil {
				return err
			}
			describeList(cmd.ErrOrStderr(), cli.TerminalLanguage(cmd), list)
			if !dry {
				if err := f.addList(cmd, list.Numbers); err != nil {
					return err
				}
			}
			return f.printEffect(cmd)
		},
	}
	cmd.Flags().IntSliceVar(&opts.Columns, "column", nil, "columns with the phone numbers, such as 2 or 2,3; the first column is 1")
	cmd.Flags().StringVar(&opts.Sheet, "sheet", "", "the name of the workbook's sheet")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "print the summary, but change nothing")
	return cmd
}

// readList reads the phone numbers in a file. It queries the node for the account's default
// country code.
func (f *optOutFlags) readList(cmd *cobra.Command, name string, opts numberlist.Options) (*numberlist.List, error) {
	data, err := cli.ReadInputFile(cmd, name)
	if err != nil {
		return nil, err
	}
	a, err := f.settings(cmd.Context())
	if err != nil {
		return nil, err
	}
	opts.CountryCode = a.CountryCode
	list, err := numberlist.Read(data, opts)
	if err != nil {
		return nil, i18n.Errorf("%s: %w; nothing was imported", name, err)
	}
	return list, nil
}

// describeList prints a summary of an imported file. The summary shows the columns that were
// read, a few phone numbers, and the lines that the operator should check.
func describeList(out io.Writer, words *wording.Language, list *numberlist.List) {
	fmt.Fprint(out, words.Sprintf("numbers read: %d", len(list.Numbers)))
	if len(list.Columns) > 0 {
		fmt.Fprint(out, words.Sprintf(", from column %s", cli.FirstPositions(list.Columns)))
	}
	if list.Sheet != "" {
		fmt.Fprint(out, words.Sprintf(" of sheet %q", list.Sheet))
	}
	fmt.Fprintln(out)
	if len(list.HiddenSheets) > 0 {
		fmt.Fprintln(out, words.Sprintf("hidden sheets, not read: %q; import each with --sheet if it has opt-outs", list.HiddenSheets))
	}
	if len(list.MissingSheets) > 0 {
		fmt.Fprintln(out, words.Sprintf("sheets whose content is missing from the file: %q", list.MissingSheets))
	}
	var abroad []int
	for i, n := range list.Numbers {
		phone := provider.BareNumber(n.Phone)
		if i < 3 || i == len(list.Numbers)-1 {
			fmt.Fprintln(out, words.Sprintf("  line %d: %s", n.Line, provider.MaskNumber(phone)))
		}
		if !provider.IsMainlandMobile(phone) || strings.HasPrefix(n.Phone, "+1") {
			abroad = append(abroad, n.Line)
		}
	}
	if abroad = slices.Compact(abroad); len(abroad) > 0 {
		fmt.Fprintln(out, words.Sprintf("lines with a number outside mainland China: %d (%s)", len(abroad), cli.FirstPositions(abroad)))
	}
	if len(list.Skipped) > 0 {
		fmt.Fprintln(out, words.Sprintf("lines without a number: %d (%s)", len(list.Skipped), cli.FirstPositions(list.Skipped)))
	}
}

// addList adds the phone numbers to the opt-out list. It splits a long list into several
// requests.
func (f *optOutFlags) addList(cmd *cobra.Command, numbers []numberlist.Number) error {
	changed := 0
	for chunk := range slices.Chunk(numbers, ChunkSize) {
		var req adminapi.OptOutRequest
		for _, n := range chunk {
			req.Add = append(req.Add, n.Phone)
		}
		result, err := f.change(cmd.Context(), req)
		if err != nil {
			return i18n.Errorf("lines %d to %d, with %d numbers: %w; the earlier lines were imported, and it is safe to import the file again",
				chunk[0].Line, chunk[len(chunk)-1].Line, len(chunk), err)
		}
		changed += result.Changed
	}
	return printChanged(cmd, changed, len(numbers))
}
