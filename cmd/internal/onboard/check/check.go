// Package check predicts why Alibaba Cloud would reject a draft (a proposed SMS template).
// Package template has the lists of words that can cause a rejection.
package check

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/calendar"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/i18n"
)

const (
	maxContent = 500 // maximum number of characters in a template
	oneSMS     = 70  // maximum number of characters that are billed as one SMS
	// A variable with at most fewValues distinct values gets a warning, because fixed text
	// could replace the variable.
	fewValues = 3
	// That warning requires a draft that covers at least manyTexts SMS texts.
	manyTexts = 8
)

// A Finding is one problem of a draft.
type Finding struct {
	Error bool   // whether the problem prevents submitting the draft
	Text  string // description, such as "has a link"
	Cause error  // Text in a form that can be translated

	advice bool // see NeedsReview
}

func (f Finding) String() string { return f.In(wording.Languages()[wording.English]) }

// In is like String, in the given language.
func (f Finding) In(words *wording.Language) string {
	if f.Error {
		return words.Text("draft.error", words.Explain(f.Cause))
	}
	return words.Text("draft.warning", words.Explain(f.Cause))
}

// Findings are the problems of one draft.
type Findings []Finding

// HasError reports whether any finding is an error.
func (fs Findings) HasError() bool {
	return slices.ContainsFunc(fs, func(f Finding) bool { return f.Error })
}

func (fs *Findings) fail(format string, args ...any) { fs.add(true, i18n.Errorf(format, args...)) }

func (fs *Findings) warn(format string, args ...any) { fs.add(false, i18n.Errorf(format, args...)) }

func (fs *Findings) add(isError bool, cause error) {
	*fs = append(*fs, Finding{Error: isError, Text: cause.Error(), Cause: cause})
}

// All checks each draft and compares the drafts with each other. It does not check SMS
// signatures (sender names).
func All(list []*drafts.Draft) map[*drafts.Draft]Findings {
	found, byCode := map[*drafts.Draft]Findings{}, map[string]*drafts.Draft{}
	var valid []template.Template
	for i, d := range list {
		found[d] = Draft(d)
		if set, err := compile(d.ForClients()); err == nil {
			t, _ := set.Lookup(onlyCode)
			t.Code = strconv.Itoa(i)
			valid, byCode[t.Code] = append(valid, t), d
		}
	}
	warn := func(code string, cause error) {
		found[byCode[code]] = append(found[byCode[code]], Finding{Text: cause.Error(), Cause: cause})
	}
	// New cannot fail, because each template has already compiled and the template codes are
	// unique.
	set, _ := template.New(valid, nil)
	overlaps, _ := set.Overlaps(nil)
	for _, o := range overlaps {
		warn(o.Winner, i18n.Errorf("also matches texts of draft %d", byCode[o.Loser].ID))
		if o.Hidden {
			warn(o.Loser, i18n.Errorf("would never be used: draft %d matches all its texts", byCode[o.Winner].ID))
		}
	}
	for _, pair := range set.Variants() {
		warn(pair[1], i18n.Errorf("differs from draft %d only in punctuation or white space: join them", byCode[pair[0]].ID))
	}
	return found
}

// Draft checks a single draft, without comparing it with other drafts. The SMS signature is not
// checked.
func Draft(d *drafts.Draft) (fs Findings) {
	if n := utf8.RuneCountInString(d.Text); n > maxContent {
		fs.fail("has %d characters: the API allows %d", n, maxContent)
	}
	if d.Type() == drafts.Promotion && !strings.HasSuffix(strings.TrimSpace(d.Text), drafts.OptOut) {
		fs.fail("is a promotion and does not end with %s", drafts.OptOut)
	}
	if n := len(d.UsedVariables()); d.Type() == drafts.OTP && n != 1 {
		fs.fail("is a one-time code with %d variables: the API requires exactly one", n)
	}
	if d.KeepOTP {
		fs.warn("is a notice with a code in it: the auditor may refuse it, and ask for a template with only the code")
	} else if template.DoubtfulCode.In(d.Text) && d.Class != drafts.OTP {
		fs.warn("gives a one-time code, but has the class %s, which can be sent late or twice; "+
			"keep that class if several codes are valid together, such as pickup codes", d.Class)
	}
	if _, _, found := FindPrivate(drafts.Placeholder.ReplaceAllString(d.Text, "§")); found {
		fs.warn("has a customer's number, password or name as fixed text: make it a variable")
	}
	fs.wording(d)
	for _, v := range d.UsedVariables() {
		fs.variable(d, v)
	}
	fs = append(fs, Clients(d)...)
	fs = append(fs, fixedCalendar(d)...)
	if !d.International {
		var risks Findings
		risks.risks(d)
		risks.fixedSymbols(d, fs)
		for _, f := range risks {
			f.advice = true
			fs = append(fs, f)
		}
		fs.billing(d)
	}
	for _, note := range d.Notes {
		fs.add(false, d.CauseOf(note))
	}
	if err := Unsendable(d); err != nil {
		fs.add(false, err)
	}
	return fs
}

