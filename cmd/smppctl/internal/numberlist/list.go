package numberlist

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"smppbridge/cmd/internal/sheet/spreadsheet"
	"smppbridge/cmd/internal/sheet/xlsx"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

// Options say how to read a file with phone numbers.
type Options struct {
	CountryCode string // country code for local numbers (default 86)
	// Columns lists the columns with phone numbers. The first column is 1. If the list is
	// empty, Read detects the columns.
	Columns []int
	// Sheet names the .xlsx sheet to read. It is required if several sheets hold phone numbers.
	Sheet string
}

// A List holds the phone numbers from a file, in their original order.
type List struct {
	Numbers []Number
	Sheet   string // name of the .xlsx sheet that was read, or ""
	Columns []int  // columns that were read, counted from 1
	Skipped []int  // non-empty lines without a phone number, such as headers

	HiddenSheets  []string // hidden sheets that were not read
	MissingSheets []string // sheets whose content the file lacks
}

// A Number is a phone number and its place in the file.
type Number struct {
	Phone string // the digits, including any leading "+"
	Line  int
}

var (
	phoneHeader   = regexp.MustCompile(`(?i)手机|手機|电话|電話|联系方式|^号码|^號碼|phone|mobile|msisdn|^tel\b`)
	countryHeader = regexp.MustCompile(`(?i)country|国家|國家|区号|區號`)
	countryCode   = regexp.MustCompile(`^(?:\+|00)?([1-9]\d{0,2})$`)
	unixTime      = regexp.MustCompile(`^1\d{9}$`)
	lostValue     = regexp.MustCompile(`^(?:#N/A|#[A-Z/0]+[!?])`) // a formula error in a spreadsheet
)

// Read returns the phone numbers in a text or .xlsx file. An empty file, or one with only a
// header, gives an empty list.
func Read(data []byte, opts Options) (*List, error) {
	opts.CountryCode = cmp.Or(opts.CountryCode, "86")
	switch {
	case len(opts.Columns) > 0 && slices.Min(opts.Columns) < 1:
		return nil, i18n.Errorf("--column: the first column is 1")
	case xlsx.IsWorkbook(data):
		return readWorkbook(data, opts)
	}
	rows, err := splitText(data, opts.CountryCode)
	if err != nil {
		return nil, err
	}
	return rows.list(opts)
}

// A row is a line that has content.
type row struct {
	line   int
	fields []string
	cells  []cell // parsed form of each field, without the empty ones at the end
}

// at returns the text in a column, and its parsed form. The first column is 1.
func (r row) at(column int) (string, cell) {
	if column > len(r.cells) {
		return "", cell{}
	}
	return r.fields[column-1], r.cells[column-1]
}

func (r row) isText() bool {
	return !slices.ContainsFunc(r.cells, func(c cell) bool { return !c.isText() })
}

// A table holds the rows of a text file or of a sheet.
type table []row

// filledWidth returns the number of fields without the empty ones at the end.
func filledWidth(fields []string) int {
	n := len(fields)
	for n > 0 && fields[n-1] == "" {
		n--
	}
	return n
}

// add parses the fields of a line and appends them as a row, which takes over the slice. A "#"
// after a phone number starts a comment.
func (t *table) add(line int, fields []string, country string) {
	r := row{line: line, fields: fields, cells: make([]cell, filledWidth(fields))}
	behindNumber := false
	for i := range r.cells {
		field := strings.TrimSpace(textfile.Fold(fields[i]))
		before, _, comment := strings.Cut(field, "#")
		if comment = comment && (behindNumber || len(readCell(before, country).numbers) > 0); comment {
			field = before
		}
		r.fields[i], r.cells[i] = field, readCell(field, country)
		behindNumber = behindNumber || r.cells[i].certain
		if comment {
			r.fields, r.cells = r.fields[:i+1], r.cells[:i+1]
			break
		}
	}
	if cmp.Or(r.fields...) != "" {
		*t = append(*t, r)
	}
}

// list returns the phone numbers in opts.Columns. If opts.Columns is empty, it detects the
// columns.
func (t table) list(opts Options) (*List, error) {
	if len(opts.Columns) > 0 {
		return t.collect(opts.Columns)
	}
	columns, err := t.findColumns()
	if err != nil {
		return nil, err
	}
	list, err := t.collect(columns)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(t.checkSkipped(list), t.checkCountries(list, opts.CountryCode)); err != nil {
		return nil, err
	}
	return list, nil
}

// checkSkipped returns an error if a skipped row has a phone number in the wrong column. For
// example, an unquoted comma in a person's name shifts the later fields by one column.
func (t table) checkSkipped(list *List) error {
	width := len(t.header())
	for _, r := range t {
		_, skipped := slices.BinarySearch(list.Skipped, r.line)
		i := slices.IndexFunc(r.cells, func(c cell) bool { return c.certain && c.err == nil })
		if skipped && i >= 0 && len(r.fields) != width {
			return i18n.Errorf("line %d, column %d: the number is outside the phone column; move it, or choose with --column", r.line, i+1)
		}
	}
	return nil
}

