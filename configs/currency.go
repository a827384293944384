package configs

import (
	"regexp"
	"unicode/utf8"
)

const maxCurrency = 8 // characters

// currencyShape leaves the length to validCurrency, because a count would copy the Unicode tables for
// each repetition.
var currencyShape = regexp.MustCompile(`^[\pL\p{Sc}.]*$`)

func validCurrency(name string) bool {
	return utf8.RuneCountInString(name) <= maxCurrency && currencyShape.MatchString(name)
}

func (c *policyCheck) checkCurrency() {
	if !validCurrency(c.Currency) {
		c.addf("currency", "%s is not a currency; allowed: up to 8 letters or symbols, such as CNY or ¥", quote(c.Currency))
	}
}
