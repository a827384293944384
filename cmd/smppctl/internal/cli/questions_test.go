package cli

import (
	"strings"
	"testing"
)

func TestReadPasswordIsBounded(t *testing.T) {
	if _, err := ReadPassword(strings.NewReader(strings.Repeat("x", 257))); err == nil {
		t.Error("readPassword accepted 257 bytes, want an error")
	}
	if got, err := ReadPassword(strings.NewReader("päss wörd\r\n")); err != nil || got != "päss wörd" {
		t.Errorf("unexpected result: output = %q, error = %v", got, err)
	}
}

func TestReadPasswordDropsOnlyTheFileEncoding(t *testing.T) {
	for input, want := range map[string]string{
		"pw\r\n\r\n \t\n\n":              "pw",
		"\uFEFFpw\r\n":                   "pw",
		"\xff\xfep\x00w\x00\r\x00\n\x00": "pw",
		"\xc3\xdc\xc2\xeb\n":             "\xc3\xdc\xc2\xeb",
		"\"ａ\" #1 \n":                    "\"ａ\" #1 ",
	} {
		if got, err := ReadPassword(strings.NewReader(input)); got != want || err != nil {
			t.Errorf("readPassword(%q) = %q, %v; want %q", input, got, err, want)
		}
	}
}
