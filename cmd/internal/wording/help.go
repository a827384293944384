package wording

import (
	"cmp"
	"strings"
	"sync"
)

// chineseHelp maps English paragraphs, each written on one line, to Chinese ones.
var chineseHelp = sync.OnceValue(func() map[string]string { return readTable[string]("help.yaml") })

// Help translates a paragraph of a command's help, or the description of a flag. An unknown text
// stays English.
func (l *Language) Help(text string) string {
	if l.Code == English {
		return text
	}
	return cmp.Or(chineseHelp()[strings.Join(strings.Fields(text), " ")], text)
}
