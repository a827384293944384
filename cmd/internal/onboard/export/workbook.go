package export

import (
	"cmp"
	"io"
	"iter"
	"slices"

	"smppbridge/cmd/internal/sheet/xlsx"
	"smppbridge/configs/i18n"
)

// maxWorkbook is the maximum size of an .xlsx file. The size is limited because the whole file
// must be read into memory.
const maxWorkbook = 256 << 20

// readWorkbook reads the sheet Options.Sheet. By default, it reads the sheet with the most
// text, and with Options.Whole also the others that have its header.
func (r *Reader) readWorkbook() error {
	r.Summary.Format = "xlsx"
	data, err := io.ReadAll(io.LimitReader(r.In, maxWorkbook+1))
	if err != nil || len(data) > maxWorkbook {
		return cmp.Or(err, i18n.Errorf("the workbook is larger than 256 MiB; save it as CSV"))
	}
	book, err := xlsx.OpenWithin(data, r.opts.Workbook)
	if err != nil {
		return err
	}
	for _, sheet := range book.Sheets {
		r.Summary.Sheets = append(r.Summary.Sheets, sheet.Name)
	}
	sheet, err := r.chooseSheet(book)
	if err != nil {
		return err
	}
	r.Summary.Sheet = sheet.Name
	for range book.MissingSheets {
		r.Skip(SkipMissingSheet)
	}
	next, stop := r.sheetRows(sheet)
	defer stop()
	sample := readSample(next)
	t, err := findTable(sample, r.opts.Column)
	if err != nil {
		return i18n.Errorf("sheet %q: %w", r.Summary.Sheet, err)
	}
	r.readTable(t, sample, next)
	if r.opts.Whole && r.opts.Sheet == "" {
		for _, other := range book.Sheets {
			if other != sheet {
				r.readIfSame(other, t)
			}
		}
	}
	return nil
}

// readIfSame reads a further sheet if it has the columns of the first table, in any order.
func (r *Reader) readIfSame(sheet *xlsx.Sheet, first table) {
	next, stop := r.sheetRows(sheet)
	defer stop()
	sample := readSample(next)
	if len(sample) == 0 {
		r.Summary.BlankSheets = append(r.Summary.BlankSheets, sheet.Name)
	}
	if first.header == nil {
		return
	}
	at := slices.IndexFunc(sample, func(row []string) bool { return slices.Equal(table{header: row}.labels(), first.labels()) })
	if at < 0 {
		return
	}
	t := table{header: sample[at], start: at + 1, width: len(sample[at]), column: first.column}
	if name := r.Summary.ColumnName; cellAt(t.header, t.column) != name {
		t.column = slices.Index(t.names(), name)
	}
	if t.column >= 0 {
		r.Summary.SameSheets = append(r.Summary.SameSheets, sheet.Name)
		r.readTable(t, sample, next)
	}
}

// labels returns the names in the header, sorted.
func (t table) labels() []string {
	return slices.Sorted(slices.Values(slices.DeleteFunc(t.names(), IsBlank)))
}

func (r *Reader) chooseSheet(book *xlsx.Workbook) (*xlsx.Sheet, error) {
	if r.opts.Sheet != "" {
		return book.Sheet(r.opts.Sheet)
	}
	chosen, best, hasRows := book.Sheets[0], 0, false
	for _, sheet := range book.Sheets {
		next, stop := r.sheetRows(sheet)
		sample := readSample(next)
		stop()
		if !hasRows && len(sample) > 0 {
			chosen, hasRows = sheet, true
		}
		t, err := findTable(sample, r.opts.Column)
		if err != nil || t.score == 0 {
			continue
		}
		if best > 0 {
			r.Skip(SkipSheet)
		}
		if t.score > best {
			chosen, best = sheet, t.score
		}
	}
	if !hasRows {
		return chosen, book.CheckComplete()
	}
	return chosen, nil
}

// sheetRows returns a function that reads the next non-empty row. That function stores errors
// in r.err.
func (r *Reader) sheetRows(sheet *xlsx.Sheet) (next func() []string, stop func()) {
	pull, stop := iter.Pull2(sheet.Rows())
	return func() []string {
		for row, err, ok := pull(); ok && r.err == nil; row, err, ok = pull() {
			r.err = cmp.Or(r.err, err)
			values := make([]string, len(row.Cells))
			for i, c := range row.Cells {
				if !c.Uncomputed {
					values[i] = c.Stored
				}
			}
			if filledCells(values) > 0 {
				return values
			}
		}
		return nil
	}, stop
}
