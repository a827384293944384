// Package drafts reads and writes drafts.yaml. A draft is a proposed template. The user reviews
// a draft and then files it, which means submitting it to Alibaba Cloud for an audit. The YAML
// file records the progress of each draft through these steps.
//
//   - drafts.go: the content of the file
//   - attribute.go: the variable attributes of Alibaba Cloud
//   - whole.go: the choice between a shortened one-time code and its whole text
//   - name.go: the name of a filed template
//   - file.go: locking, loading and saving
//   - parse.go: decoding and validation
//   - merge.go: keeping comments and manual edits
package drafts

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/template"
	"smppbridge/configs/i18n"
)

// These are the values of Draft.Class. The gateway's policy has built-in message classes with
// the same names.
const (
	OTP       = "otp"
	Notice    = "notice"
	Promotion = "promotion"
)

// OptOut is the opt-out notice with which Alibaba Cloud requires a promotion to end.
const OptOut = "拒收请回复R"

// Separators are the marks that are left over when a clause is cut from the end of a text.
const Separators = "，,；;、/ \t\r\n"

// Hints show these flags of "smppctl template file". The user replaces the words in capitals.
const (
	FilingFlags  = "--key-file AccessKey.csv --website https://YOUR-SITE"        // for all drafts
	ContactFlags = "--company YOUR-COMPANY --organization-code YOUR-CREDIT-CODE" // to declare phone numbers
	ProofFlags   = "--proof YOUR-PROOF"                                          // for promotions
)

// Unreplaced matches a flag's value that is still the one of the hint.
var Unreplaced = regexp.MustCompile(`(?i)^(https?://)?YOUR-(SITE|COMPANY|CREDIT-CODE|PROOF)/?$`)

// A State is an approval status at Alibaba Cloud. Both drafts and SMS signatures (sender names)
// have one.
type State string

// These are the states of a draft or a signature.
const (
	Unfiled   State = ""
	Filing    State = "filing" // submission started, result not saved yet
	InAudit   State = "in_audit"
	Approved  State = "approved"
	Rejected  State = "rejected"
	Cancelled State = "cancelled"
)

// Content is the content of a drafts file.
type Content struct {
	Texts      int          `yaml:"texts,omitempty"` // number of SMS texts from which the drafts were derived
	Calls      Calls        `yaml:"calls,omitempty"`
	Signatures []*Signature `yaml:"signatures,omitempty"`
	Drafts     []*Draft     `yaml:"drafts"`
}

// Calls records the recent calls to Alibaba Cloud's API. The next run of smppctl needs this to
// stay within the API's rate limits.
type Calls struct {
	Last      time.Time `yaml:"last,omitempty"`      // time of the last call
	Templates int       `yaml:"templates,omitempty"` // number of templates submitted on the day of Calls.Last (UTC+8)
	Simulator bool      `yaml:"simulator,omitempty"` // true if the template codes come from the simulator
}

// A Signature is a sender name, such as 【Shop】, that occurs in the texts.
type Signature struct {
	Name    string    `yaml:"name"`
	Texts   int       `yaml:"texts,omitempty"` // number of texts with this signature
	State   State     `yaml:"state,omitempty"`
	Order   string    `yaml:"order,omitempty"`    // OrderId of the audit
	FiledAt time.Time `yaml:"filed_at,omitempty"` // start of the last API call
	Reason  string    `yaml:"reason,omitempty"`   // reason for a rejection
}

// A Draft is a proposed template.
type Draft struct {
	// ID is unique in the file. Save replaces an ID of 0 with a new one.
	ID          int        `yaml:"id"`
	Text        string     `yaml:"text"`                  // content with ${name} variables, without the signature
	ClientText  string     `yaml:"client_text,omitempty"` // wording that the SMPP clients send, or "" when equal to Text
	Class       string     `yaml:"class"`
	Signature   string     `yaml:"signature,omitempty"`   // signature that is submitted with the template
	Description string     `yaml:"description,omitempty"` // purpose of the template, for the auditor
	Texts       int        `yaml:"texts,omitempty"`       // number of SMS texts that match the template
	Variables   []Variable `yaml:"variables,omitempty"`
	Samples     []string   `yaml:"samples,omitempty"` // real texts without the signature (never sent to Alibaba Cloud)
	Notes       []string   `yaml:"notes,omitempty"`   // warnings produced when the draft was created
	Agreed      bool       `yaml:"agreed"`            // true if the user has agreed to submit the draft

	International bool `yaml:"international,omitempty"` // true if the template is for numbers outside mainland China
	KeepOTP       bool `yaml:"keep_otp,omitempty"`      // true for a notice that gets the class otp in the policy

	State     State     `yaml:"state,omitempty"`
	Code      string    `yaml:"code,omitempty"`       // TemplateCode that Alibaba Cloud assigned
	Order     string    `yaml:"order,omitempty"`      // OrderId of the audit
	FiledAt   time.Time `yaml:"filed_at,omitempty"`   // start of the last API call
	FiledText string    `yaml:"filed_text,omitempty"` // template text that the last API call submitted
	Reason    string    `yaml:"reason,omitempty"`     // reason for a rejection

	Line int `yaml:"-"` // line number of the draft when the file was read
	// Former has the draft before a person's edits, and those that earlier releases made for the same
	// texts, if they differ. A template may have been filed under one of their names.
	Former []*Draft `yaml:"-"`

	causes []error // of the notes that Note has added
}

