// Package wording has the sentences that the console and smppctl show to people, in English and
// Chinese.
//
// A sentence is translated before its arguments are inserted. There are two ways.
//
// The first way is a key, for [Language.Text]. The files words/NAME.yaml map keys to the two texts.
// {1} stands for the first argument. If that argument is the number 1, the optional key with the
// suffix ".one" is used:
//
//	nodes.down: ["{1} nodes are down", "{1} 个节点已停止"]
//	nodes.down.one: ["1 node is down", "1 个节点已停止"]
//
// The second way uses the English format as the key, for [Language.Sprintf]. The files
// phrases/NAME.yaml have the Chinese for each format. Packages outside cmd keep a format with
// i18n.Errorf, for [Language.Explain]. A test finds the formats in the sources, and prints each
// line that these files lack.
//
// All help of smppctl is translated likewise, by [Language.Help] and help.yaml.
//
// A refusal of the admin API has a cause, which selects a key: see [Refuse] and [Language.APIError].
//
// The patterns of [Language.Detail] recognize finished English text. They serve the stored details
// of refused messages. Use them for nothing else.
package wording

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

//go:embed words phrases help.yaml
var files embed.FS

// English is the code of the default language.
const English = "en"

// A Language holds the texts of one language. It is read-only.
type Language struct {
	Code    string // "en" or "zh"
	words   map[string]string
	console bool // see ForConsole
}

// For returns the language with the code "en" or "zh".
func For(code string) (*Language, error) {
	if l := Languages()[code]; l != nil {
		return l, nil
	}
	return nil, fmt.Errorf("unknown language %q; use en or zh", code)
}

// Languages returns all languages by their codes.
var Languages = sync.OnceValue(func() map[string]*Language {
	pairs := readWords()
	languages := map[string]*Language{}
	for i, code := range []string{English, "zh"} {
		l := &Language{Code: code, words: map[string]string{}}
		for key, pair := range pairs {
			l.words[key] = pair[i]
		}
		languages[code] = l
	}
	return languages
})

// readWords reads each line's pair as JSON. Nearly every command needs the words, and the YAML parser
// would take a third of its time. A test checks that both give the same result.
func readWords() map[string][2]string {
	pairs := map[string][2]string{}
	for line := range bytes.Lines(readFiles("words/*.yaml")) {
		key, _, found := bytes.Cut(line, []byte(`: ["`))
		if !found || line[0] == '#' {
			continue
		}
		var pair [2]string
		if err := json.Unmarshal(line[len(key)+1:], &pair); err != nil {
			panic(fmt.Errorf("word %s: %w", key, err)) // Every test of this package reads the same files.
		}
		pairs[string(bytes.Trim(key, `"`))] = pair
	}
	return pairs
}

// readTable parses embedded files as one document, so that a repeated key is an error.
func readTable[V any](pattern string) (table map[string]V) {
	if err := yaml.Unmarshal(readFiles(pattern), &table); err != nil {
		panic(err) // Every test of this package reads the same files.
	}
	return table
}

func readFiles(pattern string) (all []byte) {
	names, _ := fs.Glob(files, pattern) // a valid pattern gives no error
	for _, name := range names {
		text, _ := files.ReadFile(name) // embedded files are always readable
		all = append(all, text...)
	}
	return all
}

// Text translates a key and inserts the arguments. Arguments of type int and int64 get thousands
// separators. An unknown key is returned unchanged.
func (l *Language) Text(key string, args ...any) string {
	text := l.Word(key, key)
	if len(args) == 0 {
		return text
	}
	var replacements []string
	for i, arg := range args {
		switch arg.(type) {
		case int, int64:
			arg = FormatNumber(arg)
		}
		replacements = append(replacements, "{"+strconv.Itoa(i+1)+"}", fmt.Sprint(arg))
	}
	if replacements[1] == "1" {
		text = l.Word(key+".one", text)
	}
	return strings.NewReplacer(replacements...).Replace(text)
}

// Word translates a key. It returns the fallback for an unknown key.
func (l *Language) Word(key, fallback string) string {
	if text, ok := l.words[key]; ok {
		return text
	}
	return fallback
}

// Label translates a fixed value, such as a state, with the key prefix+value. English keeps the
// value itself, because scripts read it.
func (l *Language) Label(prefix, value string) string {
	if l.Code == English {
		return value
	}
	return l.Word(prefix+value, value)
}
