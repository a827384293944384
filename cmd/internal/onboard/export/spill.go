package export

import (
	"regexp"
	"slices"
	"strings"
)

// sentencePiece matches a cell that is clearly a piece of a message, and not a name or a status.
var sentencePiece = regexp.MustCompile(`(?i:^(dear|hi|hello)\b|\b(your?|please|thanks?)\b)|^ [a-z]|^【|[您你请谢]|尊敬|亲爱|退订|拒收|码.?\d|[。！？】]$|[\pL\d][.!?]$`)

// hasWords reports whether a cell can be a piece of a message.
func hasWords(cell string) bool {
	return !isPhoneOrDate(cell) && (!IsASCII(cell) || strings.Contains(cell, " ") || sentencePiece.MatchString(cell))
}

// findSpill finds the cells over which the texts are spread, in a CSV file that has no header
// and no quotes around its texts. It returns the first cell of a text, and the number of cells
// after the text. Cells are counted from the end, because texts have different numbers of commas.
func (t table) findSpill(rows [][]string) (first, after int, found bool) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row []string) bool { return len(row) < t.width })
	// often reports whether a cell passes the test in a third of the rows.
	often := func(test func(string) bool, cell func(row []string) int) bool {
		n := 0
		for _, row := range rows {
			if test(row[cell(row)]) {
				n++
			}
		}
		return 3*n > len(rows)
	}
	at := func(i int) func([]string) int { return func([]string) int { return i } }
	fromEnd := func(i int) func([]string) int { return func(row []string) int { return len(row) - 1 - i } }
	continues := func(cell string) bool { return len(cell) > 1 && cell[0] == ' ' && 'a' <= cell[1] && cell[1] <= 'z' }
	signed := func(cell string) bool { return strings.HasPrefix(cell, "【") }
	if t.width == 1 || slices.ContainsFunc(rows, func(row []string) bool { return strings.Contains(row[t.column], t.delimiter) }) {
		return 0, 0, false
	}
	first = t.column
	for i := t.column; i > 0 && !often(signed, at(i)) && often(hasWords, at(i-1)); i-- {
		if often(sentencePiece.MatchString, at(i-1)) || often(continues, at(i)) {
			first = i - 1
		}
	}
	for after < t.width-1-t.column && !often(sentencePiece.MatchString, fromEnd(after)) {
		after++
	}
	spilled := slices.ContainsFunc(rows, func(row []string) bool { return len(row)-after > first+1 })
	return first, after, spilled
}

// wordsBeside reports whether a cell next to the texts has words in most rows. The texts may then
// go on in that cell.
func (t table) wordsBeside(rows [][]string) bool {
	n := 0
	for _, row := range rows {
		next := t.column + 1
		if t.spilled {
			next = len(row) - t.after
		}
		long := func(i int) bool {
			return 0 <= i && i < len(row) && len(row[i]) > len("发送成功") && hasWords(row[i])
		}
		if long(t.column-1) || long(next) {
			n++
		}
	}
	return 2*n > len(rows)
}
