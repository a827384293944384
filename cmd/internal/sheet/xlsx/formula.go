package xlsx

import (
	"encoding/xml"
	"regexp"
	"strconv"
	"strings"

	"smppbridge/configs/i18n"
)

// ErrUncomputed means that the file has only a placeholder for the result of a formula.
var ErrUncomputed = i18n.Errorf("the formula has not been computed; open the file in Excel or WPS, and save it")

var sheetRecalculates = regexp.MustCompile(`sheetCalcPr\s[^<>]*fullCalcOnLoad=["'](?:1|true)`)

// formulas recognises the placeholders in one sheet. A program that writes a workbook cannot
// compute. It stores no result, or it stores 0 and asks for a recalculation. Any other result is
// the program's own, and counts.
type formulas struct {
	recalculate bool
	// arrayEnds has the last line of an array formula by column. Only its first cell has the formula.
	arrayEnds map[int]int
}

func (s *Sheet) newFormulas() formulas {
	return formulas{recalculate: s.book.recalculate || s.recalculate, arrayEnds: map[int]int{}}
}

// noteArray records the cells of an array formula.
func (s *Sheet) noteArray(formula *xml.StartElement) error {
	if formula == nil || !s.formulas.recalculate || attr(*formula, "t") != "array" {
		return nil
	}
	from, to, _ := strings.Cut(attr(*formula, "ref"), ":")
	left, _ := position(from)
	right, bottom := position(to)
	for column := left; column <= right; column++ {
		s.formulas.arrayEnds[column] = bottom
	}
	return s.spend(max(0, right-left), 0)
}

// isPlaceholder reports whether the text of a cell only stands for a result.
func (f formulas) isPlaceholder(text, cellType string, hasFormula bool, column, line int) bool {
	switch {
	case text == "":
		return hasFormula && (cellType != "str" || f.recalculate) // A result of the type "str" can be empty.
	case !f.recalculate, cellType == "s":
		return false
	}
	value, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return err == nil && value == 0 && (hasFormula || line <= f.arrayEnds[column])
}
