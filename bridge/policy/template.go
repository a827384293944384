package policy

import (
	"errors"
	"fmt"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A Template is a template of the policy, with the rules of its class.
type Template struct {
	configs.Template
	ClassRules     configs.Class  // of its class
	AllowedNumbers AllowedNumbers // which numbers it may be sent to
	PhoneLimits    []store.Rule   // how many messages one phone may get; empty = no limit
	hours          configs.Hours  // when it may be sent
	promotion      bool           // whether Alibaba Cloud refuses it at night
}

// edgeGuard widens the count near the edge of a clock window, in ms. A call made within this time
// before or after the edge counts in both windows, because Alibaba Cloud counts by its own clock,
// at the time the API is called.
const edgeGuard = int64(time.Second / time.Millisecond)

// Why a number is refused. These errors never contain the number.
var (
	errNumberNotAllowed = errors.New("destination is not among the numbers that the template is sent to")
	errAmbiguous        = errors.New("destination abroad that the API would take for a number of the mainland")
)

// AllowedNumbers says to which numbers a template may be sent.
type AllowedNumbers uint8

// The values of AllowedNumbers, as the key numbers of templates and classes has them.
const (
	NumbersMainland      AllowedNumbers = iota // mainland China only
	numbersInternational                       // all other countries
	NumbersAny                                 // both
)

// allowedNumbers returns the numbers that a template names, or else those of its class.
func allowedNumbers(t *configs.Template, class *configs.Class) AllowedNumbers {
	word := t.Numbers
	if word == "" {
		word = class.Numbers
	}
	switch word {
	case configs.NumbersInternational:
		return numbersInternational
	case configs.NumbersAny:
		return NumbersAny
	}
	return NumbersMainland
}

// check refuses a number that the template may not be sent to. mainland says that the number
// belongs to mainland China.
//
// The API would refuse some of these numbers itself: isv.DOMESTIC_NUMBER_NOT_SUPPORTED is its
// answer to a template of the international type and a mainland number. But by then the ESME has
// been told that its message is accepted.
//
// The API takes any 11 digits that begin with 13 to 19 for a mainland mobile number. A number of
// North America can have this form, and then belongs to a stranger in China as well. Only templates
// of the international type never reach the mainland; with any other template such a number is
// refused.
func (n AllowedNumbers) check(phone string, mainland bool) error {
	switch {
	case n == NumbersMainland && !mainland, n == numbersInternational && mainland:
		return &smpp.StatusError{Status: smpp.StatusInvDstAdr, Err: errNumberNotAllowed}
	case n == NumbersAny && !mainland && provider.IsMainlandMobile(phone):
		return &smpp.StatusError{Status: smpp.StatusInvDstAdr, Err: errAmbiguous}
	}
	return nil
}

// checkNumber checks the number of a joined message, whose template was not known when its parts
// were accepted. If the account's settings have changed so that the address can no longer be read,
// the number stays as it was accepted.
func (a *Account) checkNumber(t *Template, m *store.Message) error {
	_, mainland, err := a.readAddress(m.Dest)
	if a.TON1 == "" && a.formOf(m.Dest) == formAmbiguous && a.evidence.shown() == formsMixed {
		// The node that accepted the parts may have another reading than this node.
		return &smpp.StatusError{Status: smpp.StatusInvDstAdr, Err: errMixedTON}
	}
	if err != nil {
		return nil
	}
	return t.AllowedNumbers.check(m.Phone, mainland)
}

// planErrCode returns the err of the receipt for a message that [Policy.TemplateAndRoutes] has
// refused.
func planErrCode(err error) string {
	if errors.Is(err, errNumberNotAllowed) || errors.Is(err, errAmbiguous) || errors.Is(err, errMixedTON) {
		return errCodeNumbers
	}
	return errCodeNoTemplate
}

// errCodeNumbers is the err of the receipt when the template may not be sent to the number. It
// equals the err for the API's isv.DOMESTIC_NUMBER_NOT_SUPPORTED.
const errCodeNumbers = "090"

// addTemplates compiles the templates, each with the rules of its class.
func (p *Policy) addTemplates(doc *configs.Policy) error {
	list := make([]template.Template, 0, len(doc.Templates))
	for _, t := range doc.Templates {
		rules := make(map[string]template.VarRule, len(t.Vars))
		for name, v := range t.Vars {
			rule, err := template.ParseRule(v.Kind, v.Min, v.Max)
			if err != nil {
				return fmt.Errorf("template %s: variable %s: %w", t.Code, name, err)
			}
			rules[name] = rule
		}
		list = append(list, template.Template{Code: t.Code, Text: t.Text, Vars: rules})
		class := doc.Classes[t.Class]
		hours, err := configs.ParseHours(class.Hours)
		if err != nil {
			return fmt.Errorf("class %s: %w", t.Class, err)
		}
		a := &Template{Template: t, ClassRules: class, AllowedNumbers: allowedNumbers(&t, &class), hours: hours,
			promotion: doc.IsPromotion(&t)}
		if t.PhoneLimit == nil || *t.PhoneLimit {
			a.PhoneLimits = phoneRules(class)
		}
		p.Templates[t.Code] = a
	}
	var options []template.SetOption
	if doc.RefuseTraditional {
		options = append(options, template.RefuseTraditional())
	}
	set, err := template.New(list, doc.Signatures, options...)
	if err != nil {
		return fmt.Errorf("compile templates: %w", err)
	}
	p.templateSet, p.maxText = set, set.LongestText()
	return nil
}

// phoneRules are a class's limits per phone, counted as Alibaba Cloud counts: a minute and an hour
// are windows of the clock in UTC+8, a day is the last 24 hours.
func phoneRules(c configs.Class) []store.Rule {
	rules := make([]store.Rule, 0, len(c.PhoneLimits))
	for _, l := range c.PhoneLimits {
		r := store.Rule{Kind: store.RuleWindow, Limit: uint32(l.Limit), Offset: ChinaOffsetMillis, Guard: edgeGuard}
		switch l.Per {
		case "minute":
			r.Period = time.Minute.Milliseconds()
		case "hour":
			r.Period = time.Hour.Milliseconds()
		case "day":
			r.Kind, r.Offset, r.Period = store.RuleRolling, 0, (24 * time.Hour).Milliseconds()
		}
		rules = append(rules, r)
	}
	return rules
}

// PhoneKey returns the key under which messages to a phone are counted. By default this is per
// signature, so all templates of a signature count together; a class may have each template counted
// by itself.
func (t *Template) PhoneKey(sign, phone string) string {
	phone = t.DistinctNumber(phone)
	if t.ClassRules.PhoneLimitBy == "template" {
		return store.PhoneKeyPrefix + phone + "/" + sign + "/" + t.Code
	}
	return store.PhoneKeyPrefix + phone + "/" + sign
}
