package configs

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"smppbridge/configs/textfile"
)

// readText converts b to UTF-8 and stores the result in c.text. On failure, it records an error
// and returns false. Plain UTF-8 is stored unchanged, because the conversion normalizes line
// ends and could alter a YAML value.
func (c *checker) readText(b []byte) bool {
	plain := utf8.Valid(b) && bytes.IndexByte(b, 0) < 0 && !bytes.HasPrefix(b, []byte("\uFEFF"))
	if !plain && len(b) <= maxDocument {
		text, err := textfile.Decode(b)
		if bad, ok := err.(textfile.EncodingError); ok {
			c.lines[""] = bad.Line
			c.addf("", "the line is not UTF-8, UTF-16 or GB18030 text; save the file as UTF-8")
			return false
		}
		b = []byte(text)
	}
	if len(b) > maxDocument {
		c.lines[""] = 0
		c.addf("", "the document has %d bytes; allowed: %d", len(b), maxDocument)
		return false
	}
	c.text = b
	return true
}

var (
	// yamlLine matches one line, using the same line ends as the YAML parser.
	yamlLine     = regexp.MustCompile(`.*?(?:\r\n|[\r\n\x{85}\x{2028}\x{2029}]|$)`)
	leadingZeros = regexp.MustCompile(`^([-+]?)0[0_]*([0-9][0-9_]*)$`)
	// freeText matches quoted strings, comments and template texts. They may contain any
	// character, so nameLookalikes skips them.
	freeText = regexp.MustCompile(`"[^"]*"|'[^']*'|(?:^|\s)#.*|\btext: .*`)
)

// decimal removes the leading zeros of a number. The YAML package would otherwise read the
// number as octal.
func (c *checker) decimal(n *yaml.Node) *yaml.Node {
	if c.stored || n.Style != 0 || !leadingZeros.MatchString(n.Value) {
		return n
	}
	c.padded = append(c.padded, n)
	return &yaml.Node{Kind: yaml.ScalarNode, Value: leadingZeros.ReplaceAllString(n.Value, "$1$2")}
}

// withoutLeadingZeros returns the document with the leading zeros removed from its numbers.
func (c *checker) withoutLeadingZeros() []byte {
	if len(c.padded) == 0 {
		return c.text
	}
	lines := yamlLine.FindAllIndex(c.text, -1)
	var out []byte
	done := 0
	for _, n := range c.padded {
		at := lines[n.Line-1][0]
		for range n.Column - 1 + len(n.Anchor) {
			_, size := utf8.DecodeRune(c.text[at:])
			at += size
		}
		at += bytes.Index(c.text[at:], []byte(n.Value))
		out = append(append(out, c.text[done:at]...), leadingZeros.ReplaceAllString(n.Value, "$1$2")...)
		done = at + len(n.Value)
	}
	return append(out, c.text[done:]...)
}

// nameLookalikes reports characters that only look like YAML punctuation, such as a full-width
// colon. It checks each line that already has an error. It also checks the following line,
// where the key's value may begin. After a syntax error it checks all lines, because the parser
// often reports the wrong line.
func (c *checker) nameLookalikes() {
	errorLines := map[int]bool{}
	for _, f := range c.faults {
		errorLines[f.Line] = true
	}
	var causes Faults
	previous := 0
	for i, line := range yamlLine.FindAllString(string(c.text), -1) {
		if line = strings.Trim(freeText.ReplaceAllString(line, ""), " \r\n"); line == "" {
			continue
		}
		if name := lookalike(line); name != "" && (c.faulty[""] || errorLines[i+1] || errorLines[previous]) {
			causes = append(causes, Fault{File: c.file, Line: i + 1, Msg: name})
		}
		previous = i + 1
	}
	c.faults = slices.Concat(causes, c.faults)
}

// lookalike checks the first non-ASCII character of a line. It returns an error message if that
// character is invisible or resembles an ASCII character. Later characters are not checked,
// because full-width punctuation is normal in Chinese text.
func lookalike(line string) string {
	const format = "%s is in this line; replace it with %s"
	for _, c := range line {
		switch folded := textfile.Fold(string(c)); {
		case c < utf8.RuneSelf:
		case folded == string(c):
			return ""
		case folded == "":
			return fmt.Sprintf("an invisible character (%U) is in this line; remove it", c)
		case folded == ":":
			return fmt.Sprintf(format, "a full-width colon (：)", `":", and put a space before a value`)
		case folded == ",":
			return fmt.Sprintf(format, "a full-width comma", `","`)
		case c == '\u3000':
			return fmt.Sprintf(format, "a full-width space (U+3000)", "ordinary spaces")
		case folded == " ":
			return fmt.Sprintf(format, "a non-breaking or typographic space", "an ordinary space")
		default:
			return fmt.Sprintf(format, "a full-width or typographic character", "its ASCII form")
		}
	}
	return ""
}
