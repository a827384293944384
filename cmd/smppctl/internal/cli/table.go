package cli

import (
	"bufio"
	"cmp"
	"io"
	"reflect"
	"slices"
	"strings"

	"smppbridge/cmd/internal/terminal"
	"smppbridge/cmd/internal/wording"
)

// columnGap is the minimum number of spaces between two cells.
const columnGap = 2

// A Table prints rows with aligned columns. It measures each cell by its width in a
// terminal. A Chinese character is twice as wide as a Latin letter.
type Table struct {
	Out    io.Writer
	Rows   [][]string
	Words  *wording.Language // translates the formats; nil means English
	screen io.Writer         // the writer behind Out, whose encoding decides the widths
	widths []int             // the least widths of the columns, for a table that is written in several parts
}

// NewTable returns a table whose rows stay English.
func NewTable(out io.Writer) *Table { return &Table{Out: out, screen: unescaped(out)} }

// Rowf adds a row. Tabs in the format string separate the cells. Tabs and line breaks in string
// arguments are escaped.
//
// A row with only one cell is a heading. Column widths are calculated separately for the rows
// below each heading.
func (t *Table) Rowf(format string, args ...any) {
	escaped := make([]any, len(args))
	for i, arg := range args {
		escaped[i] = arg
		if v := reflect.ValueOf(arg); v.Kind() == reflect.String {
			escaped[i] = EscapeControls(terminal.DecodePaths(t.screen, v.String()))
		}
	}
	row := strings.Split(cmp.Or(t.Words, wording.Languages()[English]).Sprintf(format, escaped...), "\t")
	t.Rows = append(t.Rows, row)
}

// Flush writes the rows.
func (t *Table) Flush() error {
	w := bufio.NewWriter(t.Out) // write errors are reported by w.Flush
	var widths []int
	for i, row := range t.Rows {
		if i == 0 || len(t.Rows[i-1]) == 1 {
			widths = t.columnWidths(t.Rows[i:])
		}
		last := len(row) - 1
		for column, cell := range row[:last] {
			w.WriteString(cell + strings.Repeat(" ", widths[column]-t.width(cell)+columnGap))
		}
		w.WriteString(row[last] + "\n")
	}
	t.Rows = nil
	return w.Flush()
}

// columnWidths returns the width of each column for the rows before the next heading. It
// ignores the last cell of each row, because that cell needs no padding.
func (t *Table) columnWidths(rows [][]string) []int {
	widths := slices.Clone(t.widths)
	for _, row := range rows {
		if len(row) == 1 {
			break
		}
		for column, cell := range row[:len(row)-1] {
			if column == len(widths) {
				widths = append(widths, 0)
			}
			widths[column] = max(widths[column], t.width(cell))
		}
	}
	return widths
}

// width returns the number of columns that s takes on the table's screen.
func (t *Table) width(s string) int { return terminal.Width(t.screen, s) }

// NewTableIn returns a table that translates the formats of its rows.
func NewTableIn(out io.Writer, words *wording.Language) *Table {
	table := NewTable(out)
	table.Words = words
	return table
}
