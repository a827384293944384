package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/spreadsheet"
	"smppbridge/configs"
)

// A format is the value of --format.
type format string

const (
	formatTable format = "table"
	formatCSV   format = "csv"
	formatJSONL format = "jsonl"
)

func formatFlag(cmd *cobra.Command, f *format) {
	*f = formatTable
	cmd.Flags().Var(f, "format", "table, csv (for spreadsheets) or jsonl (for programs)")
	cmd.Flags().BoolFunc("json", "short for --format jsonl", func(value string) error {
		on, err := strconv.ParseBool(value)
		if on {
			*f = formatJSONL
		}
		return err
	})
	cmd.MarkFlagsMutuallyExclusive("format", "json")
}

func (f *format) String() string { return string(*f) }
func (f *format) Type() string   { return "format" }

func (f *format) Set(s string) error {
	switch *f = format(strings.ToLower(s)); *f {
	case formatTable, formatCSV, formatJSONL:
		return nil
	}
	return errors.New("want table, csv or jsonl")
}

// isTerminalTable reports whether the output is a table on a terminal. Scripts depend on the
// columns of all other output.
func (f *format) isTerminalTable(cmd *cobra.Command) bool {
	return *f == formatTable && isTerminal(cmd.OutOrStdout())
}

// A column is one column of a table or a CSV file with rows of type T.
type column[T any] struct {
	name string
	cell func(*T) string
	// CSV cells are normally escaped, so that a spreadsheet does not run them as formulas. A
	// numeric column is not escaped. Set this only for numbers and times, never for user input.
	numeric bool
	csvOnly bool // hides the column in the table format
}

// An export prints rows in one format. The jsonl format ignores the columns and prints all
// fields of T.
type export[T any] struct {
	out     *bufio.Writer // write errors are reported by Flush
	format  format
	columns []column[T]
	table   *textTable

	// On a terminal of this width, the table omits optional columns instead of wrapping.
	width    int
	optional []string // names of columns, the least useful first
	shown    []int    // the indexes of the columns that the table has kept
}

// newExport returns an export that prints to out. The header is not printed until the caller
// writes rows. So the output stays empty if the caller cannot fetch any rows.
func newExport[T any](out io.Writer, f format, columns []column[T]) *export[T] {
	e := &export[T]{out: bufio.NewWriter(out), format: f, width: terminalWidth(out)}
	e.table = newTable(e.out)
	var names []string
	for _, c := range columns {
		if f == formatCSV || !c.csvOnly {
			e.columns, names = append(e.columns, c), append(names, c.name)
		}
	}
	switch f {
	case formatCSV:
		e.out.WriteString(spreadsheet.BOM + spreadsheet.Line(names))
	case formatTable:
		e.table.rows = [][]string{strings.Split(strings.ToUpper(strings.Join(names, "\t")), "\t")}
	}
	return e
}

// write prints one page of rows. Aligning a table needs all rows, so table output is buffered
// until e.close is called.
func (e *export[T]) write(rows []T) error {
	lines := json.NewEncoder(e.out)
	lines.SetEscapeHTML(false)
	for i := range rows {
		switch e.format {
		case formatJSONL:
			if err := lines.Encode(&rows[i]); err != nil {
				return fmt.Errorf("write the export: %w", err)
			}
		case formatCSV:
			e.out.WriteString(spreadsheet.Line(e.cells(&rows[i])))
		default:
			e.table.rows = append(e.table.rows, e.cells(&rows[i]))
		}
	}
	return e.out.Flush()
}

func (e *export[T]) cells(row *T) []string {
	cells := make([]string, len(e.columns))
	for i, c := range e.columns {
		cells[i] = escapeControls(c.cell(row))
		if e.format == formatTable {
			cells[i] = cmp.Or(cells[i], "-")
		} else if !c.numeric {
			cells[i] = spreadsheet.Text(cells[i])
		}
	}
	return cells
}

// dropping names the columns that a narrow terminal can do without, the least useful first.
func (e *export[T]) dropping(names ...string) *export[T] {
	e.optional = names
	return e
}

// chooseColumns returns the indexes of the columns that fit the terminal. A dropped column comes
// back if dropping a wider one has made room for it.
func (e *export[T]) chooseColumns() (shown []int) {
	widths, total := make([]int, len(e.columns)), -columnGap
	for i := range widths {
		for _, row := range e.table.rows {
			widths[i] = max(widths[i], displayWidth(row[i])+columnGap)
		}
		shown, total = append(shown, i), total+widths[i]
	}
	var dropped []int
	for _, name := range e.optional {
		if i := slices.IndexFunc(e.columns, func(c column[T]) bool { return c.name == name }); i >= 0 && e.width > 0 && total > e.width {
			dropped, total = append(dropped, i), total-widths[i]
		}
	}
	for _, i := range slices.Backward(dropped) {
		if total+widths[i] <= e.width {
			total += widths[i]
		} else {
			shown = slices.DeleteFunc(shown, func(j int) bool { return j == i })
		}
	}
	return shown
}

// fit removes the columns that do not fit from the buffered rows. If the last one is still too
// long, it continues on the next lines.
func (e *export[T]) fit() {
	if e.shown == nil {
		e.shown = e.chooseColumns()
	}
	var rows [][]string
	for _, all := range e.table.rows {
		var row []string
		for _, i := range e.shown {
			row = append(row, all[i])
		}
		rows = append(rows, row)
	}
	e.table.rows, e.table.widths = rows, columnWidths(rows, e.table.widths)
	room, last := e.width, len(e.shown)-1
	for _, w := range e.table.widths {
		room -= w + columnGap
	}
	const minRoom = 8
	if room < minRoom {
		return
	}
	e.table.rows = nil
	for _, row := range rows {
		for rest := row[last]; rest != ""; row = make([]string, len(row)) {
			row[last], rest = cutToWidth(rest, room)
			e.table.rows = append(e.table.rows, row)
		}
	}
}

// cutToWidth splits s where a line of the given width ends, at a space if there is one.
func cutToWidth(s string, width int) (line, rest string) {
	used := 0
	for i, r := range s {
		if used += displayWidth(string(r)); used > width {
			if space := strings.LastIndexByte(s[:i+1], ' '); space > i/2 {
				return s[:space], s[space+1:]
			}
			return s[:i], s[i:]
		}
	}
	return s, ""
}

// close prints the buffered rows. More rows may follow, and line up with these.
func (e *export[T]) close() error {
	if e.optional != nil && len(e.table.rows) > 0 {
		e.fit()
	}
	if err := e.table.Flush(); err != nil {
		return err
	}
	return e.out.Flush()
}

// inChina returns t in UTC+8. The message journal and Alibaba Cloud's bills use that time zone.
func inChina(t time.Time) time.Time { return t.In(configs.ChinaTime) }

// timeCell formats t in UTC+8. It returns "" for the zero time.
func timeCell(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return inChina(t).Format(time.DateTime)
}
