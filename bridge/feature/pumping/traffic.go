package pumping

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"strings"

	"smppbridge/store"
)

const (
	dayMinutes = 24 * 60
	// The baseline is an account's usual traffic. It covers this many weeks, including the
	// current week.
	weeks = 6

	maxPrefixes   = 4096 // maximum number of prefixes in memory, per account
	savedPrefixes = 600  // maximum number of prefixes that are saved per account
)

// A level holds two message counts that decay exponentially. They approximate the number of
// messages in the last 15 minutes and in the last 6 hours.
type level [2]float32

// These constants index the 15-minute count and the 6-hour count of a level.
const (
	short = 0
	long  = 1
)

func (l *level) raise(to level) { l[short], l[long] = max(l[short], to[short]), max(l[long], to[long]) }

// A prefix holds the message counts for a country, or for a block of 10,000 consecutive phone
// numbers. Times are in minutes since the Unix epoch.
type prefix struct {
	Digits string `json:"digits"` // leading digits of the phone numbers, including the country code
	Level  level  `json:"level"`

	// Pending holds the peak levels of today and yesterday. These peaks enter the baseline only
	// later. Otherwise, an ongoing attack would raise the baseline and look like usual traffic.
	Pending [2]level     `json:"pending,omitzero"`
	Weeks   [weeks]level `json:"weeks,omitzero"` // the baseline: each week's peak, newest first

	Active       uint16 `json:"active,omitzero"` // bit i marks a message accepted i minutes ago
	Paused       bool   `json:"paused,omitzero"` // sending to these numbers was paused because of suspected fraud
	TrustedUntil int64  `json:"trusted_until,omitzero"`
}

func (p *prefix) isCountry() bool { return len(p.Digits) <= 3 }

// peaks returns the lowest and the highest weekly peak. It skips weeks without traffic. The
// argument "window" is one of the constants "short" and "long".
func (p *prefix) peaks(window int) (lowest, highest float32) {
	for _, week := range p.Weeks {
		if v := week[window]; v >= 1 {
			lowest, highest = min(cmp.Or(lowest, v), v), max(highest, v)
		}
	}
	return lowest, highest
}

// countryOf returns the country code at the start of a phone number or prefix (ITU-T E.164).
func countryOf(digits string) string {
	const twoDigits = "20 27 30 31 32 33 34 36 39 40 41 43 44 45 46 47 48 49 51 52 53 54 55 56 57 58 " +
		"60 61 62 63 64 65 66 81 82 84 86 90 91 92 93 94 95 98"
	switch {
	case digits[0] == '1' || digits[0] == '7':
		return digits[:1]
	case strings.Contains(twoDigits, digits[:2]):
		return digits[:2]
	}
	return digits[:3]
}

// A traffic value holds the message counts of one account. It is stored as JSON.
type traffic struct {
	Minute   int64        `json:"minute"` // time of the last call of advance, in Unix minutes
	Days     int          `json:"days"`   // number of finished days that had traffic
	Last     store.Number `json:"last"`   // the last message that was counted
	Prefixes []*prefix    `json:"prefixes"`

	byDigits map[string]*prefix
	unsaved  bool
}

// add counts one message. The phone number must begin with its country code.
func (t *traffic) add(phone string) {
	if len(phone) < 8 {
		return
	}
	if len(t.Prefixes)+2 > maxPrefixes {
		t.prune()
	}
	country := t.prefix(countryOf(phone))
	for _, p := range [...]*prefix{t.prefix(phone[:len(phone)-4]), country} {
		if p.Paused || country.Paused {
			return
		}
		p.Level[short]++
		p.Level[long]++
		p.Active |= 1
		switch {
		case p != country && p.Level[long] < 10: // A quiet block of phone numbers needs no baseline.
		case t.Minute < max(p.TrustedUntil, country.TrustedUntil):
			p.Weeks[0].raise(p.Level)
		default:
			p.Pending[0].raise(p.Level)
		}
	}
}

// prefix returns the entry for the digits. It creates the entry if necessary.
func (t *traffic) prefix(digits string) *prefix {
	if t.byDigits == nil {
		t.byDigits = make(map[string]*prefix, 2*len(t.Prefixes))
		for _, p := range t.Prefixes {
			t.byDigits[p.Digits] = p
		}
	}
	p := t.byDigits[digits]
	if p == nil {
		p = &prefix{Digits: strings.Clone(digits)}
		t.byDigits[p.Digits], t.Prefixes = p, append(t.Prefixes, p)
	}
	return p
}

// advance moves the time forward to the given minute and applies the decay to all levels.
func (t *traffic) advance(minute int64) {
	elapsed := minute - t.Minute
	if elapsed < -5 { // The clock was set back.
		t.Minute = minute
	}
	if elapsed <= 0 {
		return
	}
	today := minute / dayMinutes
	for day := max(t.Minute/dayMinutes, today-7*(weeks+1)); day < today; day++ {
		t.endDay(day%7 == 0)
	}
	decay := level{float32(math.Exp(-float64(elapsed) / 15)), float32(math.Exp(-float64(elapsed) / 360))}
	for _, p := range t.Prefixes {
		p.Active <<= elapsed
		for i := range decay {
			if p.Level[i] *= decay[i]; p.Level[i] < 0.01 {
				p.Level[i] = 0
			}
		}
	}
	t.Minute = minute
}

// endDay adds yesterday's peaks to the baseline.
func (t *traffic) endDay(endsWeek bool) {
	if slices.ContainsFunc(t.Prefixes, func(p *prefix) bool { return p.Pending[0] != level{} }) {
		t.Days++
	}
	for _, p := range t.Prefixes {
		p.Weeks[0].raise(p.Pending[1])
		p.Pending = [2]level{1: p.Pending[0]}
		if endsWeek {
			copy(p.Weeks[1:], p.Weeks[:])
			p.Weeks[0] = level{}
		}
	}
}

// The method "important" selects the prefixes to save, and also returns the others. It prefers
// prefixes that are paused or were recently resumed. It then takes the prefixes with the
// highest peaks.
func (t *traffic) important() (kept, others []*prefix) {
	weight := func(p *prefix) float32 {
		if p.Paused || p.TrustedUntil > t.Minute {
			return math.MaxFloat32
		}
		_, peak := p.peaks(long)
		if peak = max(peak, p.Pending[0][long], p.Pending[1][long]); p.isCountry() {
			return 1000 * peak
		}
		return peak
	}
	for _, p := range t.Prefixes {
		if weight(p) > 0 {
			kept = append(kept, p)
		} else {
			others = append(others, p)
		}
	}
	slices.SortFunc(kept, func(a, b *prefix) int { return cmp.Compare(weight(b), weight(a)) })
	n := min(len(kept), savedPrefixes)
	return kept[:n], append(others, kept[n:]...)
}

// prune drops prefixes to free memory. It keeps the prefixes that would be saved. Of the
// others, it keeps the busiest maxPrefixes/4.
func (t *traffic) prune() {
	kept, others := t.important()
	slices.SortFunc(others, func(a, b *prefix) int { return cmp.Compare(b.Level[long], a.Level[long]) })
	t.Prefixes, t.byDigits = append(kept, others[:maxPrefixes/4]...), nil
}

// encode returns the JSON to store for the account. It includes at most savedPrefixes prefixes.
func (t *traffic) encode() ([]byte, error) {
	saved := *t
	saved.Prefixes, _ = t.important()
	return json.Marshal(&saved)
}
