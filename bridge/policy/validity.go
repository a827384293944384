package policy

import (
	"cmp"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
)

// The err of the receipt when a limit lasts longer than the validity of a message. The limits of a phone have the
// same err as the API's own refusals.
const (
	errCodePhoneMinute = "038"
	errCodePhoneHour   = "039"
	errCodePhoneDay    = "040"
	errCodeHours       = "095" // the hours of the class begin too late
)

// validUntil returns when the validity of the class ends for a message that is due at start, in Unix ms; 0 is never.
// The first period outside the sending hours does not count, so a message that waits for the morning is still valid
// then.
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

// expires returns when a message expires that is due at start, in Unix ms; 0 is never. t is nil for a part of a long
// message, whose template is not known yet.
func (a *Account) expires(t *Template, start time.Time) (at int64) {
	if a.Validity > 0 {
		at = start.Add(a.Validity.Std()).UnixMilli()
	}
	if t != nil {
		at = earlier(at, t.validUntil(start))
	}
	return at
}

// earlier returns the earlier of two expiry times, where 0 is never.
func earlier(a, b int64) int64 { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// A Validity is the time in which an accepted message is worth sending. Its methods decide whether the message waits
// for the end of a limit or ends at once.
type Validity struct {
	template    *Template
	from, until int64 // Unix ms; until 0 = no end
}

// ValidityOf returns the validity of a message with this template.
func (t *Template) ValidityOf(m *store.Message, s *store.Status) Validity {
	v := Validity{template: t, from: max(s.AcceptedAt, m.SendAt), until: m.Expires}
	if len(m.Parts) > 0 { // the parts had no class when they were accepted
		v.until = earlier(v.until, t.validUntil(store.FromMillis(v.from)))
	}
	return v
}

// over reports whether the validity has ended at a time.
func (v Validity) over(at time.Time) bool { return v.until != 0 && at.UnixMilli() >= v.until }

// misses reports whether a message that waits until at, and then for its hours, expires unsent.
func (v Validity) misses(at time.Time) bool { return v.over(at.Add(v.template.hours.Wait(at))) }

// EndsByLimit reports whether the message ends at once, because a limit holds it back until free.
func (v Validity) EndsByLimit(free time.Time) bool {
	return v.template.ClassRules.OnLimit != configs.LimitWait && v.misses(free)
}

// EndsByPhoneLimit is EndsByLimit for the phone_limits of the class.
//
// A wait of more than an hour, which only the daily limit causes, must leave a hundredth of the validity. After a
// burst of alarms, the phone has room again seconds before the next alarm's 24 hours are over. The sender needs the
// error at once, and not the alarm a day late.
func (v Validity) EndsByPhoneLimit(free, now time.Time) bool {
	if v.until != 0 && free.Sub(now) > time.Hour {
		v.until -= (v.until - v.from) / 100
	}
	return v.EndsByLimit(free)
}

// PhoneLimitErr returns the err of the receipt for one of a template's PhoneLimits.
func PhoneLimitErr(r store.Rule) string {
	switch r.Period {
	case time.Minute.Milliseconds():
		return errCodePhoneMinute
	case time.Hour.Milliseconds():
		return errCodePhoneHour
	}
	return errCodePhoneDay
}

// clockSkew is how far the API's clock may differ from ours when the hours for promotions begin and end.
const clockSkew = 2 * time.Minute

// UntilMorning returns how long a message waits that the API has refused with the answer a. It returns 0 if the
// refusal is final. Only a promotion waits that was refused at night and is still valid in the morning.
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

// mayMeanNight reports whether the time of day can be the reason for a refusal. Alibaba Cloud does not document its
// answer to a promotion at night. So unknown codes count, and the general ones for parameters (036), frequency (040)
// and content (051). A refusal of the number, the signature, the template or a variable is the same in the morning.
func mayMeanNight(a *provider.Answer) bool {
	return a.Code == "other" || a.Err == "036" || a.Err == errCodePhoneDay || a.Err == "051"
}
