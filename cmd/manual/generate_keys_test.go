package manual

import (
	"cmp"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/store"
)

// chineseFile translates the comments of the settings.
const chineseFile = "keys_zh.yaml"

// A chineseComment is an entry of chineseFile.
type chineseComment struct{ Name, Text string }

// chineseComments returns the entries of chineseFile, by the English comment on one line.
func chineseComments(t *testing.T) (comments map[string]chineseComment) {
	text, err := os.ReadFile(chineseFile)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(text, &comments); err != nil {
		t.Fatalf("%s: %v", chineseFile, err)
	}
	return comments
}

// The name of this test makes `make manual` run it.
func TestGeneratedKeysHaveTheirChinese(t *testing.T) {
	node, policy := configs.ReferenceFiles()
	comments := chineseComments(t)
	used := map[string]bool{}
	for _, k := range slices.Concat(readKeys(t, node), readKeys(t, policy)) {
		english := k.commentInOneLine()
		used[english] = true
		isTranslated := comments[english].Name != "" && comments[english].Text != ""
		if k.exampleName == "" && !isTranslated {
			t.Errorf("cmd/manual/%s needs a name and a text for %s, below this line:\n'%s':", chineseFile, k.name, strings.ReplaceAll(english, "'", "''"))
		}
	}
	for english := range comments {
		if !used[english] {
			t.Errorf("cmd/manual/%s translates a comment that no setting has; update or delete its entry:\n%s", chineseFile, english)
		}
	}
}

// namedEntries lists the keys whose entries have names that the user chooses.
var namedEntries = []string{"credentials", "classes", "vars", "outcomes", "default_msg_ids", "roles"}

// withoutDefault lists the policy's keys that each entry of their list sets for itself.
var withoutDefault = []string{
	"accounts.system_id", "accounts.password_hash", "templates.code", "templates.text", "templates.class",
	"classes.NAME.phone_limits.per", "classes.NAME.phone_limits.limit", "routes.name", "routes.tencent.app_id",
	"caps.name", "caps.per", "caps.limit", "queues.name", "dialects.name", "dialects.path",
}

// A yamlKey is a key of a commented YAML file.
type yamlKey struct {
	name        string   // such as "accounts.rate"
	comment     []string // its lines, without "# "
	value       string   // as YAML; empty if other keys are below this key
	exampleName string   // what the file has in place of a final NAME
}

func (k yamlKey) commentInOneLine() string { return unwrap(strings.Join(k.comment, " ")) }

func indexOfKey(keys []yamlKey, name string) int {
	return slices.IndexFunc(keys, func(k yamlKey) bool { return k.name == name })
}

// readKeys returns the keys of a YAML text. If several entries of a list have a key, the first counts.
func readKeys(t *testing.T, text string) (keys []yamlKey) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(text, "\n")
	var walk func(n *yaml.Node, prefix string, named bool)
	walk = func(n *yaml.Node, prefix string, named bool) {
		if n.Kind != yaml.MappingNode {
			for _, entry := range n.Content {
				walk(entry, prefix, false)
			}
			return
		}
		for pair := range slices.Chunk(n.Content, 2) {
			key, value := pair[0], pair[1]
			k := yamlKey{name: prefix + key.Value, comment: commentAbove(key, lines), value: inOneLine(t, *value)}
			if named {
				k = yamlKey{name: prefix + "NAME", value: k.value, exampleName: key.Value}
			}
			if indexOfKey(keys, k.name) < 0 {
				keys = append(keys, k)
			}
			walk(value, k.name+".", !named && slices.Contains(namedEntries, key.Value))
		}
	}
	walk(&document, "", false)
	return keys
}

// inOneLine returns a value as YAML, or "" if the value has keys.
func inOneLine(t *testing.T, value yaml.Node) string {
	if len(value.Content) > 0 && (value.Kind == yaml.MappingNode || value.Content[0].Kind == yaml.MappingNode) {
		return ""
	}
	value.Style |= yaml.FlowStyle
	text, err := yaml.Marshal(&value)
	if err != nil {
		t.Fatal(err)
	}
	return cmp.Or(strings.TrimSpace(string(text)), "null")
}

// policyDefaults returns the values that the keys of a policy get if they are left out.
func policyDefaults(t *testing.T) []yamlKey {
	const emptyEntries = `{accounts: [{}], templates: [{vars: {a: {}}}], classes: {a: {}}, routes: [{}],
  caps: [{}], queues: [{}], dialects: [{}], outcomes: {a: {}}}`
	var p configs.Policy
	if err := yaml.Unmarshal([]byte(emptyEntries), &p); err != nil {
		t.Fatal(err)
	}
	p.SetDefaults()
	p.Templates[0].PhoneLimit = new(true) // nil means true
	p.Routes[0].Account = ""              // SetDefaults has copied the name of the credentials.
	text, err := yaml.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	return readKeys(t, string(text))
}

// policyVersions returns the tag "since" of each policy key that the previous release lacks.
func policyVersions() map[string]string {
	since := map[string]string{}
	var walk func(t reflect.Type, prefix string)
	walk = func(t reflect.Type, prefix string) {
		switch t.Kind() {
		case reflect.Pointer, reflect.Slice:
			walk(t.Elem(), prefix)
		case reflect.Map:
			walk(t.Elem(), prefix+"NAME.")
		case reflect.Struct:
			for field := range t.Fields() {
				name := prefix + field.Tag.Get("yaml")
				version, _ := strconv.Atoi(field.Tag.Get("since")) // 0 without the tag
				if version > store.MinVersion {
					since[name] = strconv.Itoa(version)
				}
				if field.IsExported() {
					walk(field.Type, name+".")
				}
			}
		}
	}
	walk(reflect.TypeFor[configs.Policy](), "")
	return since
}

