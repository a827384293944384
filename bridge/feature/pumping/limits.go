package pumping

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
)

// These constants are the thresholds for suspecting SMS pumping fraud. They apply to an ESME
// account's traffic to one prefix. A prefix is a country code or a block of 10,000 phone
// numbers. The baseline is an account's usual traffic. An account is "learning" until it has a
// baseline. After changing a value, measure the error rates
// again with TestErrorRates.
const (
	shortMargin = 100 // messages per prefix that are always allowed in 15 minutes
	longMargin  = 200 // messages per prefix that are always allowed in 6 hours
	peakFactor  = 3   // Traffic may reach this multiple of the baseline.

	peerRank   = 12 // Each block is compared with the account's 12th busiest block.
	peerFactor = 5
	// A block is checked only if it had traffic in at least activeMinutes recent minutes.
	// Shorter bursts are harmless, and occur when a mailing list is sorted by phone number.
	activeMinutes = 3

	learningDays   = 3
	learningFactor = 5 // multiplies the margins of a learning account
	// A learning account gets an extra margin for each country. The extra margin is this
	// fraction of the busiest country's traffic.
	learningShare = 0.25

	trustMinutes = dayMinutes // how long a prefix stays unchecked after a pause
)

// A suspect is a prefix whose traffic exceeds its limit.
type suspect struct {
	*prefix
	reason string
}

// A comparison holds the reference values from which an account's limits are computed.
type comparison struct {
	main     *prefix // the country with the most traffic in the baseline
	peer     level   // traffic level of the block whose rank is peerRank
	learning bool    // the account has no baseline yet
}

// suspects returns the prefixes that exceed their limits. The traffic of a suspected block does
// not count towards its country's limit. In the account's home country and main (busiest)
// country, only blocks can be suspected.
func (t *traffic) suspects(home string) (list []suspect) {
	var busy []*prefix
	for _, p := range t.Prefixes {
		if (p.Level[short] > shortMargin || p.Level[long] > longMargin) && p.Digits != home && !p.Paused && p.Active != 0 {
			busy = append(busy, p)
		}
	}
	if len(busy) == 0 {
		return nil
	}
	slices.SortStableFunc(busy, func(a, b *prefix) int { return len(b.Digits) - len(a.Digits) }) // Check blocks before countries.
	c, explained := t.compare(home), map[*prefix]level{}
	for _, p := range busy {
		country := t.prefix(countryOf(p.Digits))
		if p == c.main || t.Minute < max(p.TrustedUntil, country.TrustedUntil) || p != country && bits.OnesCount16(p.Active) < activeMinutes {
			continue
		}
		for window, period := range [...]string{"15 minutes", "6 hours"} {
			if limit := c.limit(p, window); p.Level[window]-explained[p][window] > limit {
				list = append(list, suspect{p, fmt.Sprintf("about %.0f messages in %s; the limit was %.0f", p.Level[window], period, limit)})
				explained[country] = level{explained[country][short] + p.Level[short], explained[country][long] + p.Level[long]}
				break
			}
		}
	}
	return list
}

func (t *traffic) compare(home string) comparison {
	c := comparison{main: t.prefix(home)}
	var mainPeak float32
	var busiest [2][peerRank]float32 // in ascending order
	for _, p := range t.Prefixes {
		if p.isCountry() {
			if _, peak := p.peaks(long); peak > mainPeak {
				c.main, mainPeak = p, peak
			}
			continue
		}
		for window, v := range p.Level {
			if v > busiest[window][0] {
				busiest[window][0] = v
				slices.Sort(busiest[window][:])
			}
		}
	}
	c.peer, c.learning = level{busiest[short][0], busiest[long][0]}, t.Days < learningDays || mainPeak == 0
	return c
}

// limit returns the highest traffic level that is still considered normal for a prefix.
func (c *comparison) limit(p *prefix, window int) float32 {
	margin, others := level{shortMargin, longMargin}[window], c.main.Level[window]
	if strings.HasPrefix(p.Digits, c.main.Digits) {
		others -= p.Level[window]
	}
	if c.learning {
		margin *= learningFactor
	}
	if !p.isCountry() {
		margin += peerFactor * c.peer[window]
	} else if c.learning {
		margin += learningShare * others
	}
	// If the account's other traffic has grown, for example during a sales campaign, the limit
	// of this prefix grows too.
	ordinary, _ := c.main.peaks(window)
	lowest, highest := p.peaks(window)
	return margin + peakFactor*max(highest, lowest*others/cmp.Or(ordinary, 1))
}

// pause marks a prefix as paused, and keeps its recent traffic out of the baseline.
func (t *traffic) pause(p *prefix) {
	if country := t.prefix(countryOf(p.Digits)); country != p {
		for i, v := range p.Level {
			country.Level[i], country.Pending[0][i] = max(0, country.Level[i]-v), max(0, country.Pending[0][i]-v)
		}
	}
	for _, part := range t.Prefixes {
		if strings.HasPrefix(part.Digits, p.Digits) {
			part.Level, part.Pending = level{}, [2]level{}
		}
	}
	p.Paused = true
}

// resume ends the pause of a prefix and exempts the prefix from checks for a day. A resumed
// block could push its whole country over the limit, so the country is exempted too. The home
// country and the main (busiest) country are not exempted. They are never paused as a whole
// anyway.
func (t *traffic) resume(p *prefix, home string) {
	p.Paused, p.TrustedUntil = false, t.Minute+trustMinutes
	if country := t.prefix(countryOf(p.Digits)); country.Digits != home && country != t.compare(home).main {
		country.TrustedUntil = p.TrustedUntil
	}
}
