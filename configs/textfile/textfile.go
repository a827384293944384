// Package textfile reads text files in the encodings that editors, spreadsheets and shells use.
//
// [Decode] converts a file to UTF-8 with LF line ends. [Fold] converts full-width and
// typographic characters to ASCII. Such characters come from Chinese keyboards and web pages.
// Errors of this package never contain text from the file.
package textfile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
)

const byteOrderMark = "\uFEFF"

var lineEnds = strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n")

// An EncodingError reports the first unreadable line of a binary or damaged file.
type EncodingError struct{ Line int }

// Error returns the line number and advice for the user.
func (e EncodingError) Error() string {
	return fmt.Sprintf("line %d: not text in UTF-8, UTF-16 or GB18030; save the file as UTF-8 text", e.Line)
}

// Decode converts a file to UTF-8. The input can be UTF-8, UTF-16 or GB18030, which includes
// GBK. Decode removes the byte order mark and converts all line ends to LF. Every error is an
// [EncodingError].
func Decode(data []byte) (string, error) {
	text, complete := toUTF8(data)
	text, _, hasNUL := strings.Cut(text, "\x00")
	text = lineEnds.Replace(strings.TrimLeft(text, byteOrderMark))
	if !complete || hasNUL {
		return "", EncodingError{Line: 1 + strings.Count(text, "\n")}
	}
	return text, nil
}

// toUTF8 returns the text before the first invalid byte, and whether all bytes are valid.
func toUTF8(data []byte) (text string, complete bool) {
	if order := utf16Order(data); order != nil {
		return fromUTF16(data, order)
	}
	if utf8.Valid(data) {
		return string(data), true
	}
	if valid, damaged := damagedUTF8(data); damaged {
		return string(data[:valid]), false
	}
	decoded, err := simplifiedchinese.GB18030.NewDecoder().Bytes(data)
	text, _, invalid := strings.Cut(string(decoded), string(utf8.RuneError))
	return text, err == nil && !invalid
}

// damagedUTF8 reports whether data is UTF-8 with a few invalid bytes. It also returns the
// offset of the first invalid byte. Without this check, such data would often be mistaken for
// GB18030.
func damagedUTF8(data []byte) (offset int, damaged bool) {
	var wide, invalid int
	for i := 0; i < len(data); {
		c, size := utf8.DecodeRune(data[i:])
		switch {
		case size >= 3:
			wide++
		case c == utf8.RuneError:
			if invalid++; invalid == 1 {
				offset = i
			}
		}
		i += size
	}
	return offset, wide > invalid || bytes.HasPrefix(data, []byte(byteOrderMark))
}

// utf16Order returns the byte order of UTF-16 text, and nil for other data. If there is no byte
// order mark, it looks at the zero bytes. In UTF-16, each ASCII character has one zero byte.
// Zeros at odd offsets mean little-endian, and zeros at even offsets mean big-endian.
func utf16Order(data []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(data, []byte{0xFF, 0xFE}):
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte{0xFE, 0xFF}):
		return binary.BigEndian
	}
	sample := data[:min(len(data), 4096)]
	var zeros [2]int // number of zero bytes at even and at odd offsets
	for i, b := range sample {
		if b == 0 {
			zeros[i%2]++
		}
	}
	few := max(1, len(sample)/20, 2*min(zeros[0], zeros[1]))
	switch {
	case zeros[1] > few:
		return binary.LittleEndian
	case zeros[0] > few:
		return binary.BigEndian
	}
	return nil
}

func fromUTF16(data []byte, order binary.ByteOrder) (text string, complete bool) {
	var b strings.Builder
	for ; len(data) >= 2; data = data[2:] {
		c := rune(order.Uint16(data))
		if utf16.IsSurrogate(c) {
			if len(data) < 4 {
				break
			}
			data = data[2:]
			if c = utf16.DecodeRune(c, rune(order.Uint16(data))); c == utf8.RuneError {
				break
			}
		}
		b.WriteRune(c)
	}
	return b.String(), len(data) == 0
}

// Fold removes invisible characters and converts full-width characters to ASCII. It also
// converts typographic spaces, dashes and quotes. It keeps tabs and line feeds. Use Fold for
// numbers and names, not for passwords or message texts.
func Fold(s string) string { return strings.Map(fold, s) }

func fold(c rune) rune {
	switch c = HalfWidth(c); {
	case c < utf8.RuneSelf:
		return c
	case c == '、':
		return ','
	case c == '。':
		return '.'
	case c == '“' || c == '”':
		return '"'
	case c == '‘' || c == '’':
		return '\''
	case c == '−' || unicode.Is(unicode.Pd, c):
		return '-'
	case unicode.Is(unicode.Zs, c):
		return ' '
	case unicode.In(c, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point):
		return -1
	}
	return c
}

// HalfWidth returns the ASCII form of a full-width character, and any other character unchanged.
func HalfWidth(c rune) rune {
	switch {
	case '！' <= c && c <= '～':
		return c - '！' + '!'
	case c == '\u3000':
		return ' '
	}
	return c
}
