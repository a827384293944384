package infer

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/calendar"
	"smppbridge/cmd/internal/onboard/check"
)

// A layout divides a group of similar texts into fixed parts and variables.
type layout struct {
	fixed []string // fixed text before each variable, and after the last variable
	slots []slot
	texts int
}

// A slot is a variable of a layout.
type slot struct {
	values  []string // the value in each text
	token   token    // the placeholder that the variable comes from
	private bool     // the values belong to one customer
	period  bool     // it has a calendar word, other than a weekday, that was fixed text
}

// newLayout builds the layout of c, a group of texts that match one pattern. Each placeholder
// of the pattern becomes a variable. If the texts spell a fixed part differently, the most
// frequent spelling is used.
func newLayout(c cluster) layout {
	l := layout{texts: countTexts(c.entries)}
	var positions []int
	for at, t := range c.pattern {
		if t.isPlaceholder() {
			positions, l.slots = append(positions, at), append(l.slots, slot{token: t})
		}
	}
	spellings, starts := make([][]string, len(positions)+1), make([]int, len(c.pattern)+1)
	for _, e := range c.entries {
		c.pattern.match(e.tokens, starts)
		for _, text := range e.texts {
			_, spans := tokenize(text)
			end := 0
			for i, at := range positions {
				from, to := spans[starts[at]].from, spans[starts[at+1]-1].to
				spellings[i], l.slots[i].values, end = append(spellings[i], text[end:from]), append(l.slots[i].values, text[from:to]), to
			}
			spellings[len(positions)] = append(spellings[len(positions)], text[end:])
		}
	}
	for _, list := range spellings {
		l.fixed = append(l.fixed, mostFrequent(frequencies(list)))
	}
	return l.fixConstants()
}

func frequencies(values []string) map[string]int {
	counts := map[string]int{}
	for _, v := range values {
		counts[v]++
	}
	return counts
}

func mostFrequent(counts map[string]int) (top string) {
	for v, n := range counts {
		if n > counts[top] || n == counts[top] && v < top {
			top = v
		}
	}
	return top
}

// withFixed returns a copy of the layout in which variable i is replaced by the given fixed
// text.
func (l layout) withFixed(i int, value string) layout {
	l.fixed = slices.Concat(l.fixed[:i], []string{l.fixed[i] + value + l.fixed[i+1]}, l.fixed[i+2:])
	l.slots = slices.Concat(l.slots[:i], l.slots[i+1:])
	return l
}

// withVariable returns a copy of the layout in which l.fixed[i][from:to] is a variable.
func (l layout) withVariable(i, from, to int, private bool) layout {
	text := l.fixed[i]
	l.fixed = slices.Concat(l.fixed[:i], []string{text[:from], text[to:]}, l.fixed[i+1:])
	l.slots = slices.Concat(l.slots[:i], []slot{{values: slices.Repeat([]string{text[from:to]}, l.texts), token: number, private: private}}, l.slots[i:])
	return l
}

var (
	// neverFixed matches dates and mobile numbers. They must remain variables even if all
	// sample texts have the same value. A date often looks constant because the samples come
	// from a single day. A mobile number in the fixed text would make Alibaba Cloud reject the
	// template.
	neverFixed   = regexp.MustCompile(`^(` + calendar.DateForm + `|\d\d?日|(20\d\d[01]\d([0-3]\d)?|\d\d[-/]\d\d|(86)?1[3-9]\d{9})$)`)
	dateUnit     = regexp.MustCompile(`^日($|[^内])`)
	durationUnit = regexp.MustCompile(`^ ?(分钟|小时|个工作日|[天日]内|min|hour)`)
)

// fixConstants turns a variable into fixed text if its value is the same in all texts. Some
// texts may be truncated. So for a variable at the very end, only 97% of the values must be
// equal.
func (l layout) fixConstants() layout {
	const minRepeats = 8
	for i := len(l.slots) - 1; i >= 0; i-- {
		counts, after := frequencies(l.slots[i].values), l.fixed[i+1]
		top := mostFrequent(counts)
		truncated := i == len(l.slots)-1 && 100*counts[top] >= 97*l.texts && strings.Trim(after, "。.") == ""
		if (len(counts) == 1 || truncated) && (l.texts >= minRepeats || durationUnit.MatchString(after)) &&
			l.slots[i].token != oneTimeCode && !neverFixed.MatchString(top) && !dateUnit.MatchString(after) {
			l = l.withFixed(i, top)
		}
	}
	return l
}

