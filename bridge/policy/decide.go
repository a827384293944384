package policy

import (
	"cmp"
	"errors"
	"time"

	"smppbridge/bridge/deadnumbers"
	"smppbridge/bridge/refusal"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

const (
	// ErrCodeExpired is the receipt error code of a message that expired before it was sent.
	ErrCodeExpired = "117"

	errCodeNoTemplate = "031" // the policy lacks the message's account, template or route
)

// errRepeated is the error for a destination that appears twice in a submit_multi.
var errRepeated = errors.New("destination is named twice")

// MaySubmit decides whether to accept a submit_sm. It checks the fields, the template, the
// phone number, the opt-out list, the budget and any pauses. It overwrites msg with the message
// to store.
//
// A cap is a limit on messages per period. The result "caps" is a bit set of the caps that
// apply to the message. Any error is a *smpp.StatusError with the reason for the refusal.
func (c *Current) MaySubmit(a *Account, msg *store.Message, m *smpp.SubmitSM, now time.Time) (caps uint64, err error) {
	if err = c.checkPause(PauseAccount, a.SystemID); err != nil {
		return 0, err
	}
	if err = a.fillMessage(msg, m, now); err != nil {
		return 0, err
	}
	if err = c.checkPause(PauseTemplate, msg.TemplateCode); err != nil {
		return 0, err
	}
	if err = c.checkOptOut(a, msg.Class, msg.Phone); err != nil {
		return 0, err
	}
	if err = c.destinationError(a, msg); err != nil {
		return 0, err
	}
	if err = a.checkBudget(msg, now); err != nil {
		return 0, err
	}
	return a.capsOf(msg), nil
}

// destinationError refuses the phone number in two cases:
//
//   - The number's prefix is paused in the mode "refuse".
//   - The number is known to be unreachable, and the account refuses such numbers.
func (c *Current) destinationError(a *Account, msg *store.Message) error {
	if c.paused.Load().PrefixMode(a, msg) == PauseRefuse {
		return refusal.PrefixPaused.Because(errors.New("the prefix of the number is paused"))
	}
	if a.DeadNumbers == configs.DeadNumbersRefuse && deadnumbers.Refused(c.node.Store, a.SystemID, msg.Phone, c.node.Now()) {
		return refusal.DeadNumber.Because(errors.New("the number is on the account's list of dead numbers"))
	}
	return nil
}

// MaySubmitDraft is like [Current.MaySubmit], but checks a [Draft], which is a message from
// outside SMPP. It changes no metrics, so it can also be used for dry runs.
func (c *Current) MaySubmitDraft(a *Account, msg *store.Message, d *Draft, now time.Time) (caps uint64, err error) {
	if err = a.fillDraft(msg, d, now); err != nil {
		return 0, err
	}
	if err = a.setDestination(msg, d.Dest, d.schedule()); err != nil {
		return 0, err
	}
	d.setRef(msg, now)
	inheritDigest(msg, d.Original)
	if err = cmp.Or(c.pauseError(PauseAccount, a.SystemID), c.pauseError(PauseTemplate, msg.TemplateCode),
		c.optOutError(a, msg.Class, msg.Phone), c.destinationError(a, msg), a.checkBudget(msg, now)); err != nil {
		return 0, err
	}
	return a.capsOf(msg), nil
}

// MaySubmitMulti checks all fields of a submit_multi except the destinations, and fills the
// given store.Message. [Current.MaySubmitTo] checks each destination.
func (c *Current) MaySubmitMulti(a *Account, content *store.Message, m *smpp.SubmitSM, now time.Time) error {
	if err := c.checkPause(PauseAccount, a.SystemID); err != nil {
		return err
	}
	if m.ESMClass&esmMode == esmTransaction {
		return &smpp.StatusError{Status: smpp.StatusInvEsmClass, Err: errTransaction}
	}
	if err := a.fillContent(content, m, now); err != nil {
		return err
	}
	if err := a.checkBudget(content, now); err != nil {
		return err
	}
	return c.checkPause(PauseTemplate, content.TemplateCode)
}

// MaySubmitTo checks one destination of a submit_multi and sets it in msg. It returns the caps
// that apply.
//
// The map "seen" holds the phone numbers of the earlier destinations. A repeated number is
// refused, because the phone would get the SMS twice. Different spellings of a number count as
// the same number.
func (c *Current) MaySubmitTo(a *Account, msg *store.Message, to store.Address, scheduled string, seen map[string]bool) (caps uint64, err error) {
	if err = a.fillDestination(msg, to, scheduled); err != nil {
		return 0, err
	}
	if seen[msg.Phone] {
		return 0, refusal.RepeatedNumber.Because(errRepeated)
	}
	seen[msg.Phone] = true
	if err = c.checkOptOut(a, msg.Class, msg.Phone); err != nil {
		return 0, err
	}
	if err = c.destinationError(a, msg); err != nil {
		return 0, err
	}
	return a.capsOf(msg), nil
}

// A List checks one Draft for several destinations, in the same way as a submit_multi.
type List struct {
	current *Current
	account *Account
	draft   *Draft
	now     time.Time
	content store.Message
	err     error           // error in the draft, returned for every destination
	seen    map[string]bool // phone numbers of the destinations that were already checked
}

// NewList checks all fields of d except Dest. Any error is returned later, by
// [List.MaySubmitTo].
func (c *Current) NewList(a *Account, d *Draft, now time.Time) *List {
	l := &List{current: c, account: a, draft: d, now: now, seen: make(map[string]bool)}
	if l.err = c.checkPause(PauseAccount, a.SystemID); l.err != nil {
		return l
	}
	if l.err = a.fillDraft(&l.content, d, now); l.err != nil {
		c.ReportRefusedText(a.SystemID, l.err)
		return l
	}
	l.err = cmp.Or(c.checkPause(PauseTemplate, l.content.TemplateCode), a.checkBudget(&l.content, now))
	return l
}

// MaySubmitTo overwrites msg with the message for one destination. It returns the caps that
// apply to that message.
func (l *List) MaySubmitTo(msg *store.Message, to string) (caps uint64, err error) {
	if l.err != nil {
		return 0, l.err
	}
	if len(to) > maxAddress {
		return 0, &smpp.StatusError{Status: smpp.StatusInvDstAdr, Err: errBadNumber}
	}
	*msg = l.content
	if caps, err = l.current.MaySubmitTo(l.account, msg, store.Address{Addr: to}, l.draft.schedule(), l.seen); err != nil {
		return 0, err
	}
	l.draft.setRef(msg, l.now)
	return caps, nil
}

// maxAddress is the maximum length of a destination, as in a data_sm (SMPP 3.4, 4.7.1).
const maxAddress = 64

// An End is the final state of a message that must not be sent.
type End struct {
	Ending store.Ending
	Err    string // err field of the receipt
}

// MaySend checks an accepted message again just before it is sent, using policy p. If the
// message may be sent, MaySend returns its template and routes. Otherwise it returns the
// message's final state.
//
// For a long message, MaySend also finds the template and stores it in m. That is impossible at
// submit time, because matching needs the text of all parts.
func (c *Current) MaySend(p *Policy, m *store.Message, s *store.Status, now time.Time) (*Template, RouteChoice, *End) {
	if m.Expires != 0 && now.UnixMilli() >= m.Expires {
		return nil, RouteChoice{}, expired(s)
	}
	t, routes, err := p.TemplateAndRoutes(m)
	if err != nil {
		c.ReportRefusedText(m.Account, err)
		return nil, RouteChoice{}, &End{store.EndRejected, planErrCode(err)}
	}
	switch v := t.ValidityOf(m, s); {
	case v.over(now):
		return nil, RouteChoice{}, expired(s)
	case v.EndsByLimit(now): // the message would expire before its sending hours begin
		return nil, RouteChoice{}, &End{store.EndRejected, cmp.Or(s.Err, errCodeHours)}
	}
	// Check the opt-out list again, because the recipient may have opted out after the submit.
	// Also, the check needs the template's class. For a long message, that class was unknown at
	// submit time.
	if c.checkOptOut(routes.Account, t.Class, m.Phone) != nil {
		return nil, RouteChoice{}, &End{store.EndRejected, errCodeOptedOut}
	}
	pauses := c.paused.Load()
	routes.paused = pauses.Has(PauseTemplate, t.Code) || pauses.PrefixMode(routes.Account, m) != ""
	return t, routes, nil
}

// expired returns the final state of an expired message. It keeps the error code of the last
// failed attempt, if there was one.
func expired(s *store.Status) *End { return &End{store.EndExpired, cmp.Or(s.Err, ErrCodeExpired)} }

// These errors explain why a message has no template or no route.
var (
	// ErrUnknownAccount says that the policy has no account with this system_id.
	ErrUnknownAccount = errors.New("no such account")
	// ErrNoRoute says that no route of the account allows this combination of template, SMS
	// signature (sender name) and phone number.
	ErrNoRoute = errors.New("no route")

	errUnknownTemplate = errors.New("the message's template is no longer in the policy")
)

// TemplateAndRoutes returns the template and the routes of a message. For a long message, it
// matches the joined text and stores the result in m.
func (p *Policy) TemplateAndRoutes(m *store.Message) (*Template, RouteChoice, error) {
	a := p.Accounts[m.Account]
	if a == nil {
		return nil, RouteChoice{}, ErrUnknownAccount
	}
	t := p.Templates[m.TemplateCode]
	if m.Params == "" {
		// Empty parameters mean that this is a long message. Its parameters must still be extracted
		// from the joined text, even if the ESME named the template.
		var err error
		if t, err = a.MatchJoined(m); err != nil {
			return nil, RouteChoice{}, err
		}
		if err := a.checkNumber(t, m); err != nil {
			return nil, RouteChoice{}, err
		}
	}
	if t == nil {
		return nil, RouteChoice{}, errUnknownTemplate
	}
	if m.Mainland || m.NorthAmerica { // The template's key "numbers" may have changed after the submit.
		if err := t.AllowedNumbers.check(m.Phone, m.Mainland); err != nil {
			return nil, RouteChoice{}, err
		}
	}
	routes, offered := a.routesFor(t, m)
	// The variable "offered" stays true if the provider has withdrawn its approval of the
	// template. The message then waits for a new approval.
	if !offered {
		return nil, RouteChoice{}, ErrNoRoute
	}
	return t, routes.withoutCompany(m.AvoidCompany), nil
}

// ClassOf returns the rules of the message's class. The rules say whether to resend the message
// after an API call with an unknown outcome. If the message's template was removed from the
// policy, the returned rules forbid a resend.
func (p *Policy) ClassOf(m store.Message) configs.Class {
	if acct := p.Accounts[m.Account]; m.TemplateCode == "" && acct != nil {
		if t, err := acct.MatchJoined(&m); err == nil {
			return t.ClassRules
		}
	}
	if t := p.Templates[m.TemplateCode]; t != nil {
		class := t.ClassRules
		if m.AvoidCompany != "" {
			// This message is itself a copy that goes through a second provider. Such a copy is
			// never resent.
			class.OnUncertain = "report"
		}
		return class
	}
	return configs.Class{OnUncertain: "report"}
}