// A Variable describes the values of one variable.
type Variable struct {
	Name string `yaml:"name"`
	// Kind, Min and Max restrict the variable's values. They are copied to the policy.
	Kind      string `yaml:"kind,omitempty"`
	Min       int    `yaml:"min,omitempty"`
	Max       int    `yaml:"max,omitempty"`
	Attribute string `yaml:"attribute,omitempty"` // Alibaba Cloud's variable type, sent in TemplateRule
	Seen      int    `yaml:"seen,omitempty"`      // number of different values
	// Values lists the observed values if there are at most three. They are never sent to
	// Alibaba Cloud.
	Values  []string `yaml:"values,omitempty"`
	TooLong int      `yaml:"too_long,omitempty"` // number of texts with a value too long for Attribute
	// Hotlines lists the company's phone numbers that the variable can hold. They are declared to
	// Alibaba Cloud with the template.
	Hotlines []string `yaml:"hotlines,omitempty"`
	Holds    string   `yaml:"holds,omitempty"`   // values that Alibaba Cloud objects to
	Example  string   `yaml:"example,omitempty"` // an invented value, which the auditor gets
}

// These are the values of Variable.Holds.
const (
	Mobiles   = "mobiles"   // mobile numbers for the reader to call
	Addresses = "addresses" // a web or IP address in every value
	Symbols   = "symbols"   // an uncommon symbol in some value
)

// These words begin the names of variables.
const (
	DateName = "date" // for a calendar word that did not change in the texts
	TextName = "text" // for a value of any kind
)

// Placeholder matches a ${name} variable. The first submatch is the name.
var Placeholder = regexp.MustCompile(`\$\{([^{}]*)\}`)

// Signature returns the signature with the given name, or nil.
func (c *Content) Signature(name string) *Signature {
	for _, s := range c.Signatures {
		if s.Name == name {
			return s
		}
	}
	return nil
}

// Draft returns the draft with the given ID, or nil.
func (c *Content) Draft(id int) *Draft {
	for _, d := range c.Drafts {
		if d.ID == id {
			return d
		}
	}
	return nil
}

// Type returns the template type under which Alibaba Cloud lists the draft.
func (d *Draft) Type() string {
	if d.International {
		return "international"
	}
	return d.Class
}

// Note adds a warning to d.Notes, unless it is there already.
func (d *Draft) Note(format string, args ...any) { d.AddNote(i18n.Errorf(format, args...)) }

// AddNote is like Note, for a warning that exists as an error.
func (d *Draft) AddNote(cause error) {
	if !slices.Contains(d.Notes, cause.Error()) {
		d.Notes, d.causes = append(d.Notes, cause.Error()), append(d.causes, cause)
	}
}

// CauseOf returns a note as an error. That error has its format, unless the note is from a file.
func (d *Draft) CauseOf(note string) error {
	for _, cause := range d.causes {
		if cause.Error() == note {
			return cause
		}
	}
	return errors.New(note)
}

// Reject records that Alibaba Cloud rejected the draft. It clears d.Agreed, so the user must
// review the draft again. Call Reject only once per rejection. A second call could clear
// d.Agreed after the user has set it again.
func (d *Draft) Reject(reason string) { d.State, d.Reason, d.Agreed = Rejected, reason, false }

// UsedVariables returns the variables of d.Text in order of appearance. If a variable has no
// attribute, it gets the least restrictive attribute that the draft's class allows.
func (d *Draft) UsedVariables() (used []Variable) {
	for _, m := range Placeholder.FindAllStringSubmatch(d.Text, -1) {
		v := Variable{Name: m[1]}
		for _, listed := range d.Variables {
			if listed.Name == v.Name {
				v = listed
			}
		}
		v.Attribute = cmp.Or(v.Attribute, widestAttribute(d.Class))
		used = append(used, v)
	}
	return used
}

// PolicyKind returns the variable's kind in the policy. A number with the attribute "money" gets
// the kind "decimal", because the API may reject signs and thousands separators.
func (v Variable) PolicyKind() string {
	if v.Attribute == "money" && (v.Kind == "" || v.Kind == "number") {
		return "decimal"
	}
	return cmp.Or(v.Kind, v.Attribute)
}

// Template converts the draft to a template.Template with the given template code.
func (d *Draft) Template(code string) (template.Template, error) {
	t := template.Template{Code: code, Text: d.Text, Vars: map[string]template.VarRule{}}
	for _, v := range d.UsedVariables() {
		rule, err := template.ParseRule(v.PolicyKind(), v.Min, v.Max)
		if err != nil {
			return t, fmt.Errorf("variable %s: %w", v.Name, err)
		}
		t.Vars[v.Name] = rule
	}
	return t, nil
}

// ForClients returns a copy of the draft. In the copy, Text is the wording that the clients
// send.
func (d *Draft) ForClients() *Draft {
	c := *d
	c.Text, c.ClientText = cmp.Or(d.ClientText, d.Text), ""
	return &c
}

// RemoveSamples removes the real texts and values. A copy of the draft keeps them.
func (d *Draft) RemoveSamples() {
	d.Samples, d.Variables = nil, slices.Clone(d.Variables)
	for i := range d.Variables {
		d.Variables[i].Values, d.Variables[i].Hotlines = nil, nil
	}
}

// Uses reports whether Text contains the named variable.
func (d *Draft) Uses(name string) bool { return strings.Contains(d.Text, "${"+name+"}") }

// IsVerbatim reports whether the draft was made of identical texts. Nothing then shows which words
// belong to a customer, so the fixed text can have a name.
func (d *Draft) IsVerbatim() bool {
	mayVary := slices.ContainsFunc(d.ForClients().UsedVariables(), func(v Variable) bool { return v.Seen != 1 })
	return d.Texts > 1 && (len(d.Samples) == 1 || !mayVary)
}

// AwaitsFiling reports whether the draft should be submitted to Alibaba Cloud.
func (d *Draft) AwaitsFiling() bool {
	return d.Agreed && (d.State == Unfiled || d.State == Rejected || d.State == Cancelled)
}
