package export

import (
	"cmp"
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"strings"

	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

// noDelimiter is used as the delimiter if a file has only one column. This control character
// does not occur in SMS texts, so no line is split.
const noDelimiter = '\x1f'

// maxRowBytes bounds the memory for a row of several lines.
const maxRowBytes = 2 * HeadSize

// wideComma is the comma of Chinese texts. People also type it between cells.
const wideComma = '，'

func (r *Reader) newCSV(in io.Reader, delimiter rune) *csv.Reader {
	c := csv.NewReader(in)
	c.Comma, c.FieldsPerRecord, c.LazyQuotes = delimiter, -1, true
	// A space after a delimiter may be padding, or part of an unquoted SMS text. A row such as
	// `1, "text"` proves that the file uses padding. Spaces are trimmed only in such files.
	c.TrimLeadingSpace = delimiter != '\t' && strings.Contains(r.Head, string(delimiter)+` "`)
	return c
}

// findDelimiter returns the most likely delimiter and reports whether the file is certainly a
// table. Commas alone prove nothing, because SMS texts contain commas too. The proof is a
// header row, or a column of phone numbers, dates or row numbers.
func (r *Reader) findDelimiter() (delimiter rune, certain bool) {
	lines := r.headLines()
	lines = lines[:min(len(lines), sampleRows)]
	for i := range lines {
		lines[i], _ = r.Decode(lines[i])
	}
	declared := r.declaredDelimiter()
	certain = declared != 0
	delimiter = textfile.FindDelimiter(declared, func(d rune) int {
		rows := r.splitLines(lines, d)
		if d == wideComma {
			if certain || !r.hasWideHeader(rows) {
				return 0
			}
			certain = true
			return proven
		}
		hasLoneHeader := len(rows) > 1 && len(rows[0]) == 1 && isTextHeader(rows[0][0]) && !IsASCII(rows[0][0])
		score := tableScore(rows)
		certain = certain || hasLoneHeader || score == proven
		return score
	})
	return cmp.Or(delimiter, noDelimiter), certain
}

// declaredDelimiter returns the delimiter of a first line such as "sep=;", or 0.
func (r *Reader) declaredDelimiter() rune {
	delimiter, _ := textfile.CutSeparatorLine(strings.Join(r.headLines(), "\n"))
	return delimiter
}

// These scores say how well rows show that their delimiter is right.
const (
	plausible = 1 // Most rows have the same width.
	proven    = 2
)

func tableScore(rows [][]string) int {
	width, regular, data := commonWidth(rows), 0, 0
	for i, row := range rows {
		if len(row) < 2 {
			continue
		}
		if i <= maxTitles && slices.ContainsFunc(row, isTextHeader) {
			return proven
		}
		if len(row) == width {
			regular++
		}
		if isDataRow(row) || i > 0 && isSuccessor(row[0], rows[i-1][0]) {
			data++
		}
	}
	switch {
	case data*2 > len(rows):
		return proven
	case regular*10 > len(rows)*8 && !isTextHeader(rows[0][0]):
		return plausible
	}
	return 0
}

// DeclaresTable reports whether the input has tabs, or a header that names the text column.
func (r *Reader) DeclaresTable() bool {
	delimiter, _ := r.findDelimiter()
	lines := r.headLines()
	head, _ := r.Decode(strings.Join(lines[:min(len(lines), maxTitles+1)], "\n"))
	cells := slices.Concat(r.splitLines([]string{head}, delimiter)...)
	return delimiter == '\t' || slices.ContainsFunc(cells, isTextHeader)
}

// splitLines returns the rows that are not empty.
func (r *Reader) splitLines(lines []string, delimiter rune) [][]string {
	rows, _ := r.newCSV(strings.NewReader(strings.Join(lines, "\n")), delimiter).ReadAll() // With LazyQuotes, parsing cannot fail.
	return slices.DeleteFunc(rows, func(row []string) bool { return filledCells(row) == 0 })
}

// hasWideHeader reports whether a header proves that wideComma separates the cells. It has only
// labels, and names the text column. It is the first row with several cells, or data follows it.
func (r *Reader) hasWideHeader(rows [][]string) bool {
	isName, _ := columnName(r.opts.Column)
	first := slices.IndexFunc(rows, func(row []string) bool { return filledCells(row) > 1 })
	for i, row := range rows[:min(len(rows), maxTitles+1)] {
		isHeader := filledCells(row) > 1 && slices.ContainsFunc(row, isName) && !slices.ContainsFunc(row, isValue)
		dataFollows := i+1 < len(rows) && isDataRow(rows[i+1])
		if isHeader && (i == first || dataFollows) {
			return true
		}
	}
	return false
}

func isSuccessor(cell, previous string) bool {
	n, err := strconv.Atoi(previous)
	return err == nil && cell == strconv.Itoa(n+1)
}

func (r *Reader) readCSV() error {
	r.Summary.Format = "csv"
	delimiter, _ := r.findDelimiter()
	if r.declaredDelimiter() != 0 {
		r.nextLine()
	}
	next := r.csvRows(delimiter)
	sample := readSample(next)
	t, err := findTable(sample, r.opts.Column)
	if err != nil {
		return err
	}
	t.delimiter = string(delimiter)
	if delimiter == wideComma { // Nearly every text has it too, and nobody types quotes.
		t.spilled, t.after = true, t.width-1-t.column
	} else if t.header == nil && delimiter != '\t' {
		first, after, spilled := t.findSpill(sample)
		if spilled && r.opts.Column == "" {
			t.column, t.after, t.spilled = first, after, true
			r.Summary.SpilledAt = t.delimiter
		}
		if spilled && !t.spilled || !strings.Contains(r.Head, `"`) && t.wordsBeside(sample) {
			r.Summary.WordsBeside = true
		}
	}
	r.readTable(t, sample, next)
	return nil
}

// csvRows returns a function that reads the next non-empty row. That function stores errors in
// r.err. An unclosed quote is an error, because all following rows would become part of one
// cell.
func (r *Reader) csvRows(delimiter rune) func() []string {
	var lines, quotes, size int // of the current row
	var atEnd bool              // Only a row with an open quote reads beyond the last line.
	endless := func() bool { return lines > MaxTextLines || size > maxRowBytes }
	c := r.newCSV(&chunkReader{next: func() (string, error) {
		line, ok := r.nextLine()
		atEnd = !ok
		if !ok || endless() {
			return "", io.EOF
		}
		if lines > 0 || line != "" {
			lines++
		}
		size += len(line)
		quotes += strings.Count(line, `"`)
		line, _ = r.Decode(line) // readRow skips undecodable texts later.
		return line + "\n", nil
	}}, delimiter)
	return func() []string {
		for r.err == nil {
			lines, quotes, size = 0, 0, 0
			row, err := c.Read()
			switch {
			case err == io.EOF:
				return nil
			case err != nil:
				r.err = err
			case endless() || lines > 1 && quotes%2 == 1:
				line, _ := c.FieldPos(0)
				r.Stop(OptionError{i18n.Errorf("line %d: a quoted cell does not end", line), i18n.Errorf("close its quote, or use --from text")})
			case r.opts.RefuseCut && atEnd && quotes%2 == 1:
				line, _ := c.FieldPos(0)
				r.Stop(i18n.Errorf("line %d ends inside a quoted cell; the file seems cut off, so export it again", line))
			case filledCells(row) > 0:
				return row
			}
		}
		return nil
	}
}
