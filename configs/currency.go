package configs

import "regexp"

var currencyName = regexp.MustCompile(`^[\pL\p{Sc}.]{0,8}$`)

func (c *policyCheck) checkCurrency() {
	if !currencyName.MatchString(c.Currency) {
		c.addf("currency", "%s is not a currency; allowed: up to 8 letters or symbols, such as CNY or ¥", quote(c.Currency))
	}
}
