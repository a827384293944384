package again

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"smppbridge/bridge/billing"
	"smppbridge/bridge/dispatch"
	"smppbridge/bridge/internal/kept"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/ref"
	"smppbridge/bridge/refusal"
	"smppbridge/configs"
	"smppbridge/store"
)

// A message is not resent if its ref (the client's idempotency key) expires within refMargin.
// Otherwise the ref could expire before the resent message is committed.
const refMargin = time.Minute

// A candidate is a copy of a failed message, prepared for resending. The copy has passed the
// checks of the current policy.
type candidate struct {
	account  string
	original *finalMessage
	draft    policy.Draft
	segments int
	cost     billing.Amount
	keys     []smsKey // of the original and the copy
}

// The candidate method prepares a copy of message n for resending. If the message must not be
// resent, the method records the reason and returns nil.
func (r *request) candidate(n store.Number) (*candidate, error) {
	p := r.Policy.Load()
	e, err := r.lookup(n, p)
	if e == nil {
		return nil, err
	}
	var c *candidate
	reason := e.whyNotResend(p, r.options.Copies, r.Node.Now())
	if reason == "" && !r.options.BadNumbers {
		reason = r.badNumber(p, &e.status)
	}
	if reason == "" {
		c, reason = r.decide(p, e)
	}
	if c == nil {
		r.result.Skipped[reason]++
	}
	return c, nil
}

// whyNotResend returns the reason to skip e, or "".
func (e *finalMessage) whyNotResend(p *policy.Policy, copies bool, now time.Time) string {
	switch m, s := &e.message, &e.status; {
	case s.Ending == store.EndDelivered:
		return skipDelivered
	case s.Ending == store.EndDeleted:
		return skipCancelled
	case !hasFailed(s.Ending):
		return skipUnknown
	case mayBeCode(p, m):
		return skipCode
	case s.Resent:
		return skipResent
	case s.Refused:
		return skipRefused
	case m.Segment.Total > 0:
		return skipPart
	case m.Text == "" && m.Params == "":
		return skipNoText
	case e.hasOldRef(now) && !kept.IsSingle(m): // The repeat of a kept text is found by its text.
		return skipOldRef
	case m.Resends != 0 && !copies:
		return skipCopy
	}
	return ""
}

func (e *finalMessage) hasOldRef(now time.Time) bool {
	return ref.FromEcho(e.message.Echo) != "" && now.Add(refMargin).UnixMilli() >= e.status.AcceptedAt+e.message.DedupeFor
}

// badNumber returns the reason to skip a message that failed because of its number, or "".
func (r *request) badNumber(p *policy.Policy, s *store.Status) string {
	if a, err := r.Node.Store.Attempt(s.Attempt); err == nil && p.Routes[a.Route] != nil && p.Routes[a.Route].Kind == configs.KindSMPP {
		return "" // each message centre defines its own err values
	}
	// The err 107 without a call is an opt-out in the bridge's own list, which decide checks.
	switch {
	case s.Err == "043", s.Err == "106", s.Err == "107" && s.Attempt != 0:
		return skipBlocklisted
	case s.Err == "102":
		return skipNoSuchNumber
	}
	return ""
}

// mayBeCode reports whether the class or the words of a message suggest a one-time code, which is
// never resent.
func mayBeCode(p *policy.Policy, m *store.Message) bool {
	t := cmp.Or(p.Templates[m.TemplateCode], &policy.Template{})
	return m.Urgent || kept.MayBeCode(m.Class, p.Classes[m.Class], m.Text+" "+m.Params, t.Text)
}

// decide checks the copy of e against the policy. It returns the copy or the reason to skip it.
func (r *request) decide(p *policy.Policy, e *finalMessage) (*candidate, string) {
	a := p.Accounts[e.message.Account]
	var m store.Message
	draft, err := e.draft(a, r.cameByHTTP(e.message))
	if e.isKept(a) {
		if r.isForgotten(e) {
			return nil, skipForgotten
		}
		if reason := r.keepTimes(a, e, &draft); reason != "" {
			return nil, reason
		}
		if e.hasOldRef(r.Node.Now()) { // The client may use the ref for another message.
			draft.Original, draft.Wants = nil, 0
		}
	}
	if err == nil {
		_, err = r.Policy.MaySubmitDraft(a, &m, &draft, r.Node.Now())
	}
	switch {
	case err != nil:
		return nil, refusal.Of(err).Name
	// Check again for a one-time code, because whyNotResend saw only the original message. A
	// multipart original has no stored class, and the copy may match another template.
	case mayBeCode(p, &m):
		return nil, skipCode
	case a.InternationalNumber(&m) != a.InternationalNumber(&e.message):
		return nil, skipNumber
	}
	t := p.Templates[m.TemplateCode]
	segments, keys := dispatch.Segments(a, t, &m), append(keysOf(&e.message), keysOf(&m)...)
	c := &candidate{a.SystemID, e, draft, segments, a.Price(t) * billing.Amount(segments), keys}
	switch {
	case r.repeats.has(c):
		return nil, skipResent
	case e.isKept(a) && r.repeats.mayHaveErased(e.number, &m):
		return nil, skipMaybeResent
	}
	return c, ""
}

// cameByHTTP reports whether m was submitted without an SMPP session. If m is a resent copy,
// cameByHTTP checks the original message instead. If the original was purged, the result is
// true. This makes the new copy keep the SMS signature (sender name) of m.
func (r *request) cameByHTTP(m store.Message) bool {
	for m.Resends != 0 {
		var err error
		if m, _, err = r.Node.Store.Lookup(m.Resends); err != nil {
			return true
		}
	}
	return m.Origin.Session == 0 && len(m.Parts) == 0
}

// draft returns a copy of e that can be submitted. The text is matched against the templates
// again, because the operator may have replaced the template or the SMS signature. But a
// template or signature that the client may have chosen explicitly is kept.
//
// The copy normally requests no receipt, because the client does not know the copy's
// message_id. It does request one if the account has a webhook and the message has a ref. The
// client can then recognize the webhook event by the ref.
func (e *finalMessage) draft(a *policy.Account, byHTTP bool) (d policy.Draft, err error) {
	m := &e.message
	d = policy.Draft{Source: m.Source, Dest: m.Dest, ServiceType: m.ServiceType, DataCoding: m.DataCoding, Text: m.Text, Resends: e.number, Original: m}
	named := a.VendorTLVs || slices.Contains(slices.Collect(maps.Values(a.DefaultMsgIDs)), m.TemplateCode)
	switch {
	case m.Text == "":
		d.TemplateCode, d.Params = m.TemplateCode, m.Params
	case named && a.MayUseTemplate(m.TemplateCode):
		d.TemplateCode = m.TemplateCode
	}
	if name := ref.FromEcho(m.Echo); a.Webhook != "" && name != "" && !ref.IsTest(name) {
		d.Wants = store.WantsSuccess | store.WantsFailure
	}
	if a.VendorTLVs || byHTTP {
		d.SignName = m.SignName
	}
	if len(m.Parts) > 0 {
		d.Text, err = policy.DecodeJoined(m.DataCoding, a.Alphabet, m.Text)
	}
	return d, err
}
