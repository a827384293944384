package configs

import "testing"

func TestCurrencyIsAShortName(t *testing.T) {
	for name, want := range map[string]bool{
		"": true, "CNY": true, "￥": true, "人民币": true, "HK$": true, "0.045": false, "<b>": false,
		"一二三四五六七八": true, "renminbis": false,
	} {
		if got := validCurrency(name); got != want {
			t.Errorf("currency %q is valid: %t, want %t", name, got, want)
		}
	}
}
