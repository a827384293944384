package configs

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// Hours are the part of each day in which messages of a class may be sent, by the clock of UTC+8. The zero Hours are the
// whole day.
type Hours struct {
	From, To time.Duration // since midnight; To may be before From: then they go past midnight
}

// beijing is the offset of the clock that hours are told by. It knows no summer time.
const beijing = 8 * time.Hour

const day = 24 * time.Hour

// ParseHours reads hours such as "08:00-21:00", or "22:00-06:00", which go past midnight. "" are the zero Hours.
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
		return Hours{}, fmt.Errorf("%s are not hours; allowed: two different times of day such as 08:00-21:00", quote(s))
	}
	return h, nil
}

// clockTime reads hh:mm, 24:00 included.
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

// Wait returns how long after now they begin; 0 while they last.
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

// OpenFor returns how long ago the hours last began. For the whole day it returns the longest duration.
func (h Hours) OpenFor(now time.Time) time.Duration {
	if h.pause() == 0 {
		return math.MaxInt64
	}
	return (time.Duration(now.UnixNano()) + beijing - h.From) % day
}

// pause returns how long the part of a day outside the hours is.
func (h Hours) pause() time.Duration { return (h.From - h.To + day) % day }

// FirstPause returns the length of the first period outside the hours that a message meets within d after start. Of a
// period that has begun, it returns the rest.
func (h Hours) FirstPause(start time.Time, d time.Duration) time.Duration {
	if wait := h.Wait(start); wait > 0 {
		return wait
	}
	if outside := (Hours{From: h.To, To: h.From}); outside.Wait(start) < d {
		return h.pause()
	}
	return 0
}

// within reports whether h is a part of outer, which must not go past midnight.
func (h Hours) within(outer Hours) bool {
	return outer.From <= h.From && h.From < h.To && h.To <= outer.To
}

// PromotionHours returns the hours in which Alibaba Cloud takes promotions for the Chinese mainland.
func PromotionHours() Hours { return Hours{From: 8 * time.Hour, To: 20 * time.Hour} }

// IsPromotion reports whether [PromotionHours] apply to a template. A promotion has the class promotion, or it has a
// class of the operator's own and ends with the opt-out notice that Alibaba Cloud requires of promotions.
func (p *Policy) IsPromotion(t *Template) bool {
	if t.Class == ClassOTP || t.Class == ClassNotice || cmp.Or(t.Numbers, p.Classes[t.Class].Numbers) == NumbersInternational {
		return false
	}
	return t.Class == ClassPromotion || strings.HasSuffix(strings.TrimRight(t.Text, "。. "), "拒收请回复R")
}

// ExtendsValidity reports whether messages of the class stay valid while they wait for the sending hours. Urgent ones
// never do: a one-time code from the evening is useless in the morning.
func (c *Class) ExtendsValidity() bool { return !c.Urgent && c.OffHours != OffHoursCount }