// keyList returns links to the top-level keys, and a section for each key, with an anchor such as
// "policy.accounts.rate".
func keyList(t *testing.T, l *wording.Language, file string, keys, defaults []yamlKey, since map[string]string) string {
	chinese := chineseComments(t)
	var links []string
	var sections strings.Builder
	for _, k := range keys {
		title := k.name
		text, remark := englishText(t, k, defaultOf(k, defaults))
		switch {
		case k.exampleName != "":
			text = l.Text("manual.named_entry", "`"+k.exampleName+"`") + "\n\n"
		case len(k.comment) == 0:
			t.Errorf("the %s key %s needs a comment above it in the YAML file of package configs", file, k.name)
		case l.Code != wording.English:
			translation := chinese[k.commentInOneLine()]
			title += "：" + translation.Name
			text = translation.Text + "\n\n"
			remark = "" // The translation includes it.
		}
		level := "####"
		if !strings.Contains(k.name, ".") {
			level = "###"
			links = append(links, fmt.Sprintf("[%s](#%s.%[1]s)", k.name, file))
		}
		fmt.Fprintf(&sections, "%s <a id=\"%s.%s\"></a>%s\n\n%s", level, file, k.name, title, text)
		if k.value != "" {
			sections.WriteString(valueLine(l, defaultOf(k, defaults), remark, k.value) + "\n\n")
		}
		if version := since[k.name]; version != "" {
			sections.WriteString(l.Text("manual.since", version) + "\n\n")
		}
	}
	separator := strings.TrimSpace(l.Text("manual.comma")) + "\n"
	return strings.Join(links, separator) + "\n\n" + sections.String()
}

// defaultOf returns a key's default as YAML, or "" if it has none.
func defaultOf(k yamlKey, defaults []yamlKey) string {
	i := indexOfKey(defaults, k.name)
	if i < 0 || k.value == "" || slices.Contains(withoutDefault, k.name) {
		return ""
	}
	return defaults[i].value
}

// englishText returns a key's comment as Markdown, without its default. See cutDefault for the remark.
func englishText(t *testing.T, k yamlKey, defaultValue string) (text, remark string) {
	text, remark = cutDefault(asMarkdown(k.comment), defaultValue)
	if m := namesADefault.FindString(text); m != "" && defaultValue != "" {
		t.Errorf(`the comment of %s says %q; write "; default %s" at its end, or "(default)" after that value`, k.name, m, defaultValue)
	}
	return text, remark
}

// valueLine gives a key's default, and its example if that differs.
func valueLine(l *wording.Language, defaultValue, remark, example string) string {
	if defaultValue == "" && example == `""` {
		return l.Text("manual.no_default")
	}
	if defaultValue == "" {
		return l.Text("manual.only_example", "`"+example+"`")
	}
	line := l.Text("manual.default", "`"+defaultValue+"`"+remark)
	if example == defaultValue {
		return line
	}
	return l.Text("manual.with_example", line, "`"+example+"`")
}

var namesADefault = regexp.MustCompile(`(?i);\s+default\s+\S+|\bthe\s+default\s+(\w+\s+)?is\b|\(default\)`)

// cutDefault removes the default value from a comment. The YAML file needs it there, but the page has
// its own line for it. The remark is what followed the value, such as ", but 16 for CMPP".
func cutDefault(comment, value string) (rest, remark string) {
	bare := strings.Trim(value, `[]"`)
	if bare == "" {
		return comment, ""
	}
	quoted := `"?` + strings.ReplaceAll(regexp.QuoteMeta(escape(bare)), " ", `\s+`) + `"?`
	comment = regexp.MustCompile(`(`+quoted+`)\s+\(default\)`).ReplaceAllString(comment, "$1")
	clause := regexp.MustCompile(`(?s);\s+default\s+` + quoted + `([, ].*?)?\n\n`)
	if m := clause.FindStringSubmatch(comment); m != nil {
		return strings.Replace(comment, m[0], "\n\n", 1), strings.ReplaceAll(m[1], "\n", " ")
	}
	return comment, ""
}

// aside matches a sentence in brackets that has its own lines.
var aside = regexp.MustCompile(`(?s)\n\((\p{Lu}.*?)\)\n`)

// commentAbove returns the lines of the comment above a key.
func commentAbove(key *yaml.Node, lines []string) (comment []string) {
	end := key.Line - 1
	if !strings.HasPrefix(strings.TrimLeft(lines[end], ` -"`), key.Value) {
		return nil // The comment belongs to the line's first key.
	}
	start := end
	for start > 0 && strings.HasPrefix(strings.TrimSpace(lines[start-1]), "#") {
		start--
	}
	for _, line := range lines[start:end] {
		comment = append(comment, strings.TrimPrefix(strings.TrimSpace(line)[1:], " "))
	}
	return comment
}

// asMarkdown converts a comment. Its indented lines are tables, and an aside becomes a paragraph.
func asMarkdown(lines []string) string {
	var comment strings.Builder
	inTable := false
	for _, line := range slices.Concat(lines, []string{""}) {
		if indented := strings.HasPrefix(line, "  "); indented != inTable {
			comment.WriteString(map[bool]string{true: "\n```\n", false: "```\n\n"}[indented])
			inTable = indented
		}
		if !inTable {
			line = escape(line)
		}
		comment.WriteString(line + "\n")
	}
	return aside.ReplaceAllString(strings.TrimLeft(comment.String(), "\n"), "\n\n$1\n")
}
