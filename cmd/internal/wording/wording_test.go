package wording

import (
	"bytes"
	"os"
	"slices"
	"testing"
)

func TestTranslatedErrorPhrasesExistInTheSource(t *testing.T) {
	var source []byte
	for _, name := range sourcesBelow(t, append([]string{"cmd/internal"}, patternSources...)...) {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		source = append(source, text...)
	}
	for _, p := range detailPatterns() {
		for _, phrase := range placeholder.Split(wordingFor(t, "en").Text(p.key), -1) {
			if !bytes.Contains(source, []byte(phrase)) {
				t.Errorf("the Go sources do not contain the error phrase %q; update words/details.yaml", phrase)
			}
		}
	}
}

func TestWordsAreReadAsYAMLReadsThem(t *testing.T) {
	got, want := readWords(), readTable[[2]string]("words/*.yaml")
	for key, pair := range want {
		if got[key] != pair {
			t.Errorf("%s = %q, want %q; write it on one line, with double quotes", key, got[key], pair)
		}
	}
	if len(got) != len(want) {
		t.Errorf("got %d words, want %d", len(got), len(want))
	}
}

func TestWordFilesAreConsistent(t *testing.T) {
	placeholders := func(s string) []string {
		return slices.Compact(slices.Sorted(slices.Values(placeholder.FindAllString(s, -1))))
	}
	for key, pair := range readWords() {
		if !slices.Equal(placeholders(pair[0]), placeholders(pair[1])) {
			t.Errorf("the translations of %s have different placeholders: %q", key, pair)
		}
	}
}
