package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/store/journal"
)

const countHelp = `Count the messages that match all flags. You can send the command to any node.
Messages are grouped by account. With --state failed or unknown, they are grouped by reason.

  ENDED      messages in a final state: DELIVERED, FAILED, UNKNOWN or cancelled
  SHARE      DELIVERED as a share of the ended messages that were not cancelled
  HANDSET_S  average seconds from acceptance to delivery, including any scheduled wait

The formats csv and jsonl also have segments, cost, cancelled, free_segments and free_cost.` + timesHelp

// countFlags holds the common flags of the commands "count" and "bill".
type countFlags struct {
	node   adminapi.Client
	format format
	by     []string
	lang   string
}

func (f *countFlags) add(cmd *cobra.Command) {
	httpFlag(cmd, &f.node)
	formatFlag(cmd, &f.format)
	cmd.Flags().StringSliceVar(&f.by, "by", nil,
		"columns to group by: account, template, sign, class, route, carrier, within (seconds to the phone), state, err, code, reason, minute, hour, day, month")
}

func newCount() *cobra.Command {
	var f countFlags
	var selection filterFlags
	cmd := &cobra.Command{
		Use:   "count",
		Short: "Show delivery statistics, or the reasons why messages failed",
		Long:  countHelp,
		Example: `  smppctl count --by template --since yesterday --before today
  smppctl count --state failed --since today`,
		Args: onlyFilterFlags,
		RunE: func(cmd *cobra.Command, _ []string) error {
			filter, err := selection.searchFilter(cmd)
			if err != nil {
				return err
			}
			by, figures := []string{"account"}, deliveryColumns()
			if filter.State == journal.StateFailed || filter.State == journal.StateUnknown {
				by = []string{"reason"}
				for i := range figures {
					figures[i].csvOnly = figures[i].name != filter.State
				}
			}
			if len(f.by) > 0 {
				by = f.by
			}
			_, err = f.print(cmd, journal.CountQuery{Filter: filter, By: by}, figures)
			return err
		},
	}
	selection.add(cmd)
	f.add(cmd)
	langFlag(cmd, &f.lang)
	return cmd
}

// print runs a query, prints one row for each group of messages, and returns the total. Only
// the table format gets a row with the total. In a CSV file, such a row would double the sum of
// each column.
func (f *countFlags) print(cmd *cobra.Command, query journal.CountQuery, figures []column[groupRow]) (journal.Sums, error) {
	words, err := wording.For(languageOf(cmd))
	if err != nil {
		return journal.Sums{}, err
	}
	if i := slices.Index(query.By, "error"); i >= 0 {
		query.By[i] = "err"
	}
	if slices.Contains(query.By, "reason") && !slices.Contains(query.By, "err") {
		query.By = append(query.By, "err") // The column "meaning" is derived from both "reason" and "err".
	}
	counts, err := adminapi.CountMessages.Call(cmd.Context(), f.node, query, nil)
	if err != nil {
		return journal.Sums{}, journalError(err)
	}
	var rows []groupRow
	for _, g := range counts.Groups {
		row := newGroupRow(g)
		if f.format != formatJSONL && row.Meaning != "" && (languageOf(cmd) != english || f.format.isTerminalTable(cmd)) {
			row.Meaning = words.Reason(g.Key["err"], g.Key["reason"])
		}
		rows = append(rows, row)
	}
	if slices.Contains([]string{"reason", "err", "code"}, query.By[0]) {
		slices.SortStableFunc(rows, func(a, b groupRow) int { return cmp.Compare(b.Accepted, a.Accepted) })
	}
	if f.format == formatTable && len(rows) > 1 {
		total := newGroupRow(journal.Group{Sums: counts.Total})
		total.Key = map[string]string{counts.By[0]: "(total)"}
		rows = append(rows, total)
	}
	// A table gets a later column only if it has something to say there.
	later := laterColumns()
	later[0].csvOnly = counts.Total.Cancelled == 0
	tableHasCost := slices.ContainsFunc(figures, func(c column[groupRow]) bool { return c.name == "cost" && !c.csvOnly })
	if counts.Total.FreeSegments > 0 && tableHasCost {
		later[1].csvOnly, later[2].csvOnly = false, false
	}
	columns := append(f.columns(cmd, counts.By, figures), later...)
	if f.format.isTerminalTable(cmd) && words.Code != english {
		translateColumns(words, columns)
	}
	out := newExport(cmd.OutOrStdout(), f.format, columns)
	if err := cmp.Or(out.write(rows), out.close()); err != nil {
		return journal.Sums{}, err
	}
	if f.format == formatTable {
		cmd.PrintErrln(translate(cmd, "smppctl.accepted", periodText(cmd, counts.Since, query.Before)))
	}
	if showsCost := tableHasCost || f.format != formatTable; showsCost && counts.Total.Cost+counts.Total.FreeCost > 0 {
		f.warnOfUnpriced(cmd, query.Filter)
	}
	if counts.Total.Accepted == 0 {
		warnOfUnknownNames(cmd)
	}
	warnOfRetention(cmd, counts.KeptFrom)
	warnOfGaps(cmd, counts.Missing)
	warnOfLag(cmd, counts.Behind)
	return counts.Total, nil
}

