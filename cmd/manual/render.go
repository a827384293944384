package manual

import (
	"bytes"
	"fmt"
	"html"
	"html/template"
	"path"
	"regexp"
	"strings"

	"github.com/russross/blackfriday/v2"
)

const extensions = blackfriday.NoIntraEmphasis | blackfriday.Tables | blackfriday.FencedCode

// render returns a section as HTML. Its links lead to the pages in the directory dir of the site.
func (s section) render(dir string) template.HTML {
	_, body, _ := strings.Cut(s.markdown, "\n")
	var out bytes.Buffer
	title := html.EscapeString(s.title)
	if s.anchor == "" {
		fmt.Fprintf(&out, "<h1>%s</h1>\n", title)
	} else {
		fmt.Fprintf(&out, "<h%[1]d id=\"%[2]s\"><a href=\"#%[2]s\">%[3]s</a></h%[1]d>\n", s.level, s.anchor, title)
	}
	renderer := blackfriday.NewHTMLRenderer(blackfriday.HTMLRendererParameters{}) // the default renderer would turn "--" into a dash
	document := blackfriday.New(blackfriday.WithExtensions(extensions)).Parse([]byte(body))
	document.Walk(func(n *blackfriday.Node, entering bool) blackfriday.WalkStatus {
		if to := string(n.Destination); entering && to != "" && to[0] != '#' && !strings.Contains(to, "://") {
			n.Destination = []byte(path.Join(dir, to))
		}
		return renderer.RenderNode(&out, n, entering)
	})
	// Chinese has no spaces between words. But a browser shows a line break as a space, and the
	// parser finds emphasis only between spaces.
	parts := strings.SplitAfter(out.String(), "</pre>")
	for i, part := range parts {
		prose, code, isCode := strings.Cut(part, "<pre>")
		prose = chineseLineBreak.ReplaceAllString(prose, "$1$2")
		parts[i] = chineseEmphasis.ReplaceAllString(chineseStrong.ReplaceAllString(prose, "<strong>$1</strong>"), "<em>$1</em>")
		if isCode {
			parts[i] += `<pre tabindex="0">` + code // The keyboard can then scroll it.
		}
	}
	return template.HTML(strings.ReplaceAll(strings.Join(parts, ""), "<table>", `<table tabindex="0">`))
}

var (
	chineseLineBreak = regexp.MustCompile(`([\p{Han}，。；：、！？）”])\n([\p{Han}（“])`)
	chineseStrong    = regexp.MustCompile(`\*\*(\p{Han}[^*<\n]*)\*\*`)
	chineseEmphasis  = regexp.MustCompile(`\*(\p{Han}[^*<\n]*)\*`)
	inlineTag        = regexp.MustCompile(`</?(?:a|code|em|strong)\b[^>]*>`)
	anyTag           = regexp.MustCompile(`<[^>]*>`)
)

// plainText returns the words that a reader sees below the heading. Each row of a table is one line.
func (s section) plainText() string {
	_, body, _ := strings.Cut(string(s.render("")), "\n")
	var lines []string
	for row := range strings.SplitSeq(body, "<tr>") {
		text := anyTag.ReplaceAllString(inlineTag.ReplaceAllString(row, ""), " ")
		lines = append(lines, strings.Join(strings.Fields(html.UnescapeString(text)), " "))
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}
