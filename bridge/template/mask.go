package template

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// asterisks replace each hidden piece of a text, whatever its length.
const asterisks = "****"

// Mask hides all in a text that could be a secret, and reports whether anything but the signature is left.
// The wordings are those of the text's template. One that does not fit the text reveals nothing.
//
// No list of secrets is complete, so the rule lists what stays:
//
//   - The signature and the template's own wording.
//   - Dates, times and amounts. A unit or the wording must show that they are such, if their clause has a
//     [SecretWord] or the text names a password. They do not stay after that name in its clause. From that
//     clause on, a date needs a preposition, because a password can be a birthday.
//   - Chinese words, words without a digit, and short numbers, unless there is a word for a password or a
//     one-time code. In a link or a clause with a SecretWord, only the Chinese words stay.
func (s *Set) Mask(text string, wordings ...string) (masked string, isReadable bool) {
	body := s.read(text, nil, 0).body
	before, after, found := strings.Cut(text, body)
	if !found { // The signature stands before an opt-out notice.
		before, body = "", text
	}
	m := newMasker(body, append([]string{text}, wordings...))
	for _, value := range valuesOf(body, wordings) {
		m.maskValue(value)
	}
	masked = m.result()
	return before + masked + after, masked != asterisks
}

// A span is a range of bytes in a text.
type span struct{ from, to int }

// valuesOf returns the parts of a text that are not its template's own, by the wording that explains the most.
func valuesOf(text string, wordings []string) []span {
	size := func(values []span) (n int) {
		for _, v := range values {
			n += v.to - v.from
		}
		return n
	}
	best := []span{{0, len(text)}}
	normal := normalize(text, new(scratch))
	for _, wording := range wordings {
		if values, fits := normal.valuesIn(wording); fits && size(values) < size(best) {
			best = values
		}
	}
	return best
}

// valuesIn returns the places of a wording's variables in n.raw. A literal that could stand in two places
// may be a piece of a value, so it counts as one.
func (n *normalText) valuesIn(wording string) (values []span, fits bool) {
	literals := anyVariable.Split(wording, -1)
	for i := range literals {
		literals[i] = normalize(literals[i], new(scratch)).text
	}
	fixed := strings.Join(literals, "")
	if !strings.ContainsFunc(fixed, unicode.IsLetter) { // Mere punctuation can fit a text of another wording.
		return nil, false
	}
	if len(literals) == 1 {
		return nil, strings.TrimRight(n.text, ".!") == strings.TrimRight(fixed, ".!")
	}
	first, inner, last := literals[0], literals[1:len(literals)-1], literals[len(literals)-1]
	text, hasEnd := cutLastLiteral(n.text, last)
	if !hasEnd || !strings.HasPrefix(text, first) {
		return nil, false
	}
	latest := make([]int, len(inner))
	end := len(text)
	for i, literal := range slices.Backward(inner) {
		end = strings.LastIndex(text[:end], literal)
		if end < len(first) {
			return nil, false
		}
		latest[i] = end
	}
	addValue := func(from, to int) {
		if from < to {
			values = append(values, span{int(n.offsets[from]), n.endBefore(to)})
		}
	}
	from, at := len(first), len(first)
	for i, literal := range inner {
		earliest := at + strings.Index(text[at:], literal)
		at = earliest + len(literal)
		if earliest == latest[i] {
			addValue(from, earliest)
			from = at
		}
	}
	addValue(from, len(text))
	return values, true
}

// cutLastLiteral removes the end of a wording from a text. Both are normalized, and their final stops can differ.
func cutLastLiteral(text, literal string) (rest string, found bool) {
	if rest, found = strings.CutSuffix(text, literal); found {
		return rest, true
	}
	words := strings.TrimRight(literal, ".!")
	if words == "" { // Any other stop may end a password.
		return text, true
	}
	return strings.CutSuffix(strings.TrimRight(text, ".!"), words)
}

// A masker decides about each byte of one text.
type masker struct {
	text string
	// isStrict is true if any characters could be the secret, even Chinese words or punctuation.
	isStrict bool
	// hasPassword is true if the secret could also look like a date or an amount.
	hasPassword bool
	// passwordFrom is the start of the first clause that names that password, or the end of the text.
	passwordFrom int

	inLink   []bool
	isNamed  []bool // its clause has a SecretWord
	isHidden []bool
}

// newMasker returns the masker of a text. Each of the versions of that text can name its secret.
func newMasker(text string, versions []string) *masker {
	m := &masker{
		text:     text,
		isStrict: slices.ContainsFunc(versions, hasSecretName),
		inLink:   make([]bool, len(text)),
		isNamed:  make([]bool, len(text)),
		isHidden: make([]bool, len(text)),
	}
	m.hasPassword = m.isStrict && slices.ContainsFunc(versions, namesPassword)
	for _, at := range restOfLink.FindAllStringIndex(text, -1) {
		setAll(m.inLink[at[0]:at[1]], true)
	}
	m.passwordFrom = len(text)
	from := 0
	for _, end := range clauseEnd.FindAllStringIndex(text, -1) {
		clause := text[from:end[0]]
		isNamed := SecretWord.In(clause)
		setAll(m.isNamed[from:end[0]], isNamed)
		if isNamed && namesPassword(clause) {
			m.passwordFrom = min(m.passwordFrom, from)
		}
		from = end[0]
	}
	if m.hasPassword && m.passwordFrom == len(text) { // No single clause names it, so any value can be it.
		m.passwordFrom = 0
	}
	if m.isStrict && !slices.Contains(m.isNamed, true) { // Only another wording names the secret.
		setAll(m.isNamed, true)
	}
	return m
}

