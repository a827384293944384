package pumping

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
)

// README.md explains these constants. Measure the error rates again after changing one.
const (
	shortMargin = 100 // messages that every prefix may get in the short window
	longMargin  = 200 // the same for the long window
	peakFactor  = 3   // allowed multiple of the baseline

	peerRank      = 12 // a block is compared with the block that has this rank by traffic
	peerFactor    = 5
	activeMinutes = 3 // a sorted list passes through a block in fewer minutes than this

	learningDays   = 3
	learningFactor = 5    // multiplies the margins of an account without a baseline
	learningShare  = 0.25 // such an account may also send this share of its main traffic to any country

	trustMinutes = dayMinutes // a resumed prefix is not checked for this time
)

// A suspect is a prefix whose traffic exceeds its limit.
type suspect struct {
	*prefix
	reason string
}

// A comparison holds the values that all limits of an account depend on.
type comparison struct {
	main     *prefix // the country with the most traffic in the baseline
	peer     level   // the level of the block at peerRank
	learning bool    // the account has no baseline yet
}

// suspects returns the prefixes that exceed their limits. The home country and the main country
// are never returned as a whole. Neither is a country whose excess comes from suspected blocks.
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
	slices.SortStableFunc(busy, func(a, b *prefix) int { return len(b.Digits) - len(a.Digits) }) // Blocks come first.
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

// limit returns the highest level that is ordinary for a prefix.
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
	// If the account's other traffic has grown, for example in a sale, the prefix may grow too.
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

// resume suspends the checks of a prefix. It also suspends those of its country, if the prefix's
// traffic could get that country paused.
func (t *traffic) resume(p *prefix, home string) {
	p.Paused, p.TrustedUntil = false, t.Minute+trustMinutes
	if country := t.prefix(countryOf(p.Digits)); country.Digits != home && country != t.compare(home).main {
		country.TrustedUntil = p.TrustedUntil
	}
}
