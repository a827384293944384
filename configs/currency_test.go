package configs

import "testing"

func TestCurrencyIsAShortName(t *testing.T) {
	for name, want := range map[string]bool{"": true, "CNY": true, "￥": true, "人民币": true, "HK$": true, "0.045": false, "<b>": false, "yuanrenminbi": false} {
		if got := currencyName.MatchString(name); got != want {
			t.Errorf("currency %q is valid: %t, want %t", name, got, want)
		}
	}
}
