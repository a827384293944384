package cli

import (
	"bufio"
	"cmp"
	"io"
	"math"
	"reflect"
	"slices"
	"strings"

	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/terminal"
)

const (
	columnGap  = 2  // the minimum number of spaces between two cells
	minRoom    = 20 // the narrowest column that text is wrapped into; a date with its time fits
	foldIndent = 4  // of the columns that continue a row on another line
)

// A Table prints rows with aligned columns. It measures each cell by its width in a
// terminal. A Chinese character is twice as wide as a Latin letter.
type Table struct {
	Out    io.Writer
	Rows   [][]string
	Words  *wording.Language // translates the formats; nil means English
	screen io.Writer         // the writer behind Out, whose encoding decides the widths
	widths []int             // the least widths of the columns, for a table that is written in several parts

	headers    []int    // the indexes of the rows that name the columns
	header     []string // the last written header since the last heading; it also serves later parts
	hasStacked bool     // whether a stacked record was written since the last heading
}

// NewTable returns a table whose rows stay English.
func NewTable(out io.Writer) *Table { return &Table{Out: out, screen: unescaped(out)} }

// Rowf adds a row. Tabs in the format string separate the cells. Tabs and line breaks in string
// arguments are escaped.
//
// A row with only one cell is a heading. Column widths are calculated separately for the rows
// below each heading. A format in upper case, such as "NAME\tROLE", is a header: see [Table.Header].
func (t *Table) Rowf(format string, args ...any) {
	escaped := make([]any, len(args))
	for i, arg := range args {
		escaped[i] = arg
		if v := reflect.ValueOf(arg); v.Kind() == reflect.String {
			escaped[i] = EscapeControls(terminal.DecodePaths(t.screen, v.String()))
		}
	}
	row := strings.Split(cmp.Or(t.Words, wording.Languages()[English]).Sprintf(format, escaped...), "\t")
	if isHeaderFormat(format) {
		t.Header(row)
	} else {
		t.Rows = append(t.Rows, row)
	}
}

// Header adds a row that names the columns of the rows below it.
func (t *Table) Header(names []string) {
	t.headers = append(t.headers, len(t.Rows))
	t.Rows = append(t.Rows, names)
}

// Flush writes the rows. On a terminal, the last cell wraps at the right edge. If the columns do not
// fit, the rows below a header are stacked, with a line for each cell. Without a header, the columns
// that have no room continue on the next line.
func (t *Table) Flush() error {
	w := bufio.NewWriter(t.Out) // write errors are reported by w.Flush
	limit := t.limit()
	var starts []int
	var fits bool
	for i, row := range t.Rows {
		if i == 0 || len(t.Rows[i-1]) == 1 {
			starts, fits = t.columnStarts(t.Rows[i:], limit)
		}
		isHeader := slices.Contains(t.headers, i)
		if isHeader {
			t.header = row
		} else if len(row) == 1 {
			t.header = nil
			t.hasStacked = false
		}
		stacks := t.header != nil && (!fits || t.hasStacked)
		switch {
		case !stacks:
			w.WriteString(t.formatRow(row, starts, limit))
		case !isHeader:
			w.WriteString(t.formatStacked(row, limit))
		case t.endsAt(i): // The header of an empty table shows that the command has worked.
			w.WriteString(t.formatRow(row, starts, limit))
		}
	}
	t.Rows, t.headers = nil, nil
	return w.Flush()
}

// endsAt reports whether row i is the last one, or the last one before a heading.
func (t *Table) endsAt(i int) bool { return i+1 == len(t.Rows) || len(t.Rows[i+1]) == 1 }

// limit returns the maximum width of a line.
func (t *Table) limit() int { return cmp.Or(terminalWidth(t.screen), math.MaxInt) }

// columnStarts returns the position of each column for the rows before the next heading, and
// whether all columns fit on one line.
func (t *Table) columnStarts(rows [][]string, limit int) (starts []int, fits bool) {
	widths := t.columnWidths(rows)
	needs := make([]int, len(widths)+1)
	for _, row := range rows {
		if len(row) == 1 {
			break
		}
		for column, cell := range row {
			needs[column] = max(needs[column], min(t.width(cell), minRoom))
		}
	}
	starts, fits = []int{0}, true
	for column, width := range widths {
		next := starts[column] + width + columnGap
		if next+needs[column+1] > limit {
			next = foldIndent
			fits = false
		}
		starts = append(starts, next)
	}
	return starts, fits
}

// formatRow returns the lines of one row.
func (t *Table) formatRow(row []string, starts []int, limit int) string {
	var b strings.Builder
	used := 0 // the width of the last line
	for column, cell := range row {
		isFolded := column > 0 && starts[column] <= starts[column-1]
		if isFolded && strings.Trim(strings.Join(row[column:], ""), "-") == "" { // Empty cells need no line.
			break
		}
		lines := []string{cell}
		if room := limit - starts[column]; t.width(cell) > room {
			lines = t.wrap(cell, room)
		}
		for i, line := range lines {
			start := starts[column]
			if start+t.width(line) > limit { // It cannot be broken, so it moves left.
				start = min(start, foldIndent)
			}
			overlaps := used > 0 && used+columnGap > start
			if i > 0 || overlaps {
				b.WriteByte('\n')
				used = 0
			}
			b.WriteString(strings.Repeat(" ", start-used) + line)
			used = start + t.width(line)
		}
	}
	return b.String() + "\n"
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
