package main

import (
	"bufio"
	"cmp"
	"io"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"smppbridge/cmd/internal/wording"
)

// columnGap is the minimum number of spaces between two cells.
const columnGap = 2

// A textTable prints rows with aligned columns. It measures each cell by its width in a
// terminal. A Chinese character is twice as wide as a Latin letter.
type textTable struct {
	out    io.Writer
	rows   [][]string
	words  *wording.Language // translates the formats; nil means English
	widths []int             // the least widths of the columns, for a table that is written in several parts
}

func newTable(out io.Writer) *textTable { return &textTable{out: out} }

// rowf adds a row. Tabs in the format string separate the cells. Tabs and line breaks in string
// arguments are escaped.
//
// A row with only one cell is a heading. Column widths are calculated separately for the rows
// below each heading.
func (t *textTable) rowf(format string, args ...any) {
	escaped := make([]any, len(args))
	for i, arg := range args {
		escaped[i] = arg
		if v := reflect.ValueOf(arg); v.Kind() == reflect.String {
			escaped[i] = escapeControls(v.String())
		}
	}
	row := strings.Split(cmp.Or(t.words, wording.Languages()[english]).Sprintf(format, escaped...), "\t")
	t.rows = append(t.rows, row)
}

// Flush writes the rows.
func (t *textTable) Flush() error {
	w := bufio.NewWriter(t.out) // write errors are reported by w.Flush
	var widths []int
	for i, row := range t.rows {
		if i == 0 || len(t.rows[i-1]) == 1 {
			widths = columnWidths(t.rows[i:], t.widths)
		}
		last := len(row) - 1
		for column, cell := range row[:last] {
			w.WriteString(cell + strings.Repeat(" ", widths[column]-displayWidth(cell)+columnGap))
		}
		w.WriteString(row[last] + "\n")
	}
	t.rows = nil
	return w.Flush()
}

// columnWidths returns the width of each column for the rows before the next heading. It
// ignores the last cell of each row, because that cell needs no padding.
func columnWidths(rows [][]string, least []int) []int {
	widths := slices.Clone(least)
	for _, row := range rows {
		if len(row) == 1 {
			break
		}
		for column, cell := range row[:len(row)-1] {
			if column == len(widths) {
				widths = append(widths, 0)
			}
			widths[column] = max(widths[column], displayWidth(cell))
		}
	}
	return widths
}

// displayWidth returns the width of s in terminal columns.
func displayWidth(s string) (columns int) {
	for _, r := range s {
		switch kind := width.LookupRune(r).Kind(); {
		case r > unicode.MaxLatin1 && unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf): // Combining accents and joiners have no width.
		case kind == width.EastAsianWide, kind == width.EastAsianFullwidth:
			columns += 2
		default:
			columns++
		}
	}
	return columns
}
