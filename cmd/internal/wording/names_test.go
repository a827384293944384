package wording

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// englishName matches a capitalized name in quotes, or after the word "page".
	englishName = regexp.MustCompile(`[“"]([A-Z][a-z][^”":]*)[”"]|\bpages? ([A-Z][a-z]+)`)
	// pageName matches the quoted name of a page, in either language.
	pageName = regexp.MustCompile(`“([^”]+)”页|"([A-Z][^"]+)"\spage|\bpage\s\[?"([^"]+)"`)
)

func namesIn(text string, pattern *regexp.Regexp) (names []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		names = append(names, strings.Join(match[1:], ""))
	}
	return names
}

// keysOf returns the keys whose whole text is the name. The console adds "…" to some buttons.
func (l *Language) keysOf(name string) (keys []string) {
	for key, text := range l.words {
		if text == name || text+"…" == name {
			keys = append(keys, key)
		}
	}
	return keys
}

func TestAdviceUsesRealNames(t *testing.T) {
	t.Parallel()
	en, zh := ForConsole()[English], ForConsole()["zh"]
	for key, text := range en.words {
		if strings.Contains(text, "the manual's") || strings.Contains(text, "The manual's") {
			continue // It names no part of the console.
		}
		isInChinese := func(label string) bool { return strings.Contains(zh.Text(key), zh.Text(label)) }
		for _, name := range namesIn(text, englishName) {
			if labels := en.keysOf(name); len(labels) == 0 {
				t.Errorf("%s names %q, which is no page, heading or button", key, name)
			} else if !slices.ContainsFunc(labels, isInChinese) {
				t.Errorf("%s names %q, but its Chinese lacks “%s”", key, name, zh.Text(labels[0]))
			}
		}
		for _, name := range namesIn(zh.Text(key), pageName) {
			if len(zh.keysOf(name)) == 0 {
				t.Errorf("%s names the page %q, which the console lacks", key, name)
			}
		}
	}
}

func TestManualUsesTheNamesOfTheConsole(t *testing.T) {
	t.Parallel()
	withFormerNames := []string{"upgrade.md", "first-release.md"}
	for code, l := range ForConsole() {
		files, _ := filepath.Glob("../../manual/" + code + "/*.md")
		var manual strings.Builder
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Contains(withFormerNames, filepath.Base(file)) {
				manual.Write(text)
			}
		}
		for _, name := range namesIn(manual.String(), pageName) {
			if len(l.keysOf(name)) == 0 {
				t.Errorf("the manual (%s) names the page %q, which the console lacks", code, name)
			}
		}
		heading := l.Text("texts.label")
		if l.Text("nav.move") != heading || !strings.Contains(manual.String(), "\n# "+heading+"\n") {
			t.Errorf("the sidebar or the manual (%s) has another name for the page %q", code, heading)
		}
	}
}

func TestConsoleHasOneNameForKeptMessages(t *testing.T) {
	t.Parallel()
	otherName := regexp.MustCompile(`(?i)kept text|texts? (is|are) kept`)
	for key, text := range ForConsole()[English].words {
		if otherName.MatchString(text) {
			t.Errorf("%s = %q; write \"kept message\", in %[1]s.console if the sentence is released", key, text)
		}
	}
}
