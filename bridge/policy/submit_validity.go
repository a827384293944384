package policy

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/feature/kept"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// validUntil returns the expiry time of a message that is due at start. The result is in Unix
// ms, and 0 means never. The template's class, such as "otp" or "promotion", sets the validity
// and the daily sending hours. By default, the first wait for the sending hours is added to the
// validity. So a message that waits overnight is still valid in the morning.
func (t *Template) validUntil(start time.Time) int64 {
	v := t.ClassRules.Validity.Std()
	if v == 0 {
		return 0
	}
	hours := t.hours
	if t.promotion {
		hours = cmp.Or(hours, configs.PromotionHours())
	}
	if t.ClassRules.ExtendsValidity() {
		v += hours.FirstPause(start, v)
	}
	return start.Add(v).UnixMilli()
}

// expires returns the expiry time of a message with the given due time. The result is in Unix
// ms, and 0 means never. Pass a nil template for a part of a long message, because the template
// is not known yet. A kept text stores only the client's own validity, which its copy obeys.
func (a *Account) expires(m *store.Message, t *Template, start time.Time) (at int64) {
	if a.Validity > 0 && !kept.IsSingle(m) {
		at = start.Add(a.Validity.Std()).UnixMilli()
	}
	if t != nil {
		at = earlier(at, t.validUntil(start))
	}
	return at
}

const minClockSlack = 30 * time.Second

// ClientExpiry returns the end of the validity that the client has set for m, or 0. The store has only the earlier
// of that and the policy's, so the version that accepted m tells them apart. A longer one is unknown.
func (p *Policy) ClientExpiry(st *store.Store, m *store.Message, s *store.Status) int64 {
	a := p.Accounts[m.Account]
	switch {
	case a == nil:
		return 0
	case kept.IsSingle(m):
		return m.Expires
	}
	byAccount, byClass := a.Validity, p.Classes[m.Class].Validity
	if t := p.termsOf(m); t != nil {
		byAccount, byClass = t.validities[m.Account], t.classes[m.Class].Validity
	}
	due := max(m.SendAt, s.AcceptedAt)
	if len(m.Parts) > 0 { // It has the expiry of its earliest part, whose class was unknown.
		part, status, _ := st.Lookup(slices.Min(m.Parts)) // The parts are purged with their text.
		due = max(part.SendAt, status.AcceptedAt)
		byClass = 0
	}
	allowed := earlier(byAccount.Std().Milliseconds(), byClass.Std().Milliseconds())
	if allowed != 0 && m.Expires > due+longestClientValidity(allowed) {
		return 0
	}
	return m.Expires
}

// longestClientValidity returns the longest validity, in ms, that differs from the one that the policy allows.
// The submit and its commit can have different clocks. A doubt must not cost the resend.
func longestClientValidity(allowed int64) int64 {
	return allowed - max(minClockSlack.Milliseconds(), allowed/100)
}

// MaxTTL returns the longest Draft.TTL that also binds a resend of a message with the template, or 0 for any.
func (a *Account) MaxTTL(t *Template) time.Duration {
	allowed := earlier(a.Validity.Std().Milliseconds(), t.ClassRules.Validity.Std().Milliseconds())
	isNeverResent := kept.MayBeCode("", t.Template, t.ClassRules)
	if allowed == 0 || isNeverResent {
		return 0
	}
	return max(time.Second, time.Duration(longestClientValidity(allowed))*time.Millisecond)
}

// earlier returns the earlier of two expiry times, where 0 is never.
func earlier(a, b int64) int64 { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// A Validity is the validity period of an accepted message. When a rate limit blocks the
// message, the Validity decides between waiting and failing at once.
type Validity struct {
	template    *Template
	from, until int64 // in Unix ms (until == 0 means no expiry)
}

// ValidityOf returns the validity of a message with this template.
func (t *Template) ValidityOf(m *store.Message, s *store.Status) Validity {
	v := Validity{template: t, from: max(s.AcceptedAt, m.SendAt), until: m.Expires}
	// The template of a long message was unknown when m.Expires was set. So the validity of the
	// template's class is applied here.
	if len(m.Parts) > 0 {
		v.until = earlier(v.until, t.validUntil(store.FromMillis(v.from)))
	}
	return v
}

// Until returns the expiry time in Unix ms, or 0 if the message never expires.
func (v Validity) Until() int64 { return v.until }

// Over reports whether the message has expired at the given time.
func (v Validity) Over(at time.Time) bool { return v.until != 0 && at.UnixMilli() >= v.until }

// LastsUntilResend reports whether the message is still valid when its class resends it after a lost call.
func (v Validity) LastsUntilResend(calledAt time.Time) bool {
	return !v.Over(calledAt.Add(v.template.ClassRules.ResendAfter.Std()))
}

// misses reports whether waiting until the given time would let the message expire. If that
// time is outside the sending hours, the wait for those hours counts too.
func (v Validity) misses(at time.Time) bool { return v.Over(at.Add(v.template.hours.Wait(at))) }

// EndsByLimit reports whether a message that is blocked by a limit should fail now instead of
// waiting. The argument is the time when the limit resets.
func (v Validity) EndsByLimit(free time.Time) bool {
	return v.template.ClassRules.OnLimit != configs.LimitWait && v.misses(free)
}

// EndsByPhoneLimit is like EndsByLimit, for the phone_limits of the class.
//
// It is stricter for waits of more than an hour, which only the daily limit causes. After such
// a wait, at least 1% of the validity must remain. For example, a burst of alarms can use up a
// phone's daily limit. Without this rule, the next alarm would arrive almost 24 hours late,
// just before it expires. An immediate error is more useful to the sender.
func (v Validity) EndsByPhoneLimit(free, now time.Time) bool {
	if v.until != 0 && free.Sub(now) > time.Hour {
		v.until -= (v.until - v.from) / 100
	}
	return v.EndsByLimit(free)
}

// PhoneLimitErr returns the receipt error code for one of a template's PhoneLimits.
func PhoneLimitErr(r store.Rule) string {
	switch r.Period {
	case time.Minute.Milliseconds():
		return errcode.PhoneMinuteLimit
	case time.Hour.Milliseconds():
		return errcode.PhoneHourLimit
	}
	return errcode.PhoneDayLimit
}

// clockSkew is the tolerated difference between the API's clock and this node's clock. Alibaba
// Cloud accepts promotions only by day, and the two clocks may disagree on when the day begins
// or ends.
const clockSkew = 2 * time.Minute

// UntilMorning handles a promotion that the API rejected at night. If the message will still be
// valid in the morning, the method returns how long to wait. In all other cases it returns 0,
// which means that the rejection is final.
func (v Validity) UntilMorning(a *provider.Answer, now time.Time) time.Duration {
	if !v.template.promotion || !v.template.ClassRules.ExtendsValidity() || !mayMeanNight(a) {
		return 0
	}
	day := configs.PromotionHours()
	wait := day.Wait(now)
	if wait == 0 && (day.Wait(now.Add(-clockSkew)) > 0 || day.Wait(now.Add(clockSkew)) > 0) {
		wait = clockSkew
	}
	if v.misses(now.Add(wait)) {
		return 0
	}
	return wait
}

// mayMeanNight reports whether an API error could mean "no promotions at night". Alibaba Cloud
// does not document the error code for this refusal. So any unknown error code qualifies. So do
// the generic errors about parameters (036), frequency (040) and content (051).
func mayMeanNight(a *provider.Answer) bool {
	return a.Code == "other" || errcode.Has(a.Err, errcode.MayMeanNight)
}
