package policy

import (
	"cmp"
	"errors"
	"slices"
	"time"
	"unicode/utf8"

	"smppbridge/bridge/feature/kept"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/template"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// This file decides which refused texts an account with keep_unmatched may keep. See package kept.

// maxKeptLength is the length of Alibaba Cloud's longest template, in characters.
const maxKeptLength = 500

// curedByTemplate has the reasons that a template for the text's own wording can end.
var curedByTemplate = []template.Reason{template.NoTemplate, template.VariableRefused, template.BadCharacter, template.FallbackRefused}

// A keepableError is the refusal of a text that lacks only a template. The message has the text. The
// checks of its other fields and its destination are still to come.
type keepableError struct{ error }

func (e keepableError) Unwrap() error { return e.error }

func isKeepable(err error) bool {
	_, ok := err.(keepableError)
	return ok
}

// keepText puts a refused text into msg, and reports true, if a new template could send it later.
func (a *Account) keepText(msg *store.Message, n namedContent, err error) bool {
	if !a.KeepUnmatched || a.Ack == AckSubmitted || n.code != "" {
		return false
	}
	refused, ok := errors.AsType[*textError](err)
	if !ok {
		return false
	}
	if errors.Is(err, errLongText) && utf8.RuneCountInString(refused.text) <= maxKeptLength {
		_, err = a.with(a.TemplateSet, len(refused.text)).findTemplate(refused.text, n) // for the signature
	}
	miss, ok := errors.AsType[*template.NoMatch](err)
	if !ok || !slices.Contains(curedByTemplate, miss.Reason) {
		return false
	}
	nearest := cmp.Or(a.templateByCode[miss.Code], &Template{})
	if kept.IsWithheld(refused.text, nearest.Template, nearest.ClassRules) {
		return false
	}
	msg.Text, msg.SignName = cmp.Or(refused.labelled, refused.text), n.sign
	return true
}

// keepsLongText reports whether package keptlist will list a joined text that fails with err.
func (p *Policy) keepsLongText(m *store.Message, err error) bool {
	a := p.Accounts[m.Account]
	isStored := a != nil && a.KeepUnmatched && m.KeepText && len(m.Parts) > 0
	if !isStored || planErrCode(err) != errcode.Template {
		return false
	}
	text, decodeErr := a.TextOf(m)
	if decodeErr != nil {
		return false
	}
	nearest := &Template{}
	if miss, ok := errors.AsType[*template.NoMatch](err); ok {
		nearest = cmp.Or(p.Templates[miss.Code], nearest)
	}
	return !kept.IsWithheld(text, nearest.Template, nearest.ClassRules)
}

// IsUnmatched reports whether a message of the account is a kept text, or a long one that would be without its code.
func (a *Account) IsUnmatched(m *store.Message, s *store.Status) bool {
	return kept.IsSingle(m) || a.KeepUnmatched && kept.MayBeKept(m, s)
}

// keepable returns the error for a kept text whose other fields have the given fault, or none.
func keepable(refusal, fault error) error {
	if fault != nil {
		return refusal
	}
	return keepableError{refusal}
}

// offerToKeep checks the destination of a text that is keepable. fault is the result of setting it.
func (c *Current) offerToKeep(x applicant, err, fault error) (caps uint64, _ error) {
	unmatched := errors.Unwrap(err)
	if fault != nil || !x.account.reaches(x.msg) {
		return 0, unmatched
	}
	ruleErr := c.admit(x, forRecipient)
	switch {
	case ruleErr == nil:
		return kept.Caps, &kept.Offer{Refusal: unmatched}
	case refusal.Of(ruleErr) == refusal.OptedOut:
		// A refusal for the missing template would count as a lost message, and raise an alert.
		return 0, ruleErr
	}
	return 0, unmatched
}

// reaches reports whether the account sends to the phone's side of the border. A mistyped mainland
// number looks like a foreign one, and only a template refuses it.
func (a *Account) reaches(m *store.Message) bool {
	if a.isMainland(m) {
		return true
	}
	to := a.destinationOf(m.Dest)
	for code, t := range a.templateByCode {
		if to.phone != "" && to.allows(t) && a.MayUseTemplate(code) {
			return true
		}
	}
	return false
}

func (a *Account) isKept(caps uint64) bool { return a.KeepUnmatched && caps == kept.Caps }

// keptCharges returns the limits of a kept text: the number for a day, and the account's rate.
func (a *Account) keptCharges() []store.Charge {
	day := store.Rule{Kind: store.RuleWindow, Limit: kept.PerDay, Period: (24 * time.Hour).Milliseconds(), Offset: ChinaOffsetMillis}
	charges := []store.Charge{kept.DayLimit: {Key: "kept/" + a.SystemID, Amount: 1, Rules: []store.Rule{day}}}
	if a.Rate > 0 {
		charges = append(charges, a.Charges[0])
	}
	return charges
}

// keptLimitError returns the error for exceeding one of keptCharges.
func (a *Account) keptLimitError(limit uint8) *smpp.StatusError {
	if limit == kept.DayLimit {
		return &smpp.StatusError{Status: smpp.StatusInvDftMsgID, Err: &template.NoMatch{Reason: template.NoTemplate}}
	}
	return a.chargeErrors[0]
}
