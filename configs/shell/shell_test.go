package shell

import "testing"

func TestQuote(t *testing.T) {
	for word, want := range map[string]string{
		"/etc/短信/a-1.yaml": "/etc/短信/a-1.yaml",
		"shop:+86":         "shop:+86",
		"":                 "''",
		"a b":              "'a b'",
		"a\n":              "'a\n'",
		"it's":             `'it'\''s'`,
		"$HOME":            "'$HOME'",
		"~/*.crt":          "'~/*.crt'",
		"a;b":              "'a;b'",
	} {
		if got := Quote(word); got != want {
			t.Errorf("Quote(%q) = %s, want %s", word, got, want)
		}
	}
}
