package cli

import (
	"strings"
	"testing"
)

func TestEscapingWriterJoinsSplitCharacters(t *testing.T) {
	var out strings.Builder
	w := &EscapingWriter{Out: &out}
	for _, b := range []byte("银行\t\u009b\x9b\r😀\n") {
		if _, err := w.Write([]byte{b}); err != nil {
			t.Fatal(err)
		}
	}
	if want := "银行\t" + `\u009b\x9b\u000d` + "😀\n"; out.String() != want {
		t.Errorf("output = %q, want %q", out.String(), want)
	}
}

func TestTableStaysAligned(t *testing.T) {
	var out strings.Builder
	table := NewTable(&out)
	for _, name := range []string{"NAME", "速通银行", "Ａ，", "e\u0301", "a\tb", "a\nb"} {
		table.Rowf("%s\t%d", name, 1)
	}
	table.Rowf("a long heading")
	table.Rowf("a\t\tb")
	want := "NAME      1\n速通银行  1\nＡ，      1\ne\u0301         1\na\\u0009b  1\na\\u000ab  1\na long heading\na    b\n"
	if err := table.Flush(); err != nil || out.String() != want {
		t.Errorf("error = %v, table:\n%swant table:\n%s", err, out.String(), want)
	}
}
