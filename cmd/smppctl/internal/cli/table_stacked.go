package cli

import (
	"regexp"
	"strings"
)

var formatVerb = regexp.MustCompile(`%[^a-zA-Z%]*[a-zA-Z%]`)

// isHeaderFormat reports whether the format of a row has several cells, and its words are in upper case.
func isHeaderFormat(format string) bool {
	words := formatVerb.ReplaceAllString(format, "")
	isUpperCase := words == strings.ToUpper(words) && words != strings.ToLower(words)
	return isUpperCase && strings.Contains(format, "\t")
}

// formatStacked returns the lines of a row, with each cell beside the name of its column. It omits
// empty cells. A row whose first cell is empty continues the previous record, and gets no names.
func (t *Table) formatStacked(row []string, limit int) string {
	var b strings.Builder
	isContinuation := row[0] == ""
	if t.hasStacked && !isContinuation {
		b.WriteByte('\n')
	}
	t.hasStacked = true
	nameWidth := 0
	for _, name := range t.header {
		nameWidth = max(nameWidth, t.width(name))
	}
	starts := []int{0, nameWidth + columnGap}
	if starts[1]+minRoom > limit {
		starts[1] = foldIndent
	}
	for column, cell := range row {
		if cell == "" || cell == "-" {
			continue
		}
		name := ""
		if column < len(t.header) && !isContinuation {
			name = t.header[column]
		}
		b.WriteString(t.formatRow([]string{name, cell}, starts, limit))
	}
	return b.String()
}