// finish corrects the borders between fixed text and variables. The numbers of a promotion are
// the same for all readers, unless their words say otherwise.
func (l layout) finish(promotion bool) layout {
	for i := 0; i < len(l.fixed); i++ {
		if from, to, found := check.FindPrivate(l.fixed[i]); found {
			l = l.withVariable(i, from, to, true)
		}
	}
	for i := 0; i < len(l.fixed) && !promotion; i++ {
		if from, to, found := findUnexplained(l.fixed[i]); found {
			l = l.withVariable(i, from, to, false)
		}
	}
	return l.freeMasked().mendWords().joinAdjacent()
}

var (
	longNumber   = regexp.MustCompile(`\b\d{4,}(-\d+)*\b`)
	publicBefore = regexp.MustCompile(`(?i)([-/=_.,#*¥￥$€£]|回复?|发送?|[至到满减]|数字|\b(to|reply|RMB|CNY|USD))[ "“]?$`)
	publicAfter  = regexp.MustCompile(`^([-/.]\w|[多余]?[元万年分秒个条份名种款台次人米平积点减起]| ?([KMG]B?|[A-Z]{3}|points)\b)`)
)

// findUnexplained returns the first long number in a fixed text that is no amount, hotline,
// reply word or part of a link. It may be the number of the only customer in the texts.
func findUnexplained(fixed string) (from, to int, found bool) {
	for _, at := range longNumber.FindAllStringIndex(fixed, -1) {
		value := fixed[at[0]:at[1]]
		hotline := slices.ContainsFunc(template.Hotlines(fixed), func(h template.Hotline) bool { return strings.Contains(h.Number, value) })
		if !hotline && !publicBefore.MatchString(fixed[:at[0]]) && !publicAfter.MatchString(fixed[at[1]:]) {
			return at[0], at[1], true
		}
	}
	return 0, 0, false
}

// joinAdjacent merges variables that have no words between them. Alibaba Cloud rejects
// templates with adjacent variables.
func (l layout) joinAdjacent() layout {
	for i := len(l.slots) - 1; i > 0; i-- {
		if strings.TrimSpace(l.fixed[i]) != "" && !(strings.HasPrefix(l.fixed[i], "**") && strings.Trim(l.fixed[i], "*") == "") {
			continue
		}
		a, b := l.slots[i-1], l.slots[i]
		joined := slot{make([]string, l.texts), min(a.token, b.token), a.private || b.private, a.period || b.period}
		for j := range joined.values {
			joined.values[j] = a.values[j] + l.fixed[i] + b.values[j]
		}
		l.fixed, l.slots = slices.Concat(l.fixed[:i], l.fixed[i+1:]), slices.Concat(l.slots[:i-1], []slot{joined}, l.slots[i+1:])
	}
	return l
}

// codeSlot returns the index of the variable that is a one-time code, or -1.
func (l layout) codeSlot() int {
	return slices.IndexFunc(l.slots, func(s slot) bool { return s.token == oneTimeCode })
}

// versions returns layouts that have no variable but the one-time code, as the class otp
// requires. It turns the values of the other variables into fixed text. For example, "valid for
// 5 minutes" and "valid for 10 minutes" give two layouts. The result is nil unless a few
// versions cover nearly all texts, and none of them has a customer's value.
func (l layout) versions(needed int) (list []layout) {
	const maxVersions = 32
	code := l.codeSlot()
	if code < 0 || len(l.slots) == 1 || l.hasNames() {
		return nil
	}
	// Group the one-time codes by their surrounding text. In a key, a NUL marks the code's
	// position.
	codes := map[string][]string{}
	for j, value := range l.slots[code].values {
		version := l
		for i := len(l.slots) - 1; i >= 0; i-- {
			if i == code {
				continue
			}
			if neverFixed.MatchString(l.slots[i].values[j]) {
				return nil
			}
			version = version.withFixed(i, l.slots[i].values[j])
		}
		key := strings.Join(version.fixed, "\x00")
		codes[key] = append(codes[key], value)
	}
	covered := 0
	for _, key := range slices.Sorted(maps.Keys(codes)) {
		if values := codes[key]; len(values) >= needed {
			version := layout{strings.SplitN(key, "\x00", 2), []slot{{values: values, token: oneTimeCode}}, len(values)}.finish(false)
			if list, covered = append(list, version), covered+len(values); len(version.slots) > 1 || len(list) > maxVersions {
				return nil
			}
		}
	}
	if 10*covered < 9*l.texts {
		return nil
	}
	return list
}

// hasNames reports whether a variable holds the names of people.
func (l layout) hasNames() bool {
	return slices.ContainsFunc(l.slots, func(s slot) bool { return s.token == gap && most(s.values, personName) })
}
