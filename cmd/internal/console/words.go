package console

import (
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// A language holds the translated texts of one language, and the HTML templates that use them.
type language struct {
	code      string // "en" or "zh"
	words     map[string]string
	apiErrors map[string]string // translations of phrases in the admin API's errors
	details   []detailPattern
	templates *template.Template
}

// loadLanguages returns the languages, keyed by "en" and "zh". They are read-only, so all
// consoles share them.
var loadLanguages = sync.OnceValues(func() (map[string]*language, error) {
	pairs, err := readWords()
	if err != nil {
		return nil, err
	}
	languages := map[string]*language{}
	for i, code := range []string{"en", "zh"} {
		l := &language{code: code, words: map[string]string{}, apiErrors: map[string]string{}}
		for key, pair := range pairs {
			l.words[key] = pair[i]
			if strings.HasPrefix(key, "api_error.") {
				l.apiErrors[pair[0]] = pair[i]
			}
		}
		if code != "en" {
			l.details = detailPatterns(pairs)
		}
		if l.templates, err = template.New("").Funcs(l.templateFuncs()).ParseFS(embedded, "templates/*.html"); err != nil {
			return nil, err
		}
		languages[code] = l
	}
	return languages, nil
})

func readWords() (map[string][2]string, error) {
	pairs := map[string][2]string{}
	names, _ := fs.Glob(embedded, "words/*.yaml") // a valid pattern gives no error
	for _, name := range names {
		if err := yaml.Unmarshal(joinFiles(name), &pairs); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return pairs, nil
}

// languageOf returns the language for a request. The user's own choice, stored in a cookie,
// comes first. Next comes the header Accept-Language. The default is English.
func (c *Console) languageOf(r *http.Request) *language {
	for tag := range strings.SplitSeq(preference(r, "lang")+","+r.Header.Get("Accept-Language"), ",") {
		tag, _, _ = strings.Cut(strings.ToLower(strings.TrimSpace(tag)), ";")
		if code, _, _ := strings.Cut(tag, "-"); c.languages[code] != nil {
			return c.languages[code]
		}
	}
	return c.languages["en"]
}

// t translates a key and inserts the arguments. Arguments of type int and int64 get thousands
// separators. An unknown key is returned unchanged.
func (l *language) t(key string, args ...any) string {
	text := l.word(key, key)
	if len(args) == 0 {
		return text
	}
	var replacements []string
	for i, arg := range args {
		switch arg.(type) {
		case int, int64:
			arg = formatNumber(arg)
		}
		replacements = append(replacements, "{"+strconv.Itoa(i+1)+"}", fmt.Sprint(arg))
	}
	if replacements[1] == "1" {
		text = l.word(key+".one", text)
	}
	return strings.NewReplacer(replacements...).Replace(text)
}

// word translates a key. It returns the fallback for an unknown key.
func (l *language) word(key, fallback string) string {
	if text, ok := l.words[key]; ok {
		return text
	}
	return fallback
}

// apiError translates an error of the admin API, using words/api_errors.yaml. The translations
// omit details such as names and limits, so the English original is appended.
func (l *language) apiError(status int, text string) string {
	if l.code == "en" {
		return text
	}
	var longest string
	sentence := l.word(fmt.Sprint("api_status.", status), l.t("api_status.other"))
	for phrase, translation := range l.apiErrors {
		if len(phrase) > len(longest) && strings.Contains(text, phrase) {
			longest, sentence = phrase, translation
		}
	}
	return l.t("api_status.original", sentence, text)
}
