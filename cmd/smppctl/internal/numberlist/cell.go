package numberlist

import (
	"regexp"
	"strconv"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

var (
	errExponent = i18n.Errorf("the number is in scientific notation and has lost digits; format the column as text and export it again")
	errLength   = i18n.Errorf("the number has too few or too many digits")
	errNoNumber = i18n.Errorf("this is not a mobile number; write a number of another country with + and its country code")
	errTrailing = i18n.Errorf("it is unclear whether the last digits belong to the number; remove the spaces, or put a comma after the number")
	errUnclear  = i18n.Errorf("it is unclear which values are phone numbers; write them with + and their country code")
)

var (
	zeroFraction = regexp.MustCompile(`^(\+?\d{7,})[.,]0+$`)
	fraction     = regexp.MustCompile(`^-?\d{5,}\.\d+$`)
	thousands    = regexp.MustCompile(`^(\d{1,3}(?:[,.' ]\d{3}){2,})(?:[.,]00?)?$`)
	exponent     = regexp.MustCompile(`^(\d)(?:[.,](\d+))?[eE]\+?(\d+)$`)
	date         = regexp.MustCompile(`^(?:(?:19|20)\d\d(?:[-.]\d\d?[-.]\d\d?|[01]\d[0-3]\d(?:\d{6})?)(?:T\d+)?|\d\d?[-.]\d\d?[-.](?:19|20)\d\d)$`)
	numeric      = regexp.MustCompile(`^\(?\+?[\d ().-]*$`)
	// shortForeign matches valid international numbers that have fewer than 11 digits,
	// including the country code.
	shortForeign = regexp.MustCompile(`^(?:(?:4[57]|53|6[45]|95)\d{8}|(?:29[089]|247|376|50[08]|67[27]|68[1-8]|690)\d{5,6}|` +
		`(?:220|23[0189]|24[1568]|269|29[17]|354|372|423|50[17]|59[279]|67[3-9]|68[056]|69[12]|96[01])\d{7})$`)
	// completeForeign matches a complete foreign number. It covers only countries whose mobile
	// numbers have a fixed length.
	completeForeign = regexp.MustCompile(`^(?:\+|00)(?:(?:1|7|20|44|63|81|9[012])0?[1-9]\d{9}|` +
		`(?:27|3[1-4]|4[168]|6[16]|84|886|966|971)0?[1-9]\d{8}|(?:4[57]|65|85[23])0?[1-9]\d{7})$`)
	// trailingGroup matches a number that ends with a short group of digits, as in "13512340000
	// 3". That group may be a separate value, such as a count.
	trailingGroup = regexp.MustCompile(`^(.*\d{5}) \d{1,4}$|^(.*\d{4}) \d\d$|^(.*\d\d) \d$`)
	// remark matches the start of a remark in brackets after a number, as in
	// "13512340000(home)".
	remark = regexp.MustCompile(`(\d)\((\pL)`)
	// damaged matches a malformed phone number of mainland China. The number may have a wrong
	// length, an exponent, or masked or mistyped digits.
	damaged = regexp.MustCompile(`^(?:\+?86)?1(?:[3-9][\d*xXoOl]{8,10}|[.,][3-9]\d*[eE]\+?10)$|^\+\d{7}`)
)

// A value with fewer than fewestDigits digits is never treated as a phone number.
const fewestDigits = 7

// Clean normalizes a phone number that was typed by hand or exported from a spreadsheet. It
// removes quotes, separators and a trailing ".0", and converts full-width digits. It returns an
// error for a number in scientific notation that has lost digits. It does not check that the
// result is a valid phone number.
func Clean(s string) (string, error) {
	s = strings.Trim(textfile.Fold(s), " \t\"'`=,;")
	if countDigits(s) == len(s) {
		return s, nil
	}
	if m := exponent.FindStringSubmatch(s); m != nil {
		if power, _ := strconv.Atoi(m[3]); power != len(m[2]) {
			return s, errExponent
		}
		return m[1] + m[2], nil
	}
	if m := zeroFraction.FindStringSubmatch(s); m != nil {
		return m[1], nil
	}
	if m := thousands.FindStringSubmatch(s); m != nil {
		return withoutSeparators(m[1]), nil
	}
	if numeric.MatchString(s) && !fraction.MatchString(s) {
		return withoutSeparators(strings.Replace(s, "(0)", "", 1)), nil
	}
	return s, nil
}

func withoutSeparators(s string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" ().-,'", r) {
			return -1
		}
		return r
	}, s)
}

func countDigits(s string) (n int) {
	for _, r := range s {
		if r >= '0' && r <= '9' {
			n++
		}
	}
	return n
}

