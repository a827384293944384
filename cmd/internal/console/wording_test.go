package console

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTranslatedErrorPhrasesExistInTheSource(t *testing.T) {
	w, err := NewWording("zh")
	if err != nil {
		t.Fatal(err)
	}
	var source []byte
	for _, dir := range []string{"bridge", "bridge/*", "cmd/internal/*", "store/journal", "smpp/smpptrace", "smpp", "store", "cluster"} {
		names, _ := filepath.Glob("../../../" + dir + "/*.go")
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			text, _ := os.ReadFile(name)
			source = append(source, text...)
		}
	}
	for phrase := range w.language.apiErrors {
		if !bytes.Contains(source, []byte(phrase)) {
			t.Errorf("the Go sources do not contain the error phrase %q; update words/api_errors.yaml", phrase)
		}
	}
	for _, p := range w.language.details {
		for _, phrase := range placeholder.Split(wordingFor(t, "en").language.t(p.key), -1) {
			if !bytes.Contains(source, []byte(phrase)) {
				t.Errorf("the Go sources do not contain the error phrase %q; update words/details.yaml", phrase)
			}
		}
	}
}
