package manualtest

import (
	"maps"
	"path"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

var (
	word = regexp.MustCompile(`\w+(?:\.\w+)*`)
	// checkedName matches test names, and lower-case names with an underscore or a dot.
	checkedName = regexp.MustCompile(`^(Test\w+|[a-z][a-z0-9]*(?:[_.][a-z0-9]+)+)(?:$|: |\{)`)
	goComment   = regexp.MustCompile(`(?m)(^|\s)// .*`)
	testFunc    = regexp.MustCompile(`(?m)^func (Test\w+)`)
)

// keyPaths returns the dotted paths of all keys in a YAML text. Names that the user chooses are
// left out: classes.otp.priority becomes classes.priority.
func keyPaths(t *testing.T, name, text string) (paths []string) {
	t.Helper()
	var walk func(n *yaml.Node, prefix string, named bool)
	walk = func(n *yaml.Node, prefix string, named bool) {
		for i, child := range n.Content {
			switch {
			case n.Kind != yaml.MappingNode || named:
				walk(child, prefix, false)
			case i%2 == 1:
				key := n.Content[i-1].Value
				paths = append(paths, prefix+key)
				walk(child, prefix+key+".", namedEntries[key] || namedEntries[prefix+key])
			}
		}
	}
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		t.Errorf("%s: %v", name, err)
	}
	walk(&document, "", false)
	return paths
}

var namedEntries = map[string]bool{
	"credentials": true, "classes": true, "vars": true, "outcomes": true, "default_msg_ids": true, "roles": true,
	"http.oidc.accounts": true,
}

// referenceKeys returns the key paths in policy.yaml and smppbridged.yaml. For a path a.b.c, it
// also returns b.c and c.
func referenceKeys(t *testing.T) map[string]bool {
	t.Helper()
	files, keys := readFiles(t, ".yaml"), make(map[string]bool)
	for _, name := range []string{"configs/policy.yaml", "configs/smppbridged.yaml"} {
		for _, key := range keyPaths(t, name, files[name]) {
			for ; key != ""; _, key, _ = strings.Cut(key, ".") {
				keys[key] = true
			}
		}
	}
	return keys
}

// In the manual, a code block tagged "yaml" holds a node configuration or a policy. Other YAML
// examples are tagged "yml", and this test skips them.
func TestYAMLExamplesUseKnownKeys(t *testing.T) {
	keys := referenceKeys(t)
	for name, page := range readFiles(t, ".md") {
		for _, block := range codeBlock.FindAllStringSubmatch(page, -1) {
			if block[1] != "yaml" {
				continue
			}
			for _, key := range keyPaths(t, name, block[2]) {
				if !keys[key] {
					t.Errorf("%s: an example uses the unknown key %s", name, key)
				}
			}
		}
	}
}

// productNames returns a set of file names, test names, and all words in the non-test source
// files.
func productNames(t *testing.T) map[string]bool {
	t.Helper()
	names := make(map[string]bool)
	for name, text := range readFiles(t, ".go", ".txt", ".sh", ".yaml", ".yml", ".json", ".service") {
		base, re := path.Base(name), word
		names[base], names[strings.TrimSuffix(base, ".txt")] = true, true
		if strings.HasSuffix(name, "_test.go") {
			re = testFunc
		}
		for _, w := range matches(re, goComment.ReplaceAllString(text, "")) {
			names[w] = true
		}
	}
	return names
}

func TestNamesExist(t *testing.T) {
	if testing.Short() {
		t.Skip("reads all sources")
	}
	known := productNames(t)
	maps.Copy(known, referenceKeys(t))
	for name, page := range readFiles(t, ".md") {
		for _, span := range matches(codeSpan, withoutBlocks(page)) {
			if m := checkedName.FindStringSubmatch(span); m != nil && !known[m[1]] {
				t.Errorf("%s mentions %s, which is not a known key, field, metric, file or test", name, m[1])
			}
		}
	}
}
