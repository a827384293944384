package manualtest

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestEveryPackageIsListed(t *testing.T) {
	pages := readFiles(t, ".md")
	packages := map[string]bool{}
	for name := range readFiles(t, ".go") {
		if !strings.HasSuffix(name, "_test.go") && !strings.Contains(name, "/testdata/") {
			packages[path.Dir(name)] = true
		}
	}
	for name := range packages {
		page := "bridge/README.md"
		if rest, ok := strings.CutPrefix(name, "cmd/"); ok {
			parts := strings.Split(rest, "internal/")
			page, name = "cmd/README.md", parts[len(parts)-1]
		}
		if !strings.Contains(pages[page], "`"+name+"`") {
			t.Errorf("%s does not list the package `%s`", page, name)
		}
	}
}

func TestCitedGoFilesExist(t *testing.T) {
	sources := readFiles(t, ".go")
	citation := regexp.MustCompile("[\\s(`]([a-z][\\w/]*\\.go)\\b")
	texts := readFiles(t, ".md")
	delete(texts, "bridge/provider/tencent/FACTS.md") // This page cites files of Tencent's SDK.
	for name, source := range sources {
		if comment, _, ok := strings.Cut(source, "\npackage "); ok {
			texts[name] = comment
		}
	}
	for name, text := range texts {
		for _, file := range matches(citation, text) {
			if file != "main.go" && file != "doc.go" && sources[file] == "" && sources[path.Join(path.Dir(name), file)] == "" {
				t.Errorf("%s cites the missing file %s", name, file)
			}
		}
	}
}
