package xlsx

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"iter"
	"math"
	"strconv"
	"strings"
	"time"

	"smppbridge/configs/i18n"
)

const maxColumn = 16_384 // XFD

// ErrMostlyEmpty means that the cells are out of proportion to the size of the file.
var ErrMostlyEmpty = i18n.Errorf("the workbook has too many empty cells between its columns; delete the columns far to the right, or save the sheet as CSV")

// A Sheet is one sheet of a workbook.
type Sheet struct {
	Name   string
	Hidden bool
	// HiddenColumns has the hidden columns, counted from 1. Rows fills it.
	HiddenColumns map[int]bool

	book        *Workbook
	path        string
	part        *zip.File // set by load
	mergeTags   []byte    // the XML that lists the merged cells
	recalculate bool      // the sheet asks the spreadsheet to compute its formulas
	used        cost
	formulas    formulas
}

// A Row is a line of a sheet that has at least one value.
type Row struct {
	Line   int
	Hidden bool // hidden by hand, by a filter or in a closed group
	Cells  []Cell
}

// A Cell is one value. The zero Cell is empty.
type Cell struct {
	// Stored is the value without its format. A number has no exponent. It has 15 significant
	// digits as in Excel, unless the file has a longer whole number.
	Stored  string
	Numeric bool
	// Spanned marks the second and later columns of a merged cell.
	Spanned bool
	// Uncomputed marks a formula without a result. Stored is then "0" or empty.
	Uncomputed bool
	format     *format
}

// A cost measures what a file omits: it has no empty cells, and stores a repeated text once.
type cost struct{ cells, text int }

// Fits reports whether a number of cells is in proportion to the parts read so far.
func (w *Workbook) Fits(cells int) bool { return cells <= 500_000+w.unpacked/2 }

func (s *Sheet) spend(cells, text int) error {
	w := s.book
	s.used, w.used = cost{s.used.cells + cells, s.used.text + text}, cost{w.used.cells + cells, w.used.text + text}
	switch {
	case !w.Fits(w.used.cells):
		return ErrMostlyEmpty
	case w.used.text > 64<<20+16*w.unpacked:
		return i18n.Errorf("the workbook repeats long texts in too many cells; delete those columns, or save the sheet as CSV")
	}
	return nil
}

// load finds the tags that follow the rows, but are needed to read them. It also verifies the
// part's checksum.
func (s *Sheet) load() (err error) {
	if s.part != nil {
		return nil
	}
	if s.part, err = s.book.take(s.path); err != nil {
		return err
	}
	content, err := unpack(s.part)
	if err != nil {
		return err
	}
	defer content.Close()
	for tags := bufio.NewReader(content); ; {
		switch tag, err := tags.ReadSlice('>'); {
		case err == io.EOF:
			return nil
		case err != nil && err != bufio.ErrBufferFull:
			return errDamaged
		case bytes.HasSuffix(tag, []byte("sheetData>")):
			s.mergeTags = nil
		case bytes.Contains(tag, []byte("mergeCell")):
			s.mergeTags = append(s.mergeTags, tag...)
		case bytes.Contains(tag, []byte("sheetCalcPr")) && sheetRecalculates.Match(tag):
			s.recalculate = true
		}
	}
}

// Rows returns the rows as they are stored. An error ends the sequence.
func (s *Sheet) Rows() iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		_ = s.spend(-s.used.cells, -s.used.text) // a second reading costs nothing more
		s.HiddenColumns = map[int]bool{}
		if err := s.readRows(func(r Row) bool { return yield(r, nil) }); err != nil {
			yield(Row{}, err)
		}
	}
}

func (s *Sheet) readRows(yield func(Row) bool) error {
	if err := s.load(); err != nil {
		return err
	}
	content, err := unpack(s.part)
	if err != nil {
		return err
	}
	defer content.Close()
	s.formulas = s.newFormulas()
	var row Row
	column := 0
	for d := newDecoder(content); ; {
		token, err := d.next()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return i18n.Errorf("after line %d: %w", row.Line, errDamaged)
		}
		if end, ok := token.(xml.EndElement); ok && end.Name.Local == "row" {
			if len(row.Cells) > 0 && !yield(row) {
				return nil
			}
			row.Cells = nil
		}
		switch tag, _ := token.(xml.StartElement); tag.Name.Local {
		case "col":
			if err := s.readColumns(tag); err != nil {
				return err
			}
		case "row":
			line, err := strconv.Atoi(attr(tag, "r"))
			if err != nil || line < 1 {
				line = row.Line + 1
			}
			row, column = Row{Line: line, Hidden: isHidden(tag, "ht")}, 0
		case "c":
			if column++; attr(tag, "r") != "" {
				column, _ = position(attr(tag, "r"))
			}
			if err := s.addCell(&row, column, d, tag); err != nil {
				return i18n.Errorf("line %d, column %d: %w", row.Line, column, err)
			}
		}
	}
}

