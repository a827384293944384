package export

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	maxParts     = 255
	chinesePiece = `(?:长短信|短信)?(?:分[段片条包页]|拆分|片段|[段片包])`
	englishPiece = `(?:sms|msg|concat|udh|sar)?(?:part|seg(?:ment)?|frag(?:ment)?|split|pk)`
)

// headerNoise matches spaces, punctuation, and a remark in brackets.
var headerNoise = regexp.MustCompile(`[ _.-]|[(（].*`)

// These match headers in lower case, without headerNoise.
var (
	partHeader = regexp.MustCompile(`^(?:` + chinesePiece + `(?:序号|编号|号|顺序|索引)?|(?:长短信|条|子)序号|第几[条段片]|当前(?:[条段片]数?|分[段片]|序号)|` +
		englishPiece + `(?:no|nr|num|number|id|index|idx|order|seq|seqnum|seqno|sequence)?)$`)
	// A row's own number has such a header too, so it counts only beside a number of parts.
	numberHeader = regexp.MustCompile(`^(?:(?:短信)?序号|顺序号?|(?:concat|udh)?(?:seq(?:uence)?(?:no|num|number)?|index))$`)
	totalHeader  = regexp.MustCompile(`^(?:(?:长短信|短信|计费)?(?:总?条数|总数)|共几[条段片]|总?` + chinesePiece + `总?[条段]?数量?|` +
		`(?:sar|concat|udh)?total(?:count|num)?|(?:sar)?(?:total|num)?` + englishPiece + `s|` + englishPiece + `s?(?:total|count|cnt))$`)
	referenceHeader = regexp.MustCompile(`^(?:(?:长短信|分[段片])?参考号|(?:sarmsg|concat|udh)?ref(?:erence)?(?:no|num|number)?)$`)
)

// partColumns has the indexes of the columns that number the parts of long messages. Only seq is
// always there; the others can be -1.
type partColumns struct {
	seq, total, reference int
	fromZero              bool
}

// findPartColumns returns the columns whose headers and first rows both speak of parts, or nil.
func (t table) findPartColumns(rows [][]string) *partColumns {
	named := func(header *regexp.Regexp) (columns []int) {
		for i, name := range t.header {
			if header.MatchString(headerNoise.ReplaceAllString(strings.ToLower(cleanCell(name)), "")) {
				columns = append(columns, i)
			}
		}
		return columns
	}
	var candidates []partColumns
	reference := append(named(referenceHeader), -1)[0]
	for _, seq := range slices.Concat(named(partHeader), named(numberHeader)) {
		for _, total := range named(totalHeader) {
			candidates = append(candidates, partColumns{seq: seq, total: total, reference: reference})
		}
	}
	for _, seq := range named(partHeader) {
		candidates = append(candidates, partColumns{seq: seq, total: -1, reference: reference})
	}
	for _, c := range candidates {
		if !t.spilled && c.fit(rows) && c.connect(rows, t.column) {
			return &c
		}
	}
	return nil
}

// fit reports whether the columns can number parts in nearly all rows. It also sets fromZero.
func (c *partColumns) fit(rows [][]string) bool {
	misfits, counts := 0, map[int]int{}
	for _, row := range rows {
		seq, total, ok := c.numbers(row)
		if !ok || total > 0 && seq > total {
			misfits++
		}
		counts[seq]++
		c.fromZero = c.fromZero || seq == 0 && total > 1 && cellAt(row, c.seq) == "0"
	}
	if c.total < 0 { // A 0 can also mark a short message. Then each part 1 has a part 2.
		c.fromZero = counts[0] > 0 && counts[1] > 2*counts[2]
	}
	return 10*misfits <= len(rows)
}

// connect reports whether the rows show messages in parts. A key, a number of parts, a customer's
// segment or a place in a list of recipients can have the same header, but makes no such messages.
func (c *partColumns) connect(rows [][]string, textColumn int) bool {
	const usualParts = 10
	type place struct {
		phone string
		seq   int
	}
	var first, later, following int
	counts := map[place]int{}
	for _, row := range rows {
		p, ok := c.part(row, cellAt(row, textColumn))
		switch {
		case !ok:
		case p.total == 0 && p.seq > 1 && exceedsPart(p.text): // The column counts the parts of a whole text.
			later++
		default:
			counts[place{phoneOf(row), p.seq}]++
		}
	}
	for at, n := range counts {
		if at.seq == 1 {
			first += n
			continue
		}
		later += n
		following += min(n, counts[place{at.phone, at.seq - 1}])
	}
	return 2*following >= later && later <= usualParts*first
}

func cellAt(row []string, column int) string {
	if column < 0 || column >= len(row) {
		return ""
	}
	return cleanCell(row[column])
}

// numbers reads a row's part and its number of parts, also from one cell such as 1/2. An empty
// cell gives 0.
func (c *partColumns) numbers(row []string) (seq, total int, ok bool) {
	first, second, both := strings.Cut(cellAt(row, c.seq), "/")
	if !both {
		second = cellAt(row, c.total)
	}
	seq, seqOK := partNumberOf(first)
	total, totalOK := partNumberOf(second)
	return seq, total, seqOK && totalOK
}

func partNumberOf(cell string) (int, bool) {
	if cell == "" || cell == "NULL" || cell == `\N` {
		return 0, true
	}
	n, err := strconv.Atoi(strings.TrimSuffix(strings.TrimSpace(cell), ".0")) // Some tools write each number as a fraction.
	return n, err == nil && 0 <= n && n <= maxParts
}

// part returns the part that a row holds, if the columns mark it as one. c can be nil.
func (c *partColumns) part(row []string, text string) (p markedPart, ok bool) {
	if c == nil || text == "" {
		return p, false
	}
	p = markedPart{reference: strings.Clone(cellAt(row, c.reference)), text: text, byColumns: true}
	if p.seq, p.total, ok = c.numbers(row); c.fromZero {
		p.seq++
	}
	isOpen := p.total == 0 && c.total < 0
	return p, ok && p.seq >= 1 && (isOpen || p.total > 1 && p.seq <= p.total)
}
