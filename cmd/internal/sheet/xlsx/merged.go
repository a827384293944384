package xlsx

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"iter"
	"slices"
	"strings"
)

// An area is a merged cell.
type area struct {
	left, top, right, bottom int
	value                    Cell // from the top left corner
}

// MergedRows is like Rows, but each cell of a merged area has the value that the area displays.
func (s *Sheet) MergedRows() iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		if err := s.load(); err != nil {
			yield(Row{}, err)
			return
		}
		waiting, open := s.areas(), []area(nil)
		for row, err := range s.Rows() {
			for ; len(waiting) > 0 && waiting[0].top <= row.Line; waiting = waiting[1:] {
				a := waiting[0]
				if a.top == row.Line && a.left <= len(row.Cells) {
					a.value = row.Cells[a.left-1]
				}
				open = append(open, a)
			}
			open = slices.DeleteFunc(open, func(a area) bool { return a.bottom < row.Line })
			for _, a := range open {
				// A title can be merged across the whole sheet. Its far columns have no use.
				for column := a.left; column <= min(a.right, a.left+255) && err == nil; column++ {
					a.value.Spanned = column > a.left
					err = s.put(&row, column, a.value)
				}
			}
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

// areas returns the merged cells from top to bottom. The file lists them after the rows.
func (s *Sheet) areas() (list []area) {
	d := xml.NewDecoder(bytes.NewReader(s.mergeTags))
	for token, err := d.RawToken(); err == nil; token, err = d.RawToken() { // Rows reports the error
		if tag, ok := token.(xml.StartElement); ok && tag.Name.Local == "mergeCell" {
			var a area
			from, to, _ := strings.Cut(attr(tag, "ref"), ":")
			a.left, a.top = position(from)
			if a.right, a.bottom = position(to); a.left > 0 && a.left <= a.right {
				list = append(list, a)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b area) int { return cmp.Compare(a.top, b.top) })
	return list
}
