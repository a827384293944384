package xlsx

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"smppbridge/configs/i18n"
)

// ErrFormat means that this package does not know how Excel displays a cell.
var ErrFormat = i18n.Errorf("the cell's format is not supported; choose another format, or save the sheet as CSV")

// builtIn has the formats that a file only names by number (ECMA-376, part 1, 18.8.30). Those
// that depend on the region have their Chinese form.
var builtIn = map[string]string{
	"1": "0", "2": "0.00", "3": "#,##0", "4": "#,##0.00", "9": "0%", "10": "0.00%",
	"5": "¥#,##0;¥-#,##0", "6": "¥#,##0;¥-#,##0", "7": "¥#,##0.00;¥-#,##0.00", "8": "¥#,##0.00;¥-#,##0.00",
	"11": "0.00E+00", "48": "##0.0E+0", "12": "# ?/?", "13": "# ??/??", "49": "@",
	"37": "#,##0", "38": "#,##0", "39": "#,##0.00", "40": "#,##0.00",
	"41": "#,##0;-#,##0;-", "42": "¥#,##0;¥-#,##0;¥-", "43": "#,##0.00;-#,##0.00;-", "44": "¥#,##0.00;¥-#,##0.00;¥-",
	"14": "yyyy/m/d", "15": "d-mmm-yy", "16": "d-mmm", "17": "mmm-yy", "22": "yyyy/m/d h:mm", "30": "m/d/yy",
	"18": "h:mm AM/PM", "19": "h:mm:ss AM/PM", "20": "h:mm", "21": "h:mm:ss", "45": "mm:ss", "46": "[h]:mm:ss", "47": "mm:ss.0",
	"27": "yyyy年m月", "36": "yyyy年m月", "50": "yyyy年m月", "52": "yyyy年m月", "57": "yyyy年m月", "31": "yyyy年m月d日",
	"28": "m月d日", "29": "m月d日", "51": "m月d日", "53": "m月d日", "54": "m月d日", "58": "m月d日",
	"32": "h时mm分", "33": "h时mm分ss秒",
	"34": "上午/下午h时mm分", "55": "上午/下午h时mm分", "35": "上午/下午h时mm分ss秒", "56": "上午/下午h时mm分ss秒",
}

// A format is a number format, such as `#,##0.00;-#,##0.00;"-"`. It is parsed at its first use.
type format struct {
	code     string
	date1904 bool
	numbers  []section // for positive numbers, negative numbers and zero, unless they have conditions
	text     *section
	err      error
}

// A section is a part of a format between semicolons.
type section struct {
	tokens   []token
	operator string // of a condition such as [>=100]
	operand  float64
	numerals *numerals // set by [DBNum1] and [DBNum2]
	language int       // the low bits of a Windows locale, or 0
	isDate   bool
	colour   string
}

// A token is either a code in lower case, such as "0" or "yyyy", or a literal text.
type token struct{ code, text string }

const maxCode = 1024 // bytes; Excel allows 255 characters

var (
	formatToken = regexp.MustCompile(`(?is)"[^"]*"|[\\_*!].|\[[^\]]*\]|general|g/通用格式|am/pm|a/p|上午/下午|e[+-]|y+|m+|d+|h+|s+|a{3,}|.`)
	dateCode    = regexp.MustCompile(`^(?:[ymdhs]+|a{3,}|am/pm|a/p|上午/下午|\[(?:h+|m+|s+)\])$`)
	condition   = regexp.MustCompile(`^\[(<>|[<>]=?|=) *(-?[\d.]+)\]$`)
	systemCodes = map[string]string{"[$-f800]": "yyyy年m月d日", "[$-x-sysdate]": "yyyy年m月d日", "[$-f400]": "h:mm:ss", "[$-x-systime]": "h:mm:ss"}
)

// Shown returns the text that a wide enough cell displays. As an exception, a whole number never
// gets an exponent, and a number that only its colour shows as negative gets a minus. Spaces that
// only align the text are left out.
func (c Cell) Shown() (string, error) {
	if c.Uncomputed {
		return "", ErrUncomputed
	}
	f := c.format
	if f == nil {
		f = &format{numbers: []section{{tokens: []token{{code: "general"}}}}}
	} else if f.numbers == nil {
		f.parse()
	}
	if !c.Numeric {
		if f.text == nil || f.err != nil {
			return c.Stored, nil
		}
		return f.text.fill("@", c.Stored), nil
	}
	if f.err != nil {
		return "", f.err
	}
	value, _ := strconv.ParseFloat(c.Stored, 64) // setNumber has checked it
	s, signed := f.choose(value)
	switch {
	case s == nil:
		return "", ErrFormat
	case s.isDate:
		return s.date(value, f.date1904)
	}
	text, isZero := s.number(math.Abs(value))
	if value < 0 && !isZero && (signed || text != "" && f.onlyColourIsSign(s, value)) {
		text = "-" + text
	}
	return text, nil
}

