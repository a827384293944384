package wording

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/feature/billing"
)

// A Currency is the policy's key of that name, or "". It formats amounts for people, but not for exports.
type Currency string

// Total rounds a sum to two decimals.
func (c Currency) Total(a billing.Amount) string {
	cent := billing.AmountOf(0.01)
	half := cent / 2
	if a < 0 {
		half = -half
	}
	return c.Price((a + half) / cent * cent)
}

// Price keeps every digit. A symbol such as ¥ stands before the number, and a name after it.
func (c Currency) Price(a billing.Amount) string {
	digits, negative := strings.CutPrefix(a.String(), "-")
	whole, decimals, _ := strings.Cut(digits, ".")
	units, _ := strconv.ParseUint(whole, 10, 64) // String returns only digits.
	text := FormatNumber(units) + "." + decimals
	if last, _ := utf8.DecodeLastRuneInString(string(c)); unicode.Is(unicode.Sc, last) {
		text = string(c) + text
	} else if c != "" {
		text = fmt.Sprintf("%s\u00a0%s", text, c)
	}
	if negative {
		return "-" + text
	}
	return text
}