func isHidden(tag xml.StartElement, size string) bool {
	if isTrue(attr(tag, "hidden")) {
		return true
	}
	// Without the second attribute, Excel ignores the size.
	value, err := strconv.ParseFloat(attr(tag, size), 64)
	return err == nil && value == 0 && isTrue(attr(tag, "customHeight")+attr(tag, "customWidth"))
}

func (s *Sheet) readColumns(tag xml.StartElement) error {
	first, _ := strconv.Atoi(attr(tag, "min")) // an invalid range hides nothing
	last, _ := strconv.Atoi(attr(tag, "max"))
	if first, last = max(first, 1), min(last, maxColumn); first > last || !isHidden(tag, "width") {
		return nil
	}
	// Many sheets hide everything to the right of their table, so only the start is recorded.
	last = min(last, first+255)
	for column := first; column <= last; column++ {
		s.HiddenColumns[column] = true
	}
	return s.spend(last-first+1, 0)
}

// position parses a cell's name, such as B7. The column is 0 if the name is invalid.
func position(name string) (column, line int) {
	name = strings.ToUpper(strings.ReplaceAll(name, "$", ""))
	for ; name != "" && 'A' <= name[0] && name[0] <= 'Z'; name = name[1:] {
		if column = column*26 + int(name[0]-'A') + 1; column > maxColumn {
			return 0, 0
		}
	}
	line, _ = strconv.Atoi(name) // 0 without a line
	return column, line
}

func (s *Sheet) addCell(row *Row, column int, d *decoder, tag xml.StartElement) error {
	text, formula, err := readText(d)
	if err = cmp.Or(err, s.noteArray(formula)); err != nil {
		return err
	}
	uncomputed := s.formulas.isPlaceholder(text, attr(tag, "t"), formula != nil, column, row.Line)
	switch {
	case uncomputed && (text != "" || len(row.Cells) > 0): // Empty formulas alone make no row.
		return s.put(row, column, Cell{Stored: text, Uncomputed: true})
	case text == "":
		return nil
	}
	c := Cell{Stored: text}
	if style, _ := strconv.Atoi(attr(tag, "s")); style >= 0 && style < len(s.book.formats) { // the default is 0
		c.format = s.book.formats[style]
	}
	switch attr(tag, "t") {
	case "s":
		i, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil || i < 0 || i >= len(s.book.texts) {
			return errDamaged
		}
		c.Stored = s.book.texts[i]
	case "b":
		c = Cell{Stored: strings.ToUpper(strconv.FormatBool(isTrue(text)))}
	case "e":
		c.format = nil
	case "d":
		c.setNumber(serialOf(text, s.book.date1904))
	case "", "n":
		c.setNumber(strings.TrimSpace(text))
	}
	if c.Stored == "" {
		return nil
	}
	return s.put(row, column, c)
}

func (s *Sheet) put(row *Row, column int, c Cell) error {
	if column < 1 || column > maxColumn {
		return errDamaged
	}
	missing := max(0, column-len(row.Cells))
	if err := s.spend(max(1, missing), len(c.Stored)); err != nil {
		return err
	}
	row.Cells = append(row.Cells, make([]Cell, missing)...)
	row.Cells[column-1] = c
	return nil
}

// setNumber makes the cell numeric, if text is a number.
func (c *Cell) setNumber(text string) {
	value, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(value) || math.Abs(value) > 1e308 {
		return
	}
	if c.Stored, c.Numeric = text, true; strings.ContainsAny(text, ".eE") {
		value, _ = strconv.ParseFloat(strconv.FormatFloat(value, 'e', 14, 64), 64)
		c.Stored = strconv.FormatFloat(value, 'f', -1, 64)
	}
}

// serialOf converts a date of ISO 8601 to Excel's count of days. It returns other texts unchanged.
func serialOf(text string, date1904 bool) string {
	for _, layout := range []string{"2006-01-02T15:04:05", time.DateOnly, time.TimeOnly} {
		t, err := time.Parse(layout, strings.TrimSuffix(text, "Z"))
		if err != nil {
			continue
		}
		start := epoch(date1904)
		if layout == time.TimeOnly {
			start = t.Truncate(24 * time.Hour)
		}
		return strconv.FormatFloat(float64(t.UnixMilli()-start.UnixMilli())/msPerDay, 'f', -1, 64)
	}
	return text
}
