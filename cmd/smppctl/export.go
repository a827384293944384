package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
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
}

// newExport returns an export that prints to out. The header is not printed until the caller
// writes rows. So the output stays empty if the caller cannot fetch any rows.
func newExport[T any](out io.Writer, f format, columns []column[T]) *export[T] {
	e := &export[T]{out: bufio.NewWriter(out), format: f}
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
			cells[i] = or(cells[i], "-")
		} else if !c.numeric {
			cells[i] = spreadsheet.Text(cells[i])
		}
	}
	return cells
}

func (e *export[T]) close() error {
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
