package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/cmd/internal/wording"
)

func TestControlCharactersArePrintedAsText(t *testing.T) {
	const escaped = `a\u001b]0;x\u0007\u009b2J\u202e\u007fb`
	answer := strings.ReplaceAll(`{"leader":"X","left":"X","node":"X","brakes":[{"by":"X","reason":"X"}],"routes":[{"account":"X"}]}`,
		"X", "a\\u001b]0;x\\u0007\u009b2J\u202e\u007fb")
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) }))
	defer node.Close()
	for _, command := range []string{"brakes", "brakes --json", "routes", "status", "cluster status", "cluster transfer", "cluster leave"} {
		out, err := runCommand(t, "", append(strings.Fields(command), "--http", node.URL)...)
		if err != nil || !strings.Contains(out, escaped) || strings.ContainsAny(out, "\x1b\a\u009b\u202e\x7f") {
			t.Errorf("smppctl %s: output = %q, error = %v; want the escaped text %s and no control characters", command, out, err, escaped)
		}
	}
}

func TestEscapingWriterJoinsSplitCharacters(t *testing.T) {
	var out strings.Builder
	w := &escapingWriter{out: &out}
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
	table := newTable(&out)
	for _, name := range []string{"NAME", "速通银行", "Ａ，", "e\u0301", "a\tb", "a\nb"} {
		table.rowf("%s\t%d", name, 1)
	}
	table.rowf("a long heading")
	table.rowf("a\t\tb")
	want := "NAME      1\n速通银行  1\nＡ，      1\ne\u0301         1\na\\u0009b  1\na\\u000ab  1\na long heading\na    b\n"
	if err := table.Flush(); err != nil || out.String() != want {
		t.Errorf("error = %v, table:\n%swant table:\n%s", err, out.String(), want)
	}
}

func TestTableTranslatesOnlyTheFormat(t *testing.T) {
	var out strings.Builder
	table := newTable(&out)
	table.words = wording.Languages()["zh"]
	table.rowf("paused\t%s", "wrong password")
	if err := table.Flush(); err != nil || out.String() != "已暂停  wrong password\n" {
		t.Errorf("error = %v, table = %q, want a Chinese heading and the argument unchanged", err, out.String())
	}
}