// fixedCalendar warns of the calendar words that the drafter could not free, or that a person has fixed.
func fixedCalendar(d *drafts.Draft) Findings {
	text := drafts.Placeholder.ReplaceAllString(d.ForClients().Text, "§")
	var words []string
	for _, w := range calendar.Find(text) {
		if !w.Doubtful || d.Class != drafts.OTP {
			words = append(words, text[w.From:w.To])
		}
	}
	if words == nil {
		return nil
	}
	cause := i18n.Errorf("has %s as fixed text: texts about another day, month or year will be refused", strings.Join(words, ", "))
	return Findings{{Text: cause.Error(), Cause: cause, advice: true}}
}

var plainQuotes = strings.NewReplacer("“", `"`, "”", `"`, "‘", "'", "’", "'")

func (fs *Findings) wording(d *drafts.Draft) {
	// Lint, which is called below, reports curly quotes as a typing mistake. But the quotes in
	// a draft come from real SMS texts and are intended. So Lint gets a copy with straight
	// quotes.
	plain := *d
	plain.Text = plainQuotes.Replace(d.Text)
	set, err := compile(&plain)
	if err != nil {
		fs.fail("is not a valid template: %v", err)
		return
	}
	for _, n := range set.Neighbours() {
		fs.fail("has no fixed text between ${%s} and ${%s}", n.First, n.Second)
	}
	purpose := map[string]template.Purpose{drafts.OTP: template.ForCode, drafts.Promotion: template.ForPromotion}[d.Class]
	if d.International {
		purpose = template.ForAbroad
	}
	for _, f := range set.Lint(onlyCode, purpose) {
		if !slices.ContainsFunc(*fs, func(known Finding) bool { return known.Text == f.Text }) {
			fs.add(f.Warning, f.Cause)
		}
	}
}

func (fs *Findings) variable(d *drafts.Draft, v drafts.Variable) {
	switch a, allowed := drafts.LookupAttribute(d.Class, v.Attribute); {
	case !allowed:
		var names []string
		for _, a := range drafts.Attributes(d.Class) {
			names = append(names, a.Name)
		}
		fs.fail("${%s} has the attribute %q; the class %s allows: %s", v.Name, v.Attribute, d.Class, strings.Join(names, ", "))
	case v.TooLong > 0:
		fs.warn("${%s} is too long in %d of %d texts: %s allows %d characters", v.Name, v.TooLong, d.Texts, a.Name, a.Max)
	case v.Max > a.Max:
		fs.warn("${%s} can have %d characters: %s allows %d", v.Name, v.Max, a.Name, a.Max)
	}
	for _, number := range v.Hotlines {
		if HotlineType(number) == "" {
			fs.fail("${%s} has an entry under hotlines that is no landline or service number; mobile numbers cannot be declared", v.Name)
		}
	}
	isTime := strings.HasPrefix(v.Name, "time") || strings.HasPrefix(v.Name, drafts.DateName) // It has other values tomorrow.
	isPeriod := slices.ContainsFunc(v.Values, calendar.BeginsWithYear)
	if n, few := countValues(d, v); few && !isTime && !isPeriod {
		values := ""
		if len(v.Values) > 0 {
			values = " (" + strings.Join(v.Values, " | ") + ")"
		}
		fs.warn("${%s} has only %d different values%s: consider one template per value", v.Name, n, values)
	}
}

func countValues(d *drafts.Draft, v drafts.Variable) (n int, few bool) {
	n = max(v.Seen, len(v.Values))
	return n, n > 0 && n <= fewValues && d.Texts >= manyTexts
}

// NeedsReview reports whether "review --agree-over" asks about a draft with these findings. Scripts
// pipe their answers in order, so adding or removing a warning must not change the result.
func NeedsReview(d *drafts.Draft, fs Findings) bool {
	for _, v := range d.UsedVariables() {
		isOneWord := len(v.Values) == 1 && !strings.ContainsAny(v.Values[0], "0123456789")
		oneWeekday := isOneWord && strings.HasPrefix(v.Name, "time")
		if _, few := countValues(d, v); few && !oneWeekday && !strings.HasPrefix(v.Name, drafts.DateName) {
			return true
		}
	}
	return slices.ContainsFunc(fs, func(f Finding) bool { return !f.advice })
}

// HotlineType returns Alibaba Cloud's type of a phone number, or "" if it cannot be declared.
func HotlineType(number string) string {
	if found := template.Hotlines("电话" + number); len(found) == 1 && found[0].Number == number {
		return found[0].Type
	}
	return ""
}

func (fs *Findings) billing(d *drafts.Draft) {
	longest := utf8.RuneCountInString(Example(d))
	if d.ClientText == "" {
		for _, sample := range d.Samples {
			longest = max(longest, utf8.RuneCountInString(sample))
		}
	}
	if longest += template.Signature(d.Signature); longest > oneSMS {
		fs.warn("is billed as several SMS: about %d characters with the signature; one SMS has %d", longest, oneSMS)
	}
}
