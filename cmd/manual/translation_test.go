package manual

import (
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	codeSpan   = regexp.MustCompile("`[^`]+`")
	linkTarget = regexp.MustCompile(`\]\(([a-z-]+\.md[^)]*|#[^)]+)\)`) // a page or an anchor, but no picture
)

// countedMarkup has the elements whose words are translated, so that only their number can be compared.
var countedMarkup = map[string]*regexp.Regexp{
	"a table row": regexp.MustCompile(`(?m)^ *\|`),
	"a list item": regexp.MustCompile(`(?m)^ *(-|\d+\.) `),
	"a bold text": regexp.MustCompile(`\*\*`),
}

func TestChineseReadersStayInChinese(t *testing.T) {
	translated := sources(t, "zh")
	for _, name := range sources(t, "en") {
		if !slices.Contains(translated, "zh/"+path.Base(name)) {
			t.Errorf("%s has no translation", name)
		}
	}
	englishLink := regexp.MustCompile(`\]\(\.\./en/[^)]*\)|（英文）\]`)
	for _, name := range translated {
		for _, link := range englishLink.FindAllString(read(name), -1) {
			t.Errorf("%s has %s; link to the Chinese page, without ../en/ and （英文）", name, link)
		}
	}
}

func TestChinesePagesFollowTheirSources(t *testing.T) {
	for _, name := range sources(t, "zh") {
		source := "en/" + path.Base(name)
		stamp := fmt.Sprintf("<!-- source: %s sha256:%.6x -->\n", source, sha256.Sum256([]byte(written(source))))
		if !strings.HasPrefix(read(name), stamp) {
			t.Errorf("%s has changed since it was translated. Make the same change in %s (git log -p cmd/manual/%[1]s shows it), then replace that page's first line with:\n%[3]s", source, name, stamp)
		}
		translated := map[string]section{}
		for _, s := range split(written(name)) {
			translated[s.anchor] = s
		}
		for _, s := range split(written(source)) {
			z, ok := translated[s.anchor]
			delete(translated, s.anchor)
			switch blocks := codeBlock.FindAllString(s.markdown, -1); {
			case !ok || z.level != s.level:
				t.Errorf("%s lacks the section %q. Its heading begins with: %s <a id=%q></a>", name, s.title, strings.Repeat("#", s.level), s.anchor)
			case !slices.Equal(codeBlock.FindAllString(z.markdown, -1), blocks):
				t.Errorf("%s: the section %q must have these code blocks of %s, unchanged:\n%s", name, z.title, source, strings.Join(blocks, "\n"))
			case marker.FindString(z.markdown) != marker.FindString(s.markdown):
				t.Errorf("%s: the section %q must have the line %s", name, z.title, marker.FindString(s.markdown))
			default:
				for _, lost := range lostInTranslation(s, z) {
					t.Errorf("%s: the section %q lacks %s of %s", name, z.title, lost, source)
				}
			}
		}
		for _, z := range translated {
			t.Errorf("%s: the heading %q must begin with <a id=\"ANCHOR\"></a> and the anchor of a heading in %s", name, z.title, source)
		}
	}
}

// lostInTranslation describes the code spans, links, rows, items and bold texts that only the
// English section has. A translation may add to them.
func lostInTranslation(english, chinese section) (lost []string) {
	source, translation := prose(english), prose(chinese)
	// A file outside the manual can have its own translation.
	translation = strings.ReplaceAll(translation, ".zh.md`", ".md`")

	for _, span := range codeSpan.FindAllString(unwrap(source), -1) {
		if !strings.Contains(translation, span) {
			lost = append(lost, "the code span "+span)
		}
	}
	translatedTargets := linkTargets(translation)
	for _, target := range linkTargets(source) {
		if !slices.Contains(translatedTargets, target) {
			lost = append(lost, "the link to "+target)
		}
	}
	for name, markup := range countedMarkup {
		want := len(markup.FindAllString(source, -1))
		got := len(markup.FindAllString(translation, -1))
		if got < want {
			lost = append(lost, name)
		}
	}
	return lost
}

// prose returns a section's Markdown without its code blocks.
func prose(s section) string {
	return codeBlock.ReplaceAllString(s.markdown, "")
}

// unwrap joins the lines of a text, because a code span or a label can continue on the next line.
func unwrap(text string) string {
	return strings.Join(strings.Fields(text), " ")
}

func linkTargets(markdown string) (targets []string) {
	for _, m := range linkTarget.FindAllStringSubmatch(markdown, -1) {
		targets = append(targets, m[1])
	}
	return targets
}
