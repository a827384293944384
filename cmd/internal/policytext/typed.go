package policytext

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/configs/textfile"
)

// typedPrice allows the sign or the name of the yuan around a number.
var typedPrice = regexp.MustCompile(`^[¥￥]?\s*(\d{1,6}(?:\.\d*)?|\.\d+)\s*(?:元(?:/条)?)?$`)

// ParsePrice reads the price of a segment as people type it. An empty text gives 0, which is no price.
func ParsePrice(text string) (price float64, ok bool) {
	text = strings.TrimSpace(strings.ReplaceAll(textfile.Fold(text), "。", "."))
	m := typedPrice.FindStringSubmatch(text)
	if m == nil {
		return 0, text == ""
	}
	price, err := strconv.ParseFloat(m[1], 64)
	return price, err == nil
}

// maxPassword is the length of the longest password that a bind can carry, in octets.
const maxPassword = 64

// IsPassword reports whether a client's existing password can be kept.
func IsPassword(text string) bool {
	unusable := func(c rune) bool { return unicode.IsControl(c) || c == utf8.RuneError }
	return text != "" && len(text) <= maxPassword && !strings.ContainsFunc(text, unusable)
}
