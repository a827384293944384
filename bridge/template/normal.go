package template

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/configs/textfile"
)

// A normalText holds an SMS text in its original and its normalized form. Normalization removes
// differences in spacing, character width and style of punctuation.
type normalText struct {
	raw  string // the client's original text
	text string // the normalized text
	// offsets maps each byte of text to the offset of the corresponding character in raw.
	offsets []int32
	optOut  bool   // true if cutEnding removed an opt-out notice
	ending  string // original form of the punctuation that cutEnding removed
}

// normalize removes white space and calls fold on all other characters. The result uses the
// buffers in work, and is valid only until they are reused.
func normalize(raw string, work *scratch) normalText {
	text, offsets := work.normal[:0], work.origins[:0]
	for i := 0; i < len(raw); {
		if i+2 < len(raw) && isHan(raw[i], raw[i+1], raw[i+2]) {
			text, offsets = append(text, raw[i], raw[i+1], raw[i+2]), append(offsets, int32(i), int32(i), int32(i))
			i += 3
			continue
		}
		c, size := utf8.DecodeRuneInString(raw[i:])
		if !isBlank(c) {
			text = utf8.AppendRune(text, fold(c))
		}
		for len(offsets) < len(text) {
			offsets = append(offsets, int32(i))
		}
		i += size
	}
	work.normal, work.origins = text, append(offsets, int32(len(raw)))
	return normalText{raw: raw, text: string(text), offsets: work.origins}
}

// isBlank reports whether c is white space, a zero-width space or a byte order mark.
func isBlank(c rune) bool { return unicode.IsSpace(c) || c == '\u200B' || c == '\uFEFF' }

// fold returns the normalized form of c. For example, all opening brackets become "(".
func fold(c rune) rune {
	switch c = textfile.HalfWidth(c); c {
	case '。', '｡':
		return '.'
	case '、', '､':
		return ','
	case '[', '{', '<', '【', '〔', '〖', '《', '〈':
		return '('
	case ']', '}', '>', '】', '〕', '〗', '》', '〉':
		return ')'
	case '\'', '“', '”', '‘', '’', '「', '」', '『', '』', '｢', '｣':
		return '"'
	case '—', '–', '−':
		return '-'
	case '〜':
		return '~'
	case '•', '・':
		return '·'
	case '￥':
		return '¥'
	}
	return c
}

// cutEnding removes the full stops and exclamation marks at the end of the text. It also
// removes a final opt-out notice and the punctuation before the notice.
func (n *normalText) cutEnding(sureOnly bool) {
	n.cutStops()
	if from, found := n.finalOptOut(sureOnly); found {
		n.text, n.optOut = strings.TrimRight(n.text[:from], ".,;!"), true
		n.ending = n.raw[n.endBefore(len(n.text)):n.endBefore(from)]
	}
}

// finalOptOut returns the start of the opt-out notice that ends n.text.
func (n *normalText) finalOptOut(sureOnly bool) (from int, found bool) {
	if sureOnly {
		return n.finalSureOptOut()
	}
	from, to, found := n.lastOptOut(max(0, len(n.text)-maxOptOutBytes))
	return from, found && to == len(n.text)
}

// cutStops removes the full stops and exclamation marks at the end of the text.
func (n *normalText) cutStops() {
	end := len(n.text)
	n.text = strings.TrimRight(n.text, ".!")
	n.ending = n.raw[n.endBefore(len(n.text)):n.endBefore(end)]
}

// endBefore converts an end offset in n.text to the corresponding end offset in n.raw.
func (n *normalText) endBefore(at int) int {
	if at == 0 {
		return 0
	}
	begin := int(n.offsets[at-1])
	_, size := utf8.DecodeRuneInString(n.raw[begin:])
	return begin + size
}

// original returns the part of n.raw that corresponds to n.text[from:to], without surrounding
// white space.
func (n *normalText) original(from, to int) string {
	if from == to {
		return ""
	}
	return n.raw[n.offsets[from]:n.endBefore(to)]
}

// A gap is the kind of white space between two characters.
type gap uint8

const (
	noGap gap = iota
	blankGap
	lineBreak
)

// gapAt returns the kind of white space that normalization removed directly before n.text[at].
func (n *normalText) gapAt(at int) gap {
	switch blanks := n.raw[n.endBefore(at):n.offsets[at]]; {
	case blanks == "":
		return noGap
	case strings.ContainsAny(blanks, "\r\n"):
		return lineBreak
	}
	return blankGap
}

// A spelling is one literal (fixed part) of a template before normalization.
type spelling struct {
	text          string // the literal without blanks around it
	narrow        string // the same literal with half-width punctuation
	before, after gap
}

// normalForm returns a copy of the pattern with normalized literals.
func (p *pattern) normalForm(work *scratch, sureOnly bool) *pattern {
	literals, spellings := make([]string, len(p.literals)), make([]spelling, len(p.literals))
	var n normalText
	for i, literal := range p.literals {
		n = normalize(literal, work)
		if i == len(p.rules) {
			n.cutEnding(sureOnly)
		}
		literals[i] = n.text
		written := n.original(0, len(n.text))
		spellings[i] = spelling{written, strings.ReplaceAll(strings.Map(textfile.HalfWidth, written), "。", "."), n.gapAt(0), n.gapAt(len(n.text))}
	}
	normal := newPattern(literals, p.rules)
	normal.best, normal.ranks = p.best, p.ranks
	normal.exact, normal.normal, normal.spellings, normal.optOut = p, normal, spellings, n.optOut
	normal.ending = n.ending
	if !sureOnly && !n.optOut {
		normal.optOutVerb = containsAny(strings.Join(literals[max(0, len(literals)-2):], "\n"), optOutVerbs...)
	}
	return normal
}
