package manualtest

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

// packages returns whether each package has a package comment.
func packages(t *testing.T) map[string]bool {
	packageComment := regexp.MustCompile(`(?m)^//.*\npackage `)
	isDescribed := map[string]bool{}
	for name, source := range readFiles(t, ".go") {
		if !strings.HasSuffix(name, "_test.go") && !strings.Contains(name, "/testdata/") {
			dir := path.Dir(name)
			isDescribed[dir] = isDescribed[dir] || packageComment.MatchString(source)
		}
	}
	return isDescribed
}

func TestEveryPackageIsListed(t *testing.T) {
	pages := readFiles(t, ".md")
	for name := range packages(t) {
		top, rest, _ := strings.Cut(name, "/")
		page, entry := "bridge/README.md", "`"+top+"`"
		switch {
		case strings.HasPrefix(name, "cmd/smppctl/internal/"):
			page, entry = "cmd/smppctl/README.md", "`"+strings.TrimPrefix(name, "cmd/smppctl/internal/")+"`"
		case top == "cmd":
			page, entry = "cmd/README.md", "`"+path.Base(name)+"`"
		case top == "bridge" && rest != "":
			folder, _, _ := strings.Cut(rest, "/")
			entry = "\n| `" + folder + "` |"
		}
		if !strings.Contains(pages[page], entry) {
			t.Errorf("%s lacks %s, for the package %s", page, strings.TrimSpace(entry), name)
		}
	}
}

// The map names only folders, and leaves the rest to these comments.
func TestEveryPackageHasAComment(t *testing.T) {
	for name, isDescribed := range packages(t) {
		if !isDescribed {
			t.Errorf("%s has no package comment", name)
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
