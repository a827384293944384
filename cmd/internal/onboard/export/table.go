package export

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/cmd/internal/sheet/spreadsheet"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

const (
	sampleRows   = 500      // number of rows used to detect the header and the text column
	sampleBytes  = 16 << 20 // memory for these rows
	cellOverhead = 16       // memory of an empty cell
	maxTitles    = 20       // maximum number of rows above the header
)

var (
	textHeader = regexp.MustCompile(`(?i)^(?:(?:短信|发送|消息|信息|下发)?(?:内容|正文|文本)|` +
		`(?:sms|msg|message|short|send)?[ _-]?(?:content|text|body|message|msg|msgdata))$`)
	mobileCell = regexp.MustCompile(`^\W*((86)?1[3-9][\d*]{9}|\+\d{8,15})\W*$`)
	// phoneOrDate matches a phone number or a date. A row with such a cell cannot be a header.
	phoneOrDate = regexp.MustCompile(`^['="]*(?:\+?\d[\d* -]{6,}|\d\.\d+E\+\d+|\d{1,4}[-/.]\d\d?[-/.]\d{1,4}(?:[ T][\d:.+Z]+)?)"?$`)
)

// A table describes where the SMS texts are in a CSV file or a spreadsheet.
type table struct {
	header    []string // nil if the table has no header
	start     int      // index of the first row below the header
	width     int      // expected number of cells in a row
	column    int      // index of the text column
	score     int      // result of scoreColumn for the text column
	delimiter string   // CSV delimiter, or "" for an .xlsx sheet

	// spilled is true if the texts have unquoted delimiters. A text then begins in t.column, and
	// ends t.after cells before the end of its row.
	spilled bool
	after   int

	parts *partColumns // nil unless columns number the parts of long messages
}

func cleanCell(cell string) string   { return strings.TrimSpace(textfile.Fold(cell)) }
func isTextHeader(cell string) bool  { return textHeader.MatchString(cleanCell(cell)) }
func isPhoneOrDate(cell string) bool { return phoneOrDate.MatchString(cleanCell(cell)) }
func isDataRow(row []string) bool    { return slices.ContainsFunc(row, isPhoneOrDate) }

func filledCells(row []string) (n int) {
	for _, cell := range row {
		if !IsBlank(cell) {
			n++
		}
	}
	return n
}

// findTable finds the header and the text column in the first rows of a table. The argument
// "column" gives the name or number of the text column. If the argument is empty, findTable
// picks the most likely column.
func findTable(rows [][]string, column string) (table, error) {
	number, _ := strconv.Atoi(column) // 0 for a name
	isName, byName := columnName(column)
	t := table{start: findHeader(rows, isName) + 1, width: commonWidth(rows)}
	if t.start > 0 {
		t.header = rows[t.start-1]
		t.width = len(t.header)
	}
	rows = rows[t.start:]
	switch {
	case byName:
		if t.column = slices.IndexFunc(t.header, isName); t.column < 0 {
			return t, OptionError{i18n.Errorf("there is no column %q", column), i18n.Errorf("give --column a name from the header or a number")}
		}
	case column != "":
		if t.column = number - 1; number < 1 || number > t.width {
			return t, i18n.Errorf("there is no column %d; the columns are 1 to %d", number, t.width)
		}
	default:
		for i := range t.width {
			if score := t.scoreColumn(rows, i); score > t.score {
				t.column, t.score = i, score
			}
		}
		if t.score == 0 && t.width > 1 {
			return t, OptionError{i18n.Errorf("found no column with texts"), i18n.Errorf("choose one with --column")}
		}
	}
	t.score = t.scoreColumn(rows, t.column)
	return t, nil
}

// columnName returns the test for the header of the text column, and whether the user has named it.
func columnName(column string) (isName func(cell string) bool, byName bool) {
	if _, err := strconv.Atoi(column); column == "" || err == nil {
		return isTextHeader, false
	}
	return func(cell string) bool { return strings.EqualFold(cleanCell(cell), cleanCell(column)) }, true
}

// isValue reports whether a cell is too long for a label, or has a sentence or a number.
func isValue(cell string) bool {
	return len(cell) > 30 || strings.ContainsAny(cell, "，。！") || hasDigit(cell[:max(0, len(cell)-1)])
}

func hasDigit(cell string) bool { return strings.ContainsFunc(cell, unicode.IsDigit) }

// findHeader returns the index of the header row, or -1. It first looks for a row that contains
// the name of the text column. If there is none, it looks for a row of short labels above the
// data.
func findHeader(rows [][]string, isName func(string) bool) int {
	minCells := min(2, commonWidth(rows))
	rows = rows[:min(len(rows), maxTitles+1)]
	named := slices.IndexFunc(rows, func(row []string) bool {
		return slices.ContainsFunc(row, isName) && !isDataRow(row) && len(row) >= minCells
	})
	if named >= 0 {
		return named
	}
	for i, row := range rows {
		if filledCells(row) < max(2, (commonWidth(rows)+1)/2) {
			continue
		}
		if !slices.ContainsFunc(row, isValue) && slices.ContainsFunc(slices.Concat(rows[i+1:]...), hasDigit) {
			return i
		}
		break
	}
	return -1
}

