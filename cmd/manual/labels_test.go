package manual

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"smppbridge/cmd/internal/wording"
)

// A reader looks up a label in these tables by the words that the console shows.
func TestTablesExplainTheLabelsOfTheConsole(t *testing.T) {
	for _, table := range []struct {
		page, anchor string
		prefix       string   // of the labels' keys
		except       []string // the keys with that prefix that need no row
	}{
		{"access.md", "roles", "role.", nil},
		{"start.md", "carrier-registration", "registration.", []string{"title", "signature", "mobile", "unicom", "telecom"}},
		{"move.md", "read-the-answer", "move.share.", []string{"sent", "own", "to_add", "in_audit", "to_file", "blocked"}},
	} {
		keys := slices.DeleteFunc(wordKeys(t), func(key string) bool {
			name, hasPrefix := strings.CutPrefix(key, table.prefix)
			return !hasPrefix || slices.Contains(table.except, name)
		})
		if len(keys) == 0 {
			t.Errorf("the console has no labels with the prefix %q", table.prefix)
		}
		for code, l := range wording.ForConsole() {
			page := code + "/" + table.page
			column := firstColumn(t, page, table.anchor)
			for _, key := range keys {
				if !strings.Contains(column, l.Text(key)) {
					t.Errorf("%s#%s has no row for the label %q (%s)", page, table.anchor, l.Text(key), key)
				}
			}
		}
	}
}

// firstColumn returns the first cell of each table row in a section, as plain text. An underscore
// becomes a space, so that `not_submitted` stands for the label "not submitted".
func firstColumn(t *testing.T, page, anchor string) string {
	sections := pages()[page]
	i := slices.IndexFunc(sections, func(s section) bool { return s.anchor == anchor })
	if i < 0 {
		t.Fatalf("%s has no section #%s", page, anchor)
	}
	firstCell := regexp.MustCompile(`(?m)^\|[^|]*`)
	linkMarks := regexp.MustCompile(`\[|\]\(.*?\)`)
	column := strings.Join(firstCell.FindAllString(sections[i].markdown, -1), "\n")
	column = linkMarks.ReplaceAllString(column, "")
	return strings.ReplaceAll(column, "_", " ")
}

// If an English section quotes a label of the console, its translation quotes the console's Chinese label.
func TestChinesePagesQuoteTheLabelsOfTheConsole(t *testing.T) {
	labels := chineseLabels(t)
	quotation := regexp.MustCompile(`"([A-Z][^"]*?)…?"`) // Buttons and pages begin with a capital letter.
	for _, name := range sources(t, "zh") {
		translations := map[string]string{} // by anchor
		for _, s := range pages()[name] {
			translations[s.anchor] = strings.ReplaceAll(s.markdown, "…”", "”")
		}
		for _, english := range pages()["en/"+path.Base(name)] {
			translation := translations[english.anchor]
			isInTranslation := func(label string) bool { return strings.Contains(translation, "“"+label+"”") }
			sentences := codeSpan.ReplaceAllString(unwrap(prose(english)), "")
			for _, m := range quotation.FindAllStringSubmatch(sentences, -1) {
				wanted, isLabel := labels[m[1]]
				if isLabel && !slices.ContainsFunc(wanted, isInTranslation) {
					t.Errorf("%s#%s lacks the console's words for %q: %s", name, english.anchor, m[1], strings.Join(wanted, " or "))
				}
			}
		}
	}
}

// chineseLabels maps each English text of the console to its translations, all without a final "…".
func chineseLabels(t *testing.T) map[string][]string {
	languages := wording.ForConsole()
	labels := map[string][]string{}
	for _, key := range wordKeys(t) {
		english := strings.TrimSuffix(languages["en"].Text(key), "…")
		chinese := strings.TrimSuffix(languages["zh"].Text(key), "…")
		if !slices.Contains(labels[english], chinese) {
			labels[english] = append(labels[english], chinese)
		}
	}
	return labels
}

// wordKeys returns the keys of all words, which package wording does not list.
func wordKeys(t *testing.T) []string {
	names, err := filepath.Glob("../internal/wording/words/*.yaml")
	if len(names) == 0 {
		t.Fatalf("found no files with words; error = %v", err)
	}
	words := map[string]any{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal(text, &words); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	return slices.Sorted(maps.Keys(words))
}
