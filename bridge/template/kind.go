package template

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/configs/i18n"
)

// A Kind is the set of characters that are allowed in a variable's value.
//
// Alibaba Cloud's SMS API (Dysmsapi) has its own variable types, called attributes. An exported
// Kind can stand for several attributes, and can allow more characters than they do. Use
// [ParseRule] to get the exact rule of one attribute.
type Kind uint8

// These are the possible values of Kind. The names in parentheses are Alibaba Cloud's
// attributes.
const (
	Any    Kind = iota // any character that the API accepts in a variable (others, address, user_nick, …)
	Digits             // 0 to 9 (numberCaptcha, verifyTime)
	Alnum              // ASCII letters and digits (characterWithNumber2, other_number2, …)
	Number             // digits and the characters ".,+-" (money)
	Time               // a date or a time, in digits or Chinese (time)
	Phone              // digits, "+" and "-" (phone_number2)
	Name               // letters of any language, spaces and the characters "·.-'" (name)
	Free               // any text, even characters that the API rejects

	// Each of the following kinds corresponds to exactly one attribute.
	nationalPhone  // like Phone, but a "+86" prefix is removed before sending
	trackingNumber // same characters as Alnum
	unitName       // Chinese characters and full-width parentheses
	pickUpCode     // digits, "-" and "_"
	emailAddress   // ASCII letters, digits and @ . _ + - *
	decimal        // an unsigned amount (money); thousands separators are removed before sending

	kinds        // number of kinds
	generalKinds = Free + 1
)

// Lengths of a value, in characters.
const (
	defaultMin     = 1
	defaultMax     = 35   // the API's length limit for most variables
	maxValueLength = 1000 // highest allowed VarRule.Max, and the default maximum for Free
)

// A VarRule defines the valid values of a variable. Lengths are in characters, not bytes. If
// Min is 0, the minimum is 1. If Max is 0, the maximum is 1000 for the kind Free and 35 for
// other kinds.
type VarRule struct {
	Kind Kind
	Min  int
	Max  int
}

// DefaultRule returns the rule for variables without an explicit rule: 1 to 35 characters of
// kind Any.
func DefaultRule() VarRule { return VarRule{Kind: Any, Min: defaultMin, Max: defaultMax} }

// kindNames are the names of the kinds in a policy file.
var kindNames = [kinds]string{"any", "digits", "alnum", "number", "time", "phone", "name", "free",
	"phone_number2", "tracking_number", "unit_name", "pick_up_code", "email_address", "decimal"}

