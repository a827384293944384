// Package drafts reads and writes drafts.yaml. A draft is a proposed template. The file holds
// the whole state of each draft, from the review to the result of Alibaba Cloud's audit.
//
//   - drafts.go: the content of the file
//   - attribute.go: the variable attributes of Alibaba Cloud
//   - file.go: locking, loading and saving
//   - parse.go: decoding and validation
//   - merge.go: keeping comments and manual edits
package drafts

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"
	"time"

	"smppbridge/bridge/template"
)

// The classes of drafts. They equal the built-in classes of a policy.
const (
	OTP       = "otp"
	Notice    = "notice"
	Promotion = "promotion"
)

// A State is the progress of a draft or a signature at Alibaba Cloud.
type State string

// The states of a draft or a signature.
const (
	Unfiled   State = ""
	Filing    State = "filing" // saved before the API call; the result of the call is unknown
	InAudit   State = "in_audit"
	Approved  State = "approved"
	Rejected  State = "rejected"
	Cancelled State = "cancelled"
)

// Content is the content of a drafts file.
type Content struct {
	Texts      int          `yaml:"texts,omitempty"` // number of texts that were read
	Calls      Calls        `yaml:"calls,omitempty"`
	Signatures []*Signature `yaml:"signatures,omitempty"`
	Drafts     []*Draft     `yaml:"drafts"`
}

// Calls records the use of the API, so that its limits hold across runs.
type Calls struct {
	Last      time.Time `yaml:"last,omitempty"`      // time of the last call
	Templates int       `yaml:"templates,omitempty"` // number of templates filed on that day (UTC+8)
	Simulator bool      `yaml:"simulator,omitempty"` // the codes in the file come from the simulator
}

// A Signature is a signature that occurs in the texts.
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
	ID          int        `yaml:"id"`                    // unique in the file; Save assigns it if it is 0
	Text        string     `yaml:"text"`                  // content with ${name} variables, without the signature
	ClientText  string     `yaml:"client_text,omitempty"` // wording that the clients send, if Text does not match it
	Class       string     `yaml:"class"`
	Signature   string     `yaml:"signature,omitempty"`   // signature that is named in the audit
	Description string     `yaml:"description,omitempty"` // purpose of the template, for the auditor
	Texts       int        `yaml:"texts,omitempty"`       // number of texts that match
	Variables   []Variable `yaml:"variables,omitempty"`
	Samples     []string   `yaml:"samples,omitempty"` // real texts without the signature; never sent to Alibaba Cloud
	Notes       []string   `yaml:"notes,omitempty"`   // warnings from drafting
	Agreed      bool       `yaml:"agreed"`            // a person has allowed filing

	International bool `yaml:"international,omitempty"` // the template is for numbers outside mainland China

	State     State     `yaml:"state,omitempty"`
	Code      string    `yaml:"code,omitempty"`       // TemplateCode
	Order     string    `yaml:"order,omitempty"`      // OrderId of the audit
	FiledAt   time.Time `yaml:"filed_at,omitempty"`   // start of the last API call
	FiledText string    `yaml:"filed_text,omitempty"` // Text in the last API call
	Reason    string    `yaml:"reason,omitempty"`     // reason for a rejection

	Line int `yaml:"-"` // line of the draft when the file was read
}

// A Variable describes the values of one variable.
type Variable struct {
	Name      string   `yaml:"name"`
	Kind      string   `yaml:"kind,omitempty"` // Kind, Min and Max become the rule in the policy
	Min       int      `yaml:"min,omitempty"`
	Max       int      `yaml:"max,omitempty"`
	Attribute string   `yaml:"attribute,omitempty"` // attribute in TemplateRule
	Seen      int      `yaml:"seen,omitempty"`      // number of different values
	Values    []string `yaml:"values,omitempty"`    // the values, if there are at most three; private like Samples
	TooLong   int      `yaml:"too_long,omitempty"`  // number of texts whose value is too long for the attribute
}

// Placeholder matches a variable in a text. Its group is the variable's name.
var Placeholder = regexp.MustCompile(`\$\{([^{}]*)\}`)

// TemplateName returns the name under which a text is filed.
func TemplateName(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("smpp-%x", sum[:4])
}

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

// Type returns the type of the template in Alibaba Cloud's list.
func (d *Draft) Type() string {
	if d.International {
		return "international"
	}
	return d.Class
}

// Reject records a rejection. It withdraws the agreement, so the draft is filed again only after
// a new review. Call it once per rejection.
func (d *Draft) Reject(reason string) { d.State, d.Reason, d.Agreed = Rejected, reason, false }

// UsedVariables returns the variables that occur in Text, in their order. A variable without an
// attribute gets the widest attribute of the class.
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

// Template converts the draft for the matcher and gives it the code.
func (d *Draft) Template(code string) (template.Template, error) {
	t := template.Template{Code: code, Text: d.Text, Vars: map[string]template.VarRule{}}
	for _, v := range d.UsedVariables() {
		rule, err := template.ParseRule(cmp.Or(v.Kind, v.Attribute), v.Min, v.Max)
		if err != nil {
			return t, fmt.Errorf("variable %s: %w", v.Name, err)
		}
		t.Vars[v.Name] = rule
	}
	return t, nil
}

// ForClients returns a copy of the draft whose Text is the wording that the clients send.
func (d *Draft) ForClients() *Draft {
	c := *d
	c.Text, c.ClientText = cmp.Or(d.ClientText, d.Text), ""
	return &c
}

// Uses reports whether Text contains the named variable.
func (d *Draft) Uses(name string) bool { return strings.Contains(d.Text, "${"+name+"}") }
