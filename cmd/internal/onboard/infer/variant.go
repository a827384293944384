package infer

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

const (
	maxVariants = 5      // of one template; the rarer ones follow when these have been added
	hole        = "\x00" // stands for a variable in the shape of a value
	omission    = "…"    // stands for an emoji
)

// generalAttributes take about the same values as a kind in the policy. Other attributes could refuse
// what the original sends today.
var generalAttributes = []string{"money", "time", "other_number2", "phone_number2"}

// An Original is an approved template whose fixed text fits some texts, but which refuses their values.
type Original struct {
	Text, Approved string // the clients' wording, and the one that phones get
	Class          string // drafts.Notice or drafts.Promotion
	Rules          map[string]template.VarRule
	// Taken has the texts that a new template must not have, because filing would find the old
	// template by its text. Variants adds its own.
	Taken map[string]bool
}

// Variants drafts templates like the original that take its refused values. The wording is known, so
// one text is enough. The argument has each text's values by variable. The result has its draft, or nil.
func (o Original) Variants(texts []map[string]string) []*drafts.Draft {
	byShape, divided := map[string][]int{}, make([]map[string]division, len(texts))
	for i, values := range texts {
		if divided[i] = o.divideAll(values); divided[i] != nil {
			shape := replaceVariables(o.Text, func(name string) string { return "{" + divided[i][name].shape + "}" })
			byShape[shape] = append(byShape[shape], i)
		}
	}
	shapes := slices.SortedFunc(maps.Keys(byShape), func(a, b string) int {
		return cmp.Or(len(byShape[b])-len(byShape[a]), strings.Compare(a, b))
	})
	draftOf := make([]*drafts.Draft, len(texts))
	for _, shape := range shapes[:min(len(shapes), maxVariants)] {
		var alike []map[string]division
		for _, i := range byShape[shape] {
			alike = append(alike, divided[i])
		}
		d := o.newVariant(alike)
		for _, i := range byShape[shape] {
			draftOf[i] = d
		}
	}
	return draftOf
}

func replaceVariables(text string, with func(name string) string) string {
	return drafts.Placeholder.ReplaceAllStringFunc(text, func(v string) string { return with(strings.Trim(v, "${}")) })
}

// divideAll returns nil if no template can carry one of the values.
func (o Original) divideAll(values map[string]string) map[string]division {
	all := map[string]division{}
	for name := range o.Rules {
		d, ok := division{hole, []string{values[name]}}, true
		if isSent := strings.Contains(o.Approved, "${"+name+"}"); isSent || values[name] == "" {
			d, ok = divide(values[name])
		}
		if all[name] = d; !ok {
			return nil
		}
	}
	return all
}

// newVariant returns the draft for texts of one shape, or nil. If its text is taken, its new
// variables get other names.
func (o Original) newVariant(texts []map[string]division) *drafts.Draft {
	var names rewording
	for name := range o.Rules {
		names.taken = append(names.taken, drafts.Variable{Name: name})
	}
	for range len(o.Taken) + 1 {
		d := o.variant(texts, &names)
		addsAdjacent := countAdjacent(d.Text) > countAdjacent(o.Approved)
		if addsAdjacent || newError(&drafts.Draft{Class: o.Class, Text: o.Approved}, d) != nil {
			break
		}
		if !o.Taken[d.Text] {
			o.Taken[d.Text] = true
			return d
		}
	}
	return nil
}

// countAdjacent counts the pairs of variables without a word between them. Alibaba Cloud's rules
// exclude adjacent variables, and punctuation does not separate them.
func countAdjacent(text string) (pairs int) {
	fixed := drafts.Placeholder.Split(text, -1)
	for i := 1; i < len(fixed)-1; i++ {
		if !hasWord(fixed[i]) {
			pairs++
		}
	}
	return pairs
}

func (o Original) variant(texts []map[string]division, names *rewording) *drafts.Draft {
	d := &drafts.Draft{Class: o.Class, Texts: len(texts)}
	fixed := strings.Split(replaceVariables(o.Text, func(name string) string { return texts[0][name].shape }), hole)
	wordings := map[string]string{}
	d.ClientText = replaceVariables(o.Text, func(name string) string {
		shape := texts[0][name].shape
		wording := acceptedMarks.Replace(shape)
		for piece := range texts[0][name].values {
			s := slot{private: true}
			for _, text := range texts {
				s.values = append(s.values, text[name].values[piece])
			}
			at := len(d.Variables)
			v := draftVariable(o.Class, fixed[at], fixed[at+1], s)
			if v.Attribute == "phone_number2" {
				v.Hotlines = hotlines(fixed[at], frequencies(s.values))
			}
			isNew := shape != hole || !takesAll(o.Rules[name], s.values)
			staysTyped := !isNew && o.Rules[name].Kind != template.Any && slices.Contains(generalAttributes, v.Attribute)
			if !staysTyped && v.Attribute != "link_param" {
				v = widened(v)
				v.Name = drafts.TextName
			}
			if isNew {
				v.Name = names.newName(v.Name)
			} else {
				v.Name = name
			}
			wording, d.Variables = strings.Replace(wording, hole, "${"+v.Name+"}", 1), append(d.Variables, v)
		}
		if wordings[name] = wording; wording == "" {
			d.Note("is for texts in which ${%s} is empty: check that they make sense", name)
		} else if emoji.MatchString(wording) {
			d.Note("leaves out an emoji or a symbol: check that the texts keep their meaning")
		}
		if template.HasURL(strings.ReplaceAll(shape, hole, "x")) {
			d.Note("has a link from ${%s} as fixed text: check that no part of it belongs to one customer", name)
		}
		return wording
	})
	d.Text = replaceVariables(o.Approved, func(name string) string { return emoji.ReplaceAllString(wordings[name], omission) })
	if d.ClientText == d.Text {
		d.ClientText = ""
	}
	return d
}