// onlyColourIsSign reports whether a negative value's section differs from that for its amount by
// its colour, and has no sign, bracket or word of its own.
func (f *format) onlyColourIsSign(negative *section, value float64) bool {
	var positive section
	if s, _ := f.choose(-value); s != nil {
		positive = *s
	}
	usual := positive.literals()
	isMark := func(r rune) bool {
		isUnit := unicode.Is(unicode.Sc, r) || r == '元'
		return !isUnit && !unicode.IsSpace(r) && !strings.ContainsRune(usual, r)
	}
	return negative.colour != positive.colour && !strings.ContainsFunc(negative.literals(), isMark)
}

// literals returns the fixed texts of the section.
func (s *section) literals() string {
	var b strings.Builder
	for _, t := range s.tokens {
		if t.code == "" {
			b.WriteString(t.text)
		}
	}
	return b.String()
}

// choose returns the section for a value, and whether a minus sign must be added.
func (f *format) choose(value float64) (s *section, signed bool) {
	for i := range f.numbers {
		s = &f.numbers[i]
		operator := s.operator
		switch last := i == len(f.numbers)-1; {
		case operator != "":
		case last && i == 1 && f.numbers[0].operator == "":
			operator = "<"
		case last:
			return s, true
		case i == 1:
			operator = "<"
		case len(f.numbers) == 2:
			operator = ">="
		default:
			operator = ">"
		}
		if strings.Contains(operator, []string{"<", "=", ">"}[1+cmp.Compare(value, s.operand)]) {
			// A section that is only for negative numbers writes its own sign.
			return s, strings.Contains(operator, ">") || s.operand > 0
		}
	}
	return nil, false
}

func (f *format) parse() {
	code := cmp.Or(f.code, "General")
	if f.numbers = []section{{}}; len(code) > maxCode {
		f.err = ErrFormat
		return
	}
	for prefix, system := range systemCodes {
		if strings.HasPrefix(strings.ToLower(code), prefix) {
			code = system
		}
	}
	for _, word := range formatToken.FindAllString(code, -1) {
		if word == ";" {
			f.numbers = append(f.numbers, section{})
		} else if !f.numbers[len(f.numbers)-1].add(word) {
			f.err = ErrFormat
		}
	}
	if last := len(f.numbers) - 1; last == 3 || f.numbers[last].index("@") >= 0 {
		text := f.numbers[last]
		if f.text, f.numbers = &text, f.numbers[:last]; last == 0 {
			f.numbers = []section{{tokens: []token{{code: "general"}}}}
		}
	}
}

// add appends a word of the format's code, and reports whether it is supported.
func (s *section) add(word string) bool {
	t, code := token{text: word}, strings.ToLower(word)
	switch {
	case word[0] == '_', word[0] == '*':
		return true
	case word[0] == '"':
		t.text = strings.Trim(word, `"`)
	case word[0] == '\\', word[0] == '!' && len(word) > 1:
		t.text = word[1:]
	case dateCode.MatchString(code):
		t.code, s.isDate = code, true
	case word[0] == '[':
		return s.addBracket(word)
	case code == "general", code == "g/通用格式":
		t.code = "general"
	case code == "e", code == "g", code == "b", code == "@" && s.index("@") >= 0: // other calendars
		return false
	case code == "e+", code == "e-", len(code) == 1 && strings.Contains("0#?.,%/@", code):
		t.code = code
	}
	s.tokens = append(s.tokens, t)
	return true
}

// addBracket handles a condition, a currency with a locale, a kind of numerals, or a colour.
func (s *section) addBracket(word string) bool {
	code := strings.ToLower(strings.Trim(word, "[]"))
	switch m := condition.FindStringSubmatch(word); {
	case m != nil:
		operand, err := strconv.ParseFloat(m[2], 64)
		s.operator, s.operand = m[1], operand
		return err == nil
	case strings.HasPrefix(code, "$"):
		currency, locale, _ := strings.Cut(word[2:len(word)-1], "-")
		s.tokens = append(s.tokens, token{text: currency})
		id, err := strconv.ParseUint(locale, 16, 32)
		if s.language = int(id & 0x3ff); err != nil && locale != "" {
			s.language = cmp.Or(map[string]int{"zh": chinese, "en": english}[locale[:min(2, len(locale))]], -1)
		}
		return id>>16&0xff <= 2 && id>>24 <= 1 // the Gregorian calendar, and Western digits
	case strings.HasPrefix(code, "dbnum"):
		s.numerals = chineseNumerals[code]
		return s.numerals != nil
	}
	s.colour = code
	return true
}

func (s *section) index(codes ...string) int {
	return slices.IndexFunc(s.tokens, func(t token) bool { return slices.Contains(codes, t.code) })
}

// fill returns the section's literal texts, with value in the place of a code.
func (s *section) fill(code, value string) string {
	var b strings.Builder
	for _, t := range s.tokens {
		if t.code == code {
			t.text = value
		}
		b.WriteString(t.text)
	}
	return b.String()
}