// A cell is the result of parsing one field of a phone number list. The cell is zero if the
// field holds something else, such as a word or a date.
type cell struct {
	numbers []string
	err     error
	certain bool // clearly meant as a phone number, though possibly invalid
}

func (c cell) isText() bool { return len(c.numbers) == 0 && c.err == nil }

// readCell finds the phone numbers in a field. The field may also hold names, dates and ids.
func readCell(field, country string) cell {
	if countDigits(field) == 0 {
		return cell{}
	}
	if countDigits(field) == len(field) || thousands.MatchString(field) || exponent.MatchString(field) {
		return readValue(field, country)
	}
	var certain, other cell
	for _, value := range splitValues(field, country) {
		c, sum := readValue(value, country), &other
		if c.certain {
			sum, certain.certain = &certain, true
		}
		sum.numbers = append(sum.numbers, c.numbers...)
		if sum.err == nil {
			sum.err = c.err
		}
	}
	switch {
	case len(other.numbers) > 0 && len(other.numbers)+len(certain.numbers) > 1:
		return cell{err: errUnclear, certain: certain.certain}
	case certain.certain:
		return certain
	}
	return other
}

// splitValues splits a field into words. A number with spaces, such as "135 1234 0000", stays
// one word.
func splitValues(field, country string) (values []string) {
	const longest = 64 // bytes; far above any phone number
	ends := func(r rune) bool { return r > '~' || strings.ContainsRune(",;/|:[]<>\t\n", r) }
	isGroup := func(s string) bool { return numeric.MatchString(s) && !date.MatchString(s) }
	for part := range strings.FieldsFuncSeq(remark.ReplaceAllString(field, "$1,$2"), ends) {
		value := ""
		for word := range strings.FieldsSeq(part) {
			word = strings.Trim(word, `"'`)
			if len(value) > longest && strings.Contains(value[:longest], " ") && len(word) < 10 && countDigits(word) == len(word) {
				continue // the value is invalid already, and checking it for each group takes quadratic time
			}
			if value != "" && len(value) <= longest && isGroup(value) && isGroup(word) && continues(value, word, country) {
				value += " " + word
				continue
			}
			values, value = append(values, value), word
		}
		values = append(values, value)
	}
	return values
}

// continues reports whether a group of digits is the next part of a phone number. For example,
// the group "0000" continues the start "135 1234".
func continues(start, group, country string) bool {
	const whole = 10 // a group with this many digits is a separate number
	digits := withoutSeparators(start)
	single := !strings.Contains(start, " ")
	switch {
	case strings.Contains(group, "+"), single && countDigits(start) >= whole, completeForeign.MatchString(digits):
		return false
	case strings.HasPrefix(digits, "+"):
		return !strings.HasPrefix(digits, "+86") || !provider.IsMainlandMobile(digits[3:])
	}
	c := readValue(start, country)
	return countDigits(group) < whole && (!c.certain || c.err != nil)
}

// readValue parses a value that contains at most one phone number.
func readValue(value, country string) cell {
	s, err := Clean(value)
	if err != nil {
		return cell{err: err, certain: damaged.MatchString(s)}
	}
	if countDigits(s) < fewestDigits || date.MatchString(strings.Trim(value, "()")) {
		return cell{}
	}
	phone, err := policy.NormalizePhone(s, 0, country)
	switch {
	case err != nil || strings.Contains(s, "."):
		return cell{err: errNoNumber, certain: damaged.MatchString(s)}
	case phone[0] == '1' && len(phone) != 11: // numbers of mainland China and North America have 11 digits
		return cell{err: errLength, certain: damaged.MatchString(s)}
	case hasTrailingGroup(value) && !completeForeign.MatchString("+"+phone) && !provider.IsMainlandMobile(phone):
		return cell{err: errTrailing, certain: s[0] == '+'}
	case s[0] == '+' || provider.IsMainlandMobile(phone) || hasKnownLength(phone):
		return cell{numbers: []string{s}, certain: true}
	case phone == s && len(s) < 11 && !shortForeign.MatchString(s): // too short: probably an id or an incomplete phone number
		return cell{err: errNoNumber}
	}
	return cell{numbers: []string{s}}
}

// hasTrailingGroup reports whether the value could be a complete phone number even without its
// last group of digits.
func hasTrailingGroup(value string) bool {
	if !strings.Contains(value, " ") { // The pattern is slow.
		return false
	}
	m := trailingGroup.FindStringSubmatch(value)
	return m != nil && countDigits(m[1]+m[2]+m[3]) >= 11
}

// hasKnownLength reports whether a normalized number belongs to Hong Kong, Macau, Taiwan or
// Singapore.
func hasKnownLength(phone string) bool {
	switch phone[:3] {
	case "852", "853", "886":
		return true // NormalizePhone has checked the length
	case "658", "659":
		return len(phone) == 10
	}
	return false
}