// translateColumns translates a table for a terminal. Files and pipes keep the names for scripts.
func translateColumns(words *wording.Language, columns []column[groupRow]) {
	for i, c := range columns {
		columns[i].name = words.Word("export."+c.name, c.name)
		columns[i].cell = func(r *groupRow) string {
			switch cell := c.cell(r); {
			case cell == "(total)":
				return words.Text("export.total")
			case c.name == "class":
				return words.ClassName(cell)
			default:
				return cell
			}
		}
	}
}

// warnOfUnpriced names the classes that make a cost too low.
func (f *countFlags) warnOfUnpriced(cmd *cobra.Command, messages journal.Filter) {
	classes, err := adminapi.UnpricedClasses(cmd.Context(), f.node, messages)
	switch {
	case err != nil:
		cmd.PrintErrln(translate(cmd, "statistics.unpriced_unknown", err))
	case len(classes) > 0:
		cmd.PrintErrln(translate(cmd, "statistics.unpriced", strings.Join(classes, ", ")))
	}
}

// A groupRow is one output row with the statistics of a group of messages.
type groupRow struct {
	journal.Group
	Handset *float64 `json:"handset_s,omitempty"` // average seconds until delivery (nil without deliveries)
	Meaning string   `json:"meaning,omitempty"`
}

func newGroupRow(g journal.Group) groupRow {
	row := groupRow{Group: g, Meaning: wording.Meaning(g.Key["err"], g.Key["reason"])}
	if g.Delivered > 0 {
		row.Handset = new(g.Seconds / float64(g.Delivered))
	}
	return row
}

// The method "columns" returns the columns of the output. On a terminal, they have the headings
// that "smppctl find" uses for the same values.
func (f *countFlags) columns(cmd *cobra.Command, by []string, figures []column[groupRow]) []column[groupRow] {
	columns := groupColumns(by, figures)
	if !f.format.isTerminalTable(cmd) {
		return columns
	}
	for i, c := range columns {
		switch {
		case c.name == "meaning":
			columns[i].name = translate(cmd, "smppctl.explanation")
		case c.name == "reason" && !slices.Contains(by, "code"):
			columns[i].name = "code"
		}
	}
	return columns
}

func groupColumns(by []string, figures []column[groupRow]) (columns []column[groupRow]) {
	for _, name := range by {
		columns = append(columns, column[groupRow]{name: name, cell: func(r *groupRow) string { return r.Key[name] }})
	}
	columns = append(columns, figures...)
	if slices.Contains(by, "err") {
		columns = append(columns, column[groupRow]{name: "meaning", cell: func(r *groupRow) string { return r.Meaning }})
	}
	return columns
}

func deliveryColumns() []column[groupRow] {
	return []column[groupRow]{
		{name: "accepted", numeric: true, cell: func(r *groupRow) string { return fmt.Sprint(r.Accepted) }},
		{name: "ended", numeric: true, cell: func(r *groupRow) string { return fmt.Sprint(r.Ended) }},
		{name: "delivered", numeric: true, cell: func(r *groupRow) string { return fmt.Sprint(r.Delivered) }},
		{name: "share", numeric: true, cell: shareCell},
		{name: "failed", numeric: true, cell: func(r *groupRow) string { return fmt.Sprint(r.Failed) }},
		{name: "unknown", numeric: true, cell: func(r *groupRow) string { return fmt.Sprint(r.Unknown) }},
		{name: "handset_s", numeric: true, cell: handsetCell},
		{name: "segments", numeric: true, csvOnly: true, cell: func(r *groupRow) string { return fmt.Sprint(r.Segments) }},
		{name: "cost", numeric: true, csvOnly: true, cell: func(r *groupRow) string { return r.Cost.String() }},
	}
}

// laterColumns returns the columns that follow all others, so that scripts find the others in
// their places.
func laterColumns() []column[groupRow] {
	return []column[groupRow]{
		{name: "cancelled", numeric: true, csvOnly: true, cell: func(r *groupRow) string { return fmt.Sprint(r.Cancelled) }},
		{name: "free_segments", numeric: true, csvOnly: true, cell: func(r *groupRow) string { return fmt.Sprint(r.FreeSegments) }},
		{name: "free_cost", numeric: true, csvOnly: true, cell: func(r *groupRow) string { return r.FreeCost.String() }},
	}
}

// shareCell formats the percentage of finished messages that were delivered. It rounds down, so
// 100.0% means that all of them were delivered.
func shareCell(r *groupRow) string {
	if r.Results() == 0 {
		return ""
	}
	perMille := 1000 * r.Delivered / r.Results()
	return fmt.Sprintf("%d.%d%%", perMille/10, perMille%10)
}

func handsetCell(r *groupRow) string {
	if r.Handset == nil {
		return ""
	}
	return strconv.FormatFloat(*r.Handset, 'f', 1, 64)
}
