package wording

import (
	"strings"
	"testing"

	"smppbridge/bridge/feature/billing"
)

func TestTotalsAreRoundedAndPricesAreNot(t *testing.T) {
	for _, c := range []struct {
		currency     Currency
		amount       float64
		total, price string
	}{
		{"", 0, "0.00", "0.00"},
		{"¥", 0.045, "¥0.05", "¥0.045"},
		{"HK$", 1234567.894999, "HK$1,234,567.89", "HK$1,234,567.894999"},
		{"CNY", 999.995, "1,000.00 CNY", "999.995 CNY"},
		{"元", -0.005, "-0.01 元", "-0.005 元"},
	} {
		a := billing.AmountOf(c.amount)
		got := strings.ReplaceAll(c.currency.Total(a)+"|"+c.currency.Price(a), "\u00a0", " ")
		if want := c.total + "|" + c.price; got != want {
			t.Errorf("total and price of %v in %q = %s, want %s", c.amount, c.currency, got, want)
		}
	}
}