// commonWidth returns the usual number of cells in a row: 90% of the rows have at least this
// many cells. It ignores rows with a single cell, such as titles.
func commonWidth(rows [][]string) int {
	var widths []int
	for _, row := range rows {
		if len(row) > 1 {
			widths = append(widths, len(row))
		}
	}
	if len(widths) == 0 {
		return 1
	}
	slices.Sort(widths)
	return widths[len(widths)/10]
}

// scoreColumn rates how likely a column is to contain message texts. The score grows with the
// number of letters in the column's distinct values. ASCII values without spaces are ignored,
// because they are usually identifiers.
func (t table) scoreColumn(rows [][]string, column int) (score int) {
	named := column < len(t.header) && isTextHeader(t.header[column])
	seen := map[string]bool{}
	for _, row := range rows {
		if column >= len(row) {
			continue
		}
		cell := strings.TrimSpace(row[column])
		if seen[cell] && !named || IsASCII(cell) && !strings.Contains(cell, " ") {
			continue
		}
		seen[cell] = true
		for _, c := range cell {
			if unicode.IsLetter(c) {
				score += utf8.RuneLen(c)
			}
		}
	}
	if named {
		return 10*score + 1
	}
	return score
}

// readTable emits the text of every row. It starts with the rows in sample, which were already
// read to detect the layout. The function "next" supplies the remaining rows, and returns nil
// at the end.
func (r *Reader) readTable(t table, sample [][]string, next func() []string) {
	if isFirst := r.Summary.Column == 0; isFirst {
		r.Summary.Column, r.Summary.Header = t.column+1, t.names()
		r.Summary.ColumnName = cellAt(t.header, t.column)
	}
	if r.opts.Whole {
		t.parts = t.findPartColumns(sample[t.start:])
	}
	for range t.start - 1 {
		r.Skip(SkipTitle)
	}
	for _, row := range sample[t.start:] {
		r.readRow(t, row)
	}
	for row := next(); row != nil; row = next() {
		r.readRow(t, row)
	}
}

// names returns the cleaned cells of the header.
func (t table) names() (names []string) {
	for _, name := range t.header {
		names = append(names, cleanCell(name))
	}
	return names
}

func (r *Reader) readRow(t table, row []string) {
	if end := len(row) - t.after; t.spilled && end > t.column {
		row[t.column] = strings.TrimRight(strings.Join(row[t.column:end], t.delimiter), t.delimiter)
	} else if t.delimiter != "" && filledCells(row[min(len(row), t.width):]) > 0 {
		if t.column != t.width-1 {
			r.Skip(SkipWide)
			return
		}
		// The text contained the delimiter and had no quotes, so it was split into several
		// cells. Join the cells again.
		row[t.column] = strings.Join(row[t.column:], t.delimiter)
	}
	switch {
	case t.isTotal(row):
		r.Skip(SkipTotal)
	case t.column >= len(row) || row[t.column] == "NULL" || row[t.column] == `\N`:
		r.Skip(SkipEmpty)
	case slices.Equal(row, t.header):
		r.Skip(SkipTitle)
	case !utf8.ValidString(row[t.column]):
		r.Skip(SkipEncoding)
	default:
		r.readText(t, row)
	}
}

func (r *Reader) readText(t table, row []string) {
	cell := row[t.column]
	text := strings.Trim(cell, " \x00") // Database exports pad fixed-width columns with spaces or NULs.
	_, marked := parsePart(text)
	p, numbered := t.parts.part(row, spreadsheet.Unescape(text))
	if !marked && !numbered {
		r.emitRow(spreadsheet.Unescape(text), "")
		return
	}
	phone, before, after := phoneOf(row), "", ""
	// A space divides a word from the neighbouring part.
	if strings.HasPrefix(cell, " "+text) {
		before = " "
	}
	if strings.HasSuffix(cell, text+" ") {
		after = " "
	}
	if marked {
		r.emitRow(spreadsheet.Unescape(text+after), phone)
		return
	}
	p.text = before + p.text + after
	r.row++
	r.addPart(p, p.text, phone)
}

// phoneOf returns a copy of the row's first mobile number, or "".
func phoneOf(row []string) string {
	return strings.Clone(cellAt(row, slices.IndexFunc(row, mobileCell.MatchString)))
}

// isTotal reports whether a row has totals. A name or a text can begin like a total's label, so
// the label or the text must be a mere count.
func (t table) isTotal(row []string) bool {
	first := slices.IndexFunc(row, func(cell string) bool { return !IsBlank(cell) })
	if first < 0 {
		return false
	}
	label := cleanCell(row[first])
	if !spreadsheet.IsTotal(label) || slices.ContainsFunc(row, mobileCell.MatchString) {
		return false
	}
	return spreadsheet.IsCount(label) || t.column >= len(row) || spreadsheet.IsCount(cleanCell(row[t.column]))
}

func readSample(next func() []string) (rows [][]string) {
	size := 0
	for row := next(); row != nil; row = next() {
		for _, cell := range row {
			size += cellOverhead + len(cell)
		}
		if rows = append(rows, row); len(rows) == sampleRows || size > sampleBytes {
			break
		}
	}
	return rows
}
