package configs

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"smppbridge/configs/i18n"
)

// Hours is the daily period in which messages of a class may be sent. Times are in UTC+8. The
// zero value is the whole day.
type Hours struct {
	// From and To are times since midnight. If To < From, the period crosses midnight.
	From, To time.Duration
}

// beijing is the UTC offset of China, which has no daylight saving time.
const beijing = 8 * time.Hour

const day = 24 * time.Hour

// ParseHours parses a range such as "08:00-21:00" or "22:00-06:00". The empty string gives the
// zero Hours.
func ParseHours(s string) (Hours, error) {
	if s == "" {
		return Hours{}, nil
	}
	from, to, ok := strings.Cut(s, "-")
	var h Hours
	if ok {
		h.From, ok = clockTime(from)
	}
	if ok {
		h.To, ok = clockTime(to)
	}
	if !ok || h.From == day || h.From == h.To {
		return Hours{}, i18n.Errorf("%s are not hours; allowed: two different times of day such as 08:00-21:00", quote(s))
	}
	return h, nil
}

// clockTime parses hh:mm. It also accepts 24:00.
func clockTime(s string) (time.Duration, bool) {
	hour, minute, ok := strings.Cut(s, ":")
	if !ok || len(hour) != 2 || len(minute) != 2 {
		return 0, false
	}
	h, errHour := strconv.ParseUint(hour, 10, 8)
	m, errMinute := strconv.ParseUint(minute, 10, 8)
	t := time.Duration(h)*time.Hour + time.Duration(m)*time.Minute
	return t, errHour == nil && errMinute == nil && m < 60 && t <= day
}

// Wait returns the time until the sending hours begin. It returns 0 during the sending hours.
func (h Hours) Wait(now time.Time) time.Duration {
	if h.From == h.To {
		return 0
	}
	at := time.Duration((now.UnixNano() + int64(beijing)) % int64(day))
	open := at >= h.From && at < h.To
	if h.To < h.From {
		open = at >= h.From || at < h.To
	}
	if open {
		return 0
	}
	return (h.From - at + day) % day
}

// OpenFor returns the time since the sending hours last began. If they cover the whole day, it
// returns the maximum time.Duration.
func (h Hours) OpenFor(now time.Time) time.Duration {
	if h.pause() == 0 {
		return math.MaxInt64
	}
	return (time.Duration(now.UnixNano()) + beijing - h.From) % day
}

// pause returns the length of the daily pause, in which sending is not allowed.
func (h Hours) pause() time.Duration { return (h.From - h.To + day) % day }

// FirstPause returns the length of the first pause between start and start+d. A pause is the
// daily period outside the sending hours. If start is inside a pause, only the rest of that
// pause counts. Without a pause, the result is 0.
func (h Hours) FirstPause(start time.Time, d time.Duration) time.Duration {
	if wait := h.Wait(start); wait > 0 {
		return wait
	}
	if outside := (Hours{From: h.To, To: h.From}); outside.Wait(start) < d {
		return h.pause()
	}
	return 0
}

// within reports whether h lies inside the given hours. The given hours must not cross
// midnight.
func (h Hours) within(outer Hours) bool {
	return outer.From <= h.From && h.From < h.To && h.To <= outer.To
}

// PromotionHours returns the hours in which Alibaba Cloud accepts promotions for the Chinese
// mainland.
func PromotionHours() Hours { return Hours{From: 8 * time.Hour, To: 20 * time.Hour} }

// IsPromotion reports whether [PromotionHours] apply to a template. These hours apply to the
// class "promotion". In a user-defined class, they apply to templates that end with the opt-out
// notice 拒收请回复R. International templates are always exempt.
func (p *Policy) IsPromotion(t *Template) bool {
	if t.Class == ClassOTP || t.Class == ClassNotice || cmp.Or(t.Numbers, p.Classes[t.Class].Numbers) == NumbersInternational {
		return false
	}
	return t.Class == ClassPromotion || strings.HasSuffix(strings.TrimRight(t.Approved(), "。. "), "拒收请回复R")
}

// ExtendsValidity reports whether waiting for the sending hours extends a message's validity
// period. The result is always false for urgent classes, because a one-time code is useless
// after a long delay.
func (c *Class) ExtendsValidity() bool { return !c.Urgent && c.OffHours != OffHoursCount }
