package spreadsheet

import "regexp"

const totalLabel = `(?:合计|总计|小计|合計|總計|共|total\b|sum\b)`

var (
	total = regexp.MustCompile(`(?i)^` + totalLabel)
	count = regexp.MustCompile(`(?i)^(?:` + totalLabel + `(?:计|計|有|发送|短信|记录|条数)*)?[\s:]*` +
		`(?:\d[\d,.]*\s*(?:[条條个人元行笔]|短信|记录|messages?|rows?|sms)*)?$`)
)

// IsTotal reports whether the first filled cell of a row begins like the label of a total. A name
// or a text can do so too.
func IsTotal(cell string) bool { return total.MatchString(cell) }

// IsCount reports whether a cell has nothing but the label of a total, or a number with its unit,
// or both. An empty cell counts too.
func IsCount(cell string) bool { return count.MatchString(cell) }
