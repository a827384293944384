package console

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestTranslatedErrorPhrasesExistInTheSource(t *testing.T) {
	w, err := NewWording("zh")
	if err != nil {
		t.Fatal(err)
	}
	var source []byte
	for _, dir := range []string{"bridge", "bridge/*", "cmd/internal/*", "store/journal", "smpp/smpptrace"} {
		names, _ := filepath.Glob("../../../" + dir + "/*.go")
		for _, name := range names {
			text, _ := os.ReadFile(name)
			source = append(source, text...)
		}
	}
	for phrase := range w.language.apiErrors {
		if !bytes.Contains(source, []byte(phrase)) {
			t.Errorf("the Go sources do not contain the error phrase %q; update words/api_errors.yaml", phrase)
		}
	}
}
