package console

import (
	"net/http"
	"strings"
	"testing"
)

func TestExplainShowsMatchedAndSentValues(t *testing.T) {
	for match, want := range map[string][]string{
		`{"params":"all","sent_params":"some"}`: {"Parameters", "all", "Parameters as sent", "some"},
		`{"params":"all"}`:                      {"Parameters", "all"},
	} {
		r, out := requestWith(t, "text=x", map[string]string{"/v1/explain": `{"match":` + match + `}`}, http.StatusOK)
		if err := explainPage(r); err != nil {
			t.Fatal(err)
		}
		page := out.Body.String()
		for _, text := range want {
			if !strings.Contains(page, ">"+text+"</d") {
				t.Errorf("%s: the page lacks %q", match, text)
			}
		}
		if got := 2 * strings.Count(page, "<dt>Parameters"); got != len(want) {
			t.Errorf("%s: %d labels and values, want %d", match, got, len(want))
		}
	}
}
