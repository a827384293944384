package wording

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestLines(t *testing.T) {
	zh := wordingFor(t, "zh")
	for line, want := range map[string]string{
		"3 of 10":                    "3 / 10",
		"an unknown part of a line":  "an unknown part of a line",
		"paused is ready":            "paused 已就绪", // A name stays.
		"1 of 2 in use; b is paused": "2 个通道中 1 个可用; b 已暂停",

		"route main: the API accepts credentials.default": "通道 main：credentials.default 已通过 API 验证",
	} {
		if got := zh.Line(line); got != want {
			t.Errorf("Line(%q) = %q, want %q", line, got, want)
		}
	}
}

// A changed English sentence would silently lose its translation.
func TestTranslatedLinesExistInTheSource(t *testing.T) {
	var source string
	for _, pattern := range []string{"../../smppctl/*.go", "../../smppctl/internal/doctor/*.go", "../../../bridge/accounts/*.go"} {
		names, _ := filepath.Glob(pattern) // The pattern is valid.
		for _, name := range names {
			if text, err := os.ReadFile(name); err == nil && !strings.HasSuffix(name, "_test.go") {
				source += strings.ReplaceAll(string(text), `\"`, `"`)
			}
		}
	}
	for key, pair := range readWords() {
		// The program joins some lines from several sentences, and adds plurals.
		parts := strings.Split(placeholder.ReplaceAllString(pair[0], ". "), ". ")
		longest := strings.TrimSuffix(strings.Trim(slices.MaxFunc(parts, func(a, b string) int { return len(a) - len(b) }), " .,:;()"), "s")
		if strings.HasPrefix(key, "line.") && len(longest) > 20 && !strings.Contains(source, longest) {
			t.Errorf("no source file has the text of %s: %q", key, longest)
		}
	}
}