// namesPassword reports whether a text names a secret other than a verification code, and so one of any shape.
func namesPassword(text string) bool {
	return hasSecretName(verificationCode.ReplaceAllString(text, "。"))
}

func setAll(flags []bool, to bool) {
	for i := range flags {
		flags[i] = to
	}
}

func (m *masker) maskValue(v span) {
	if m.isDateOrAmount(v) {
		return
	}
	setAll(m.isHidden[v.from:v.to], m.isStrict)
	for _, at := range anyWord.FindAllStringIndex(m.text[v.from:v.to], -1) {
		word := span{v.from + at[0], v.from + at[1]}
		setAll(m.isHidden[word.from:word.to], m.mayBeSecret(word))
	}
}

// contextBytes exceeds the length of a currency or a preposition.
const contextBytes = 16

// isDateOrAmount judges a value or a word with the wording beside it, as in ¥${a}, ${a}元 or 于${a}.
func (m *masker) isDateOrAmount(v span) bool {
	before, value, after := m.text[max(0, v.from-contextBytes):v.from], m.text[v.from:v.to], m.text[v.to:]
	inContext := finalCurrency.FindString(before) + value + leadingUnit.FindString(after)
	fitsContext := inContext != value && onePlainPart.MatchString(inContext)
	isPlain := fitsContext || plainValue.MatchString(value)
	if !isPlain || m.inLink[v.to-1] {
		return false
	}
	followsPassword := m.isNamed[v.from] && namesPassword(m.text[:v.from])
	if followsPassword {
		return false
	}
	shapeSuffices := !m.isNamed[v.from] && !m.hasPassword
	hasUnit := fitsContext || strings.ContainsAny(value, units)
	mayBeBirthday := v.from >= m.passwordFrom && strings.ContainsAny(inContext, dateUnits)
	return shapeSuffices || hasUnit && !mayBeBirthday || finalPreposition.MatchString(before)
}

// shortestSecret is the length of the shortest value that could be a secret although the text does not name it.
const shortestSecret = 4

func (m *masker) mayBeSecret(w span) bool {
	word := m.text[w.from:w.to]
	switch {
	case m.inLink[w.to-1], m.isNamed[w.from], m.isNamed[w.to-1]:
		return true
	case plainValue.MatchString(word):
		return !m.isDateOrAmount(w)
	}
	return m.isStrict || utf8.RuneCountInString(word) >= shortestSecret && strings.ContainsFunc(word, unicode.IsNumber)
}

func (m *masker) result() string {
	var b strings.Builder
	for i := range len(m.text) {
		switch {
		case !m.isHidden[i]:
			b.WriteByte(m.text[i])
		case i == 0 || !m.isHidden[i-1]:
			b.WriteString(asterisks)
		}
	}
	return b.String()
}

// These describe a date, a time or an amount, and a series of them.
const (
	dateUnits    = "年月日号"
	units        = dateUnits + "时点分元"
	currencyCode = `(CNY|RMB|HKD|USD|EUR)`
	currency     = `([¥￥€£]|(HK|US)?\$|` + currencyCode + ` ?)`
	currencyName = `([万美港]?元| ?` + currencyCode + `)`

	year      = `(19|20)\d\d`
	withUnits = `(` + year + `年|\d\d?[月日号时点分])+(` + plainTime + `)?`
	plainDate = withUnits + `|` + year + `([-/.]\d\d?){1,2}|\d\d?/\d\d?/` + year + `|(0\d|1[0-2])[-/][0-3]\d`
	plainTime = `\d\d?([:：]\d\d){1,2}( ?(?i:[ap]m))?`
	figure    = `\d[\d,]*(\.\d\d?)?`
	plainSum  = currency + figure + `|` + figure + currencyName + `|\d[\d,]*\.\d\d?|\d{1,3}(,\d{3})+`
	plainPart = `(` + plainDate + `|` + plainTime + `|` + plainSum + `)`
	plainRun  = plainPart + `([-~, ]` + plainPart + `)*`

	wordLetter = `[\p{Latin}\pN]`
)

var (
	anyVariable = regexp.MustCompile(variable)
	restOfLink  = regexp.MustCompile(`(://|\.[[:alpha:]]{2,}(:\d+)?[/?#])[!-~]*`)
	// clauseEnd ignores ASCII punctuation inside a word, which may be a password.
	clauseEnd = regexp.MustCompile(`[，。；！？]|[,.;!?][^!-~]|$`)

	verificationCode = regexp.MustCompile(`[验驗][证證][码碼]|(?i:\b(verification code|otp)\b)`)

	plainValue       = regexp.MustCompile(`^` + plainRun + `$`)
	onePlainPart     = regexp.MustCompile(`^` + plainPart + `$`)
	finalCurrency    = regexp.MustCompile(currency + `$`)
	leadingUnit      = regexp.MustCompile(`^(` + currencyName + `|[年月日])`)
	finalPreposition = regexp.MustCompile(`([于至在]|(?i:\b(on|at|by|until))) ?$`)

	// anyWord takes the longest match, so that a date cannot be the beginning of a password.
	anyWord = longest(plainRun + `|\b\d{3} \d{3}\b|` + wordLetter + `(([!-~]|` + wordLetter + `)*` + wordLetter + `)?`)
)

func longest(expression string) *regexp.Regexp {
	re := regexp.MustCompile(expression)
	re.Longest()
	return re
}