func takesAll(rule template.VarRule, values []string) bool {
	v := drafts.Variable{Name: "v", Kind: rule.Kind.String(), Min: rule.Min, Max: rule.Max}
	// Without words around it, a value could lose its final punctuation.
	texts := make([]string, len(values))
	for i, value := range values {
		texts[i] = "甲" + value + "乙"
	}
	return len(check.Matching(&drafts.Draft{Text: "甲${v}乙", Variables: []drafts.Variable{v}}, texts)) == len(values)
}

// A division cuts a value into fixed text and smaller values that Alibaba Cloud takes.
type division struct {
	shape  string // the fixed text, with a hole for each of the values
	values []string
}

const (
	bracketForm = `[【】〖〗『』]`
	emojiForm   = `[※\x{200D}\x{20E3}\x{231A}-\x{23FA}\x{2600}-\x{27BF}\x{2B05}-\x{2B55}\x{FE0F}\x{1F000}-\x{1FBFF}]+`
	// linkForm has one group: the part that may belong to one customer.
	linkForm    = `(?i:https?://)?(?:[[:alnum:]-]+\.)+[[:alpha:]]{2,}(?:/(?:[a-z]{1,8}/)*)?([\w/?=&#%:@.+~-]*)[，。；！、）,;!)]?`
	eyeCatchers = "※⚠❗🚨🔔📢📣📌⏰🎉🎊✨\uFE0F" // They only call attention to the words beside them.
)

var (
	emoji         = regexp.MustCompile(emojiForm)
	marksAndLinks = regexp.MustCompile(bracketForm + `|` + emojiForm + `|` + linkForm)
	linkParam     = regexp.MustCompile(`^/[[:alnum:]]{1,8}$`)
)

// divide makes fixed text of a value's brackets, emoji and domains.
func divide(value string) (d division, ok bool) {
	if needsEmoji(value) {
		return d, false
	}
	done := 0
	for _, at := range marksAndLinks.FindAllStringSubmatchIndex(value, -1) {
		isLink := template.HasURL(value) && template.HasURL(value[at[0]:at[1]])
		if looksLikeLink := at[2] >= 0; looksLikeLink && !isLink { // such as li@example.com and lisi.pdf
			continue
		}
		if !d.addWords(value[done:at[0]]) {
			return d, false
		}
		done = at[0]
		if hasParam := at[2] < at[3]; hasParam {
			if !linkParam.MatchString(value[at[2]-1 : at[3]]) {
				return d, false
			}
			d.shape += value[done:at[2]]
			d.addValue(value[at[2]:at[3]])
			done = at[3]
		}
		d.shape, done = d.shape+value[done:at[1]], at[1]
	}
	ok = d.addWords(value[done:])
	return d, ok && !slices.ContainsFunc(d.values, template.HasURL)
}

// needsEmoji reports whether a value could lose its meaning without its emoji, as 备份❌ and ➖5℃ do.
// Even eye-catchers can mark the items of a list, or be the whole answer.
func needsEmoji(value string) bool {
	found := emoji.FindAllString(value, 2)
	if len(found) == 0 {
		return false
	}
	return len(found) > 1 || strings.Trim(found[0], eyeCatchers) != "" || !hasWord(value)
}

// addWords adds a text as one value. It fails if the text is too long for a variable.
func (d *division) addWords(text string) bool {
	words := strings.TrimSpace(text)
	if utf8.RuneCountInString(words) > template.DefaultRule().Max {
		return false
	}
	before, after, _ := strings.Cut(text, words)
	d.shape += before
	if words != "" {
		d.addValue(words)
	}
	d.shape += after
	return true
}

func (d *division) addValue(value string) {
	d.shape, d.values = d.shape+hole, append(d.values, value)
}

func hasWord(text string) bool {
	return strings.ContainsFunc(text, func(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) })
}