// checkCountries returns an error if a foreign number has its country code in a separate
// column. Such a number would be mistaken for a local number.
func (t table) checkCountries(list *List, country string) error {
	column := 1 + slices.IndexFunc(t.header(), countryHeader.MatchString)
	if column == 0 {
		return nil
	}
	foreign := map[int]string{} // maps a line number to its country code
	for _, r := range t {
		field, _ := r.at(column)
		if m := countryCode.FindStringSubmatch(field); m != nil && m[1] != country {
			foreign[r.line] = m[1]
		}
	}
	for _, n := range list.Numbers {
		if n.Phone[0] != '+' && !strings.HasPrefix(strings.TrimPrefix(n.Phone, "00"), foreign[n.Line]) {
			return i18n.Errorf("line %d, column %d: the country code has its own column; write it with + before the number", n.Line, column)
		}
	}
	return nil
}

// collect returns the phone numbers in the given columns.
func (t table) collect(columns []int) (*List, error) {
	list := &List{Columns: columns}
	header := t.header()
	for _, r := range t {
		before := len(list.Numbers)
		label := before == 0 || slices.Equal(r.fields, header)
		total := spreadsheet.IsTotal(cmp.Or(r.fields...))
		for _, column := range columns {
			field, c := r.at(column)
			// A number in a "total" row is probably a sum, not a phone number.
			if total && !c.certain {
				continue
			}
			if c.isText() && field != "" && (!label || lostValue.MatchString(field)) {
				c.err = errNoNumber
			}
			if c.err != nil {
				return nil, i18n.Errorf("line %d, column %d: %w", r.line, column, c.err)
			}
			for _, phone := range c.numbers {
				list.Numbers = append(list.Numbers, Number{phone, r.line})
			}
		}
		if len(list.Numbers) == before {
			list.Skipped = append(list.Skipped, r.line)
		}
	}
	if len(list.Numbers) == 0 && len(t) > 0 {
		if last := t[len(t)-1]; !last.isText() || !slices.ContainsFunc(last.fields, phoneHeader.MatchString) {
			return nil, i18n.Errorf("lines 1 to %d: found no phone number", last.line)
		}
	}
	return list, nil
}

// header returns the fields of the row above the first phone number, or nil if there is no such
// row.
func (t table) header() (fields []string) {
	for _, r := range t {
		if !r.isText() {
			break
		}
		fields = r.fields
	}
	return fields
}

// findColumns returns the column that holds the phone numbers. It returns several columns only
// if the file consists entirely of phone numbers.
func (t table) findColumns() ([]int, error) {
	header := t.header()
	isNamed := func(column int) bool {
		return len(header) > 1 && column <= len(header) && phoneHeader.MatchString(header[column-1])
	}
	// Try four ways to recognize a phone column, starting with the most reliable.
	for _, test := range []func(int, cell) bool{
		func(column int, c cell) bool { return (c.certain || len(c.numbers) > 0) && isNamed(column) },
		func(_ int, c cell) bool { return c.certain },
		func(_ int, c cell) bool { return len(c.numbers) > 0 },
		func(_ int, c cell) bool { return c.err != nil },
	} {
		columns, line := t.columnsWith(test)
		if len(columns) > 1 {
			if rest := slices.DeleteFunc(slices.Clone(columns), t.holdsTimes); len(rest) > 0 {
				columns = rest
			}
		}
		switch {
		case len(columns) == 1, len(columns) > 1 && len(header) <= 1 && t.hasOnlyNumbers():
			return columns, nil
		case len(columns) > 1:
			return nil, i18n.Errorf("line %d: columns %d and %d may both hold phone numbers; choose one or more with --column",
				line, columns[0], columns[1])
		}
	}
	return nil, nil
}

// holdsTimes reports whether a column has several Unix timestamps and no phone number. A single
// timestamp is not enough, because it looks like a Chinese mobile number with one digit
// missing.
func (t table) holdsTimes(column int) bool {
	times := 0
	for _, r := range t {
		if field, c := r.at(column); c.err != nil && unixTime.MatchString(field) {
			times++
		} else if !c.isText() {
			return false
		}
	}
	return times > 1
}

// columnsWith returns the columns in which at least one cell passes the test. It also returns
// the line where the second such column was found, for use in an error message.
func (t table) columnsWith(test func(column int, c cell) bool) (columns []int, line int) {
	seen := map[int]bool{}
	for _, r := range t {
		for i, c := range r.cells {
			if !seen[i] && test(i+1, c) {
				seen[i] = true
				if columns = append(columns, i+1); len(columns) == 2 {
					line = r.line
				}
			}
		}
	}
	return columns, line
}

// hasOnlyNumbers reports whether the rows with phone numbers hold nothing else.
func (t table) hasOnlyNumbers() bool {
	for _, r := range t {
		if r.isText() {
			continue
		}
		for i, c := range r.cells {
			if !c.certain && r.fields[i] != "" {
				return false
			}
		}
	}
	return true
}