// String returns the kind's name, which [ParseKind] accepts.
func (k Kind) String() string {
	if k < kinds {
		return kindNames[k]
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

// ParseKind returns the kind named s, such as "digits". It also accepts the name of an Alibaba
// Cloud attribute, such as "numberCaptcha".
func ParseKind(s string) (Kind, error) {
	for k, name := range kindNames {
		if s == name {
			return Kind(k), nil
		}
	}
	if r, ok := attributes[s]; ok {
		return r.Kind, nil
	}
	return Any, i18n.Errorf("unknown kind %q (one of %s, or an attribute such as numberCaptcha)",
		s, strings.Join(kindNames[:generalKinds], ", "))
}

// kindCharacters describes the characters that each kind allows.
var kindCharacters = [kinds]string{
	Any:            "characters",
	Digits:         "digits",
	Alnum:          "ASCII letters or digits",
	Number:         "characters of a number (digits and . , + -)",
	Time:           "characters of a date or time, in digits or Chinese",
	Phone:          "characters of a phone number (digits, + and -)",
	Name:           "characters of a name (letters, spaces and · . - ')",
	Free:           "characters",
	nationalPhone:  "characters of a phone number (5 to 13 digits, and optional hyphens)",
	trackingNumber: "ASCII letters or digits (a value with letters must begin with a letter)",
	unitName:       "Chinese characters or full-width parentheses",
	pickUpCode:     "digits, hyphens or underscores",
	emailAddress:   "characters that form an e-mail address",
	decimal:        "characters of an amount without a sign, such as 1234.50 or 1,234.50",
}

// Describe returns the rule in words, such as "4 to 6 digits".
func (r VarRule) Describe() string {
	r, err := r.withDefaults()
	switch {
	case err != nil:
		return err.Error()
	case r.Min == r.Max:
		return fmt.Sprintf("%d %s", r.Min, kindCharacters[r.Kind])
	}
	return fmt.Sprintf("%d to %d %s", r.Min, r.Max, kindCharacters[r.Kind])
}

// withDefaults returns the rule with its defaults filled in. It returns an error if the rule is
// invalid.
func (r VarRule) withDefaults() (VarRule, error) {
	if r.Min == 0 {
		r.Min = defaultMin
	}
	if r.Max == 0 {
		r.Max = defaultMax
		if r.Kind == Free {
			r.Max = maxValueLength
		}
	}
	switch {
	case r.Kind >= kinds:
		return r, i18n.Errorf("unknown kind %d", r.Kind)
	case r.Min < 0:
		return r, i18n.Errorf("min %d is negative", r.Min)
	case r.Max < r.Min:
		return r, i18n.Errorf("max %d is less than min %d", r.Max, r.Min)
	case r.Max > maxValueLength:
		return r, i18n.Errorf("max %d is more than %d", r.Max, maxValueLength)
	}
	return r, nil
}

// accepts reports whether v has only allowed characters and a valid length.
func (r VarRule) accepts(v string) bool {
	if len(v) < r.Min || len(v) > r.Max*utf8.UTFMax {
		return false
	}
	n := 0
	for i := 0; i < len(v); n++ {
		if c := v[i]; c < utf8.RuneSelf {
			if !r.Kind.hasASCII(c) {
				return false
			}
			i++
			continue
		}
		if k := r.Kind; (k == Any || k == Free || k == Name) && i+2 < len(v) && isHan(v[i], v[i+1], v[i+2]) {
			i += 3
			continue
		}
		c, size := utf8.DecodeRuneInString(v[i:])
		if !r.Kind.hasWide(c, size) {
			return false
		}
		i += size
	}
	return r.Min <= n && n <= r.Max
}

// isHan reports whether three bytes are the UTF-8 encoding of a character from U+5000 to
// U+8FFF. This range contains most common Chinese characters. The test is faster than decoding
// the character.
func isHan(a, b, c byte) bool {
	return 0xE5 <= a && a <= 0xE8 && b&0xC0 == 0x80 && c&0xC0 == 0x80
}

// asciiKinds[c] has bit k set if kind k allows the ASCII character c. The table has 256
// entries, so any byte is a valid index.
var asciiKinds = func() (table [256]uint16) {
	const (
		digits  = "0123456789"
		letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	)
	for c := range utf8.RuneSelf {
		table[c] = 1<<Any | 1<<Free
	}
	for kind, set := range map[Kind]string{
		Digits: digits,
		Alnum:  digits + letters,
		Number: digits + ".,+-",
		Time:   digits + "-/:.,~() TZ",
		Phone:  digits + "+-",
		Name:   letters + " .-'",

		nationalPhone:  digits + "+-",
		trackingNumber: digits + letters,
		pickUpCode:     digits + "-_",
		emailAddress:   digits + letters + "@._+-*",
		decimal:        digits + ".,",
	} {
		for _, c := range []byte(set) {
			table[c] |= 1 << kind
		}
	}
	return table
}()

// wideTime reports whether c is a non-ASCII character used in Chinese dates and times.
func wideTime(c rune) bool {
	switch c {
	case '年', '月', '日', '号', '时', '点', '分', '秒', '钟', '刻', '半', '整',
		'零', '〇', '一', '二', '两', '三', '四', '五', '六', '七', '八', '九', '十', '初', '廿',
		'今', '明', '后', '昨', '前', '天', '上', '下', '中', '午', '早', '晚', '夜', '间', '凌', '晨', '傍',
		'周', '星', '期', '礼', '拜', '至', '到', '起', '止',
		'：', '～', '—', '－', '，', '、', '（', '）':
		return true
	}
	return false
}

// hasASCII reports whether c is an ASCII character that the kind allows.
func (k Kind) hasASCII(c byte) bool { return asciiKinds[c]&(1<<k) != 0 }

// hasWide reports whether the kind allows the non-ASCII character c. The arguments are the
// results of utf8.DecodeRune. Invalid UTF-8 is never allowed, because JSON cannot represent it.
func (k Kind) hasWide(c rune, size int) bool {
	switch {
	case c == utf8.RuneError && size <= 1:
		return false
	case k == Free:
		return true
	case k == Any:
		return !refusedRune(c)
	case k == Name:
		return 0x4E00 <= c && c <= 0x9FFF || c == '·' || c == '•' || unicode.IsLetter(c)
	case k == Time:
		return wideTime(c)
	case k == unitName:
		return unicode.Is(unicode.Han, c) || c == '（' || c == '）'
	}
	return false
}

// has reports whether the kind allows c. The arguments are the results of utf8.DecodeRune.
func (k Kind) has(c rune, size int) bool {
	if c < utf8.RuneSelf {
		return k.hasASCII(byte(c))
	}
	return k.hasWide(c, size)
}

// isPhone reports whether values of the kind are phone numbers.
func (k Kind) isPhone() bool { return k == Phone || k == nationalPhone }

// disjoint reports whether the two kinds have no character in common.
func (k Kind) disjoint(other Kind) bool {
	if k.wide() && other.wide() {
		return false
	}
	for _, set := range asciiKinds {
		if set&(1<<k) != 0 && set&(1<<other) != 0 {
			return false
		}
	}
	return true
}

// wide reports whether the kind allows non-ASCII characters. Any two such kinds have some
// Chinese characters in common.
func (k Kind) wide() bool {
	switch k {
	case Any, Free, Name, Time, unitName:
		return true
	}
	return false
}
