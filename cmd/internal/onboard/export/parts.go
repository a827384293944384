package export

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Exports often have one row for each part of a long message. A mark at the start or the end of
// the text numbers the parts.
const partNumber = `[(（\[【]\s?(\d\d?)\s?/\s?(\d\d?)\s?[)）\]】]`

var (
	// The groups are a signature, the reference of the message, the part and the number of parts.
	leadingMark  = regexp.MustCompile(`^\s*(【[^】/]*】)?(?:[@#]?(\d{1,5}))?` + partNumber)
	trailingMark = regexp.MustCompile(partNumber + `\s*(【[^】]*】)?\s*$`)
)

const (
	// The parts of a message are at most this many rows apart. References repeat after 256
	// messages, so without a phone number a distant part probably belongs to another message.
	partRows, partRowsWithPhone = 30, 1000
	// A shorter text that ends with (1/3) reports progress or a score, and is no part.
	minPartLength = 50
	// A longer text does not fit one SMS.
	maxPartLength, maxASCIIPartLength = 70, 160
)

// A markedPart is a row that holds one part of a long message.
type markedPart struct {
	reference, text string
	seq, total      int
	trailing        bool // the mark is at the end
	byColumns       bool // columns are the mark; total is 0 if they do not tell it
}

func parsePart(text string) (p markedPart, ok bool) {
	if !strings.Contains(text, "/") {
		return p, false
	}
	var seq, total string
	if m := leadingMark.FindStringSubmatch(text); m != nil {
		if p.reference, seq, total, p.text = m[2], m[3], m[4], text[len(m[0]):]; strings.TrimLeft(seq, "0") == "1" {
			p.text = m[1] + p.text
		}
	} else if m := trailingMark.FindStringSubmatch(text); m != nil {
		if p.trailing, seq, total, p.text = true, m[1], m[2], text[:len(text)-len(m[0])]; seq == total {
			p.text += m[3]
		}
	}
	p.seq, _ = strconv.Atoi(seq)
	p.total, _ = strconv.Atoi(total)
	return p, 1 <= p.seq && p.seq <= p.total
}

// A partialText holds the rows of a long message that were read so far.
type partialText struct {
	phone, reference string
	parts            []string
	rows, total      int
	byColumns        bool
	until            int // the last row that can continue the message
}

// emitRow emits the text of a row. If the text is marked as a part, the whole message is emitted
// when its last part has been read. The phone number may be empty.
func (r *Reader) emitRow(text, phone string) {
	r.row++
	p, marked := parsePart(text)
	if !marked {
		r.Emit(text)
		return
	}
	r.addPart(p, text, phone)
}

// addPart adds a part to its message. The text is that of the row, with its mark.
func (r *Reader) addPart(p markedPart, text, phone string) {
	r.dropRows(func(m *partialText) bool { return m.until < r.row })
	same := func(m *partialText) bool {
		return m.phone == phone && m.reference == p.reference && m.total == p.total
	}
	i := slices.IndexFunc(r.partial, func(m *partialText) bool { return same(m) && m.lacks(p.seq) })
	if p.trailing && i < 0 && (p.seq == p.total || utf8.RuneCountInString(p.text) < minPartLength) {
		r.Emit(text)
		return
	}
	if i < 0 {
		if p.reference == "" { // Only their order connects such rows, so the older message lacks a part.
			r.dropRows(same)
		}
		i, r.partial = len(r.partial), append(r.partial, &partialText{phone: phone, reference: p.reference, total: p.total, byColumns: p.byColumns})
	}
	m := r.partial[i]
	m.parts = append(m.parts, make([]string, max(0, p.seq-len(m.parts)))...)
	m.parts[p.seq-1], m.rows, m.until = strings.Clone(p.text), m.rows+1, r.row+partRows
	if phone != "" && p.total > 0 { // Without a total, each short message waits too.
		m.until = r.row + partRowsWithPhone
	} else if r.Summary.Skipped[SkipPartRows] > r.Summary.Joined+partRows {
		m.until = r.row + 1 // Most parts are scattered, so near parts often share a reference by chance.
	}
	if p.total > 0 && m.rows >= p.total {
		r.partial = slices.Delete(r.partial, i, i+1)
		r.emitJoined(m)
	}
}

func (m *partialText) lacks(seq int) bool { return seq > len(m.parts) || m.parts[seq-1] == "" }

// isWhole reports whether a message lacks nothing, although it has not reached a number of parts.
// Columns may not tell that number, or may count the billed parts of a text that has one row.
func (m *partialText) isWhole() bool {
	if !m.byColumns || m.rows < len(m.parts) {
		return false
	}
	return m.total == 0 || m.rows == 1 && exceedsPart(m.parts[0])
}

func exceedsPart(text string) bool {
	if IsASCII(text) {
		return len(text) > maxASCIIPartLength
	}
	return utf8.RuneCountInString(text) > maxPartLength
}

func (r *Reader) emitJoined(m *partialText) {
	if m.byColumns { // Some exports repeat the whole text in the row of each part.
		m.parts = slices.Compact(m.parts)
	}
	if m.rows > 1 || !m.byColumns {
		r.Summary.Joined += m.rows
	}
	r.Emit(strings.TrimSpace(strings.Join(m.parts, "")))
}

// dropRows stops waiting for the rows of messages. It counts those of incomplete ones as skipped.
func (r *Reader) dropRows(drop func(*partialText) bool) {
	r.partial = slices.DeleteFunc(r.partial, func(m *partialText) bool {
		if !drop(m) {
			return false
		}
		if m.isWhole() {
			r.emitJoined(m)
		} else {
			r.Summary.Skipped[SkipPartRows] += m.rows
		}
		return true
	})
}
