package pumping

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A simulation generates the traffic of one fictional ESME account, minute by minute.
type simulation struct {
	*rand.Rand
	traffic *traffic
	daily   float64 // number of messages on a normal day
	abroad  float64 // fraction of the messages that go to usualCountries
	// A block is a range of 10,000 mainland phone numbers. The account's customers are spread
	// over this many blocks.
	blocks    int
	dayFactor float64

	attackSent int
	paused     []string
}

var (
	usualCountries = []string{"852", "852", "852", "852", "886", "886", "65", "1", "44", "61"}
	otherCountries = []string{"234", "992", "880", "62", "94", "998", "92", "20"}
)

// between returns a random value with a log-uniform distribution.
func (s *simulation) between(low, high float64) float64 { return low * math.Pow(high/low, s.Float64()) }

// repeat calls f a random number of times, with a Poisson distribution.
func (s *simulation) repeat(mean float64, f func()) {
	for sum := s.ExpFloat64(); sum < mean; sum += s.ExpFloat64() {
		f()
	}
}

func block(i int) string { return strconv.Itoa(861300000 + i) }

// number returns a random phone number that starts with the prefix.
func (s *simulation) number(prefix string) string {
	length := 11
	if strings.HasPrefix(prefix, "86") {
		length = 13
	}
	return prefix + strconv.FormatInt(1e12+s.Int64N(1e12), 10)[13-length+len(prefix):]
}

// skewed returns an index below n. Low indexes are more frequent.
func (s *simulation) skewed(n int) int { return int(float64(n) * s.Float64() * s.Float64()) }

func (s *simulation) toMainland() { s.traffic.add(block(s.skewed(s.blocks)) + "0000") }
func (s *simulation) toAbroad()   { s.traffic.add(s.number(usualCountries[s.IntN(len(usualCountries))])) }

// The method "ordinary" simulates one minute of normal traffic. The argument factor scales the
// number of messages.
func (s *simulation) ordinary(factor float64) {
	s.traffic.advance(s.traffic.Minute + 1)
	minute := s.traffic.Minute % dayMinutes
	if minute == 0 {
		s.dayFactor = s.between(0.7, 1.4)
	}
	mean := factor * s.dayFactor * s.daily / dayMinutes * (1 + 0.9*math.Sin(2*math.Pi*float64(minute)/dayMinutes))
	s.repeat(mean*(1-s.abroad), s.toMainland)
	s.repeat(mean*s.abroad, s.toAbroad)
}

// A scene is a test scenario: either a legitimate traffic peak or an SMS pumping attack. Such
// an attack floods certain phone number prefixes with messages.
type scene struct {
	minutes int
	targets []string // the attacked prefixes
	step    func(minute int)
}

// attack returns a scenario that floods the target prefixes. rate is the number of messages per
// minute for each prefix. Normal traffic continues, scaled by factor.
func (s *simulation) attack(minutes int, rate, factor float64, targets ...string) scene {
	return scene{minutes, targets, func(int) {
		s.ordinary(factor)
		for _, target := range targets {
			s.repeat(rate, func() {
				if phone := s.number(target); !s.isPaused(phone) {
					s.attackSent++
					s.traffic.add(phone)
				}
			})
		}
	}}
}

func (s *simulation) isPaused(digits string) bool {
	return slices.ContainsFunc(s.paused, func(p string) bool { return strings.HasPrefix(digits, p) })
}

// peak returns a scenario without an attack. The argument factor scales the normal traffic.
// extra is the approximate number of additional messages, each produced by a call to send.
func (s *simulation) peak(minutes int, factor, extra float64, send func()) scene {
	return scene{minutes: minutes, step: func(int) { s.ordinary(factor); s.repeat(extra/float64(minutes), send) }}
}

func (s *simulation) anyBlock() string   { return block(s.IntN(600_000)) }
func (s *simulation) newCountry() string { return otherCountries[s.IntN(len(otherCountries))] }
func (s *simulation) anyTarget() string {
	return []string{s.anyBlock(), s.newCountry(), usualCountries[s.IntN(len(usualCountries))]}[s.IntN(3)]
}

// scenes lists the test scenarios. In those marked "hard", the pumping detector is known to
// miss attacks or raise false alarms.
var scenes = []struct {
	name string
	hard bool
	make func(*simulation) scene
}{
	{"fast", false, func(s *simulation) scene { return s.attack(60, s.between(100, 2000), 1, s.anyTarget()) }},
	{"slow", true, func(s *simulation) scene { return s.attack(dayMinutes, s.between(0.5, 5), 1, s.anyTarget()) }},
	{"new country", false, func(s *simulation) scene { return s.attack(360, s.between(5, 100), 1, s.newCountry()) }},
	{"one mainland block", false, func(s *simulation) scene { return s.attack(360, s.between(5, 100), 1, s.anyBlock()) }},
	{"several prefixes", false, func(s *simulation) scene {
		targets := make([]string, 3+s.IntN(8))
		for i := range targets {
			targets[i] = s.anyTarget()
		}
		return s.attack(360, s.between(5, 50), 1, targets...)
	}},
	{"during a sale", false, func(s *simulation) scene { return s.attack(240, s.between(10, 200), s.between(3, 15), s.anyTarget()) }},
	{"on a new account", false, func(s *simulation) scene {
		s.traffic = &traffic{Minute: s.traffic.Minute}
		return s.attack(360, s.between(10, 200), 1, s.anyTarget())
	}},
	{"random mainland numbers", true, func(s *simulation) scene { return s.attack(120, s.between(20, 200), 1, "8617") }},

	{"sale", false, func(s *simulation) scene { return s.peak(240, s.between(3, 15), 0, nil) }},
	{"New Year", false, func(s *simulation) scene {
		return s.peak(60, s.between(10, 40), s.daily*s.abroad*s.between(0.2, 1), s.toAbroad)
	}},
	{"monthly bills", false, func(s *simulation) scene { // The bills are sent in the order of the phone numbers.
		total, sent := s.daily*s.between(1, 5), 0.0
		return s.peak(int(s.between(10, 120)), 1, total, func() {
			sent++
			s.traffic.add(block(int(sent/total*float64(s.blocks))) + "0000")
		})
	}},
	{"growth", false, func(s *simulation) scene {
		perDay := s.between(1.1, 1.5)
		return scene{minutes: 5 * dayMinutes, step: func(m int) { s.ordinary(math.Pow(perDay, float64(m)/dayMinutes)) }}
	}},
	{"regional campaign", false, func(s *simulation) scene {
		first, blocks := s.IntN(600_000), int(s.between(20, 1000))
		return s.peak(int(s.between(10, 120)), 1, s.between(5000, 50_000), func() { s.traffic.add(block(first+s.skewed(blocks)) + "0000") })
	}},
	{"backlog after an outage", false, func(s *simulation) scene {
		outage := s.between(30, 480)
		s.traffic.advance(s.traffic.Minute + int64(outage))
		return s.peak(5, outage/5, 0, nil)
	}},
	{"new account", false, func(s *simulation) scene {
		s.traffic = &traffic{Minute: s.traffic.Minute}
		return s.peak(4*dayMinutes, 1, 0, nil)
	}},
	{"first campaign abroad", true, func(s *simulation) scene {
		return s.peak(60, 1, s.between(200, 5000), func() { s.traffic.add(s.number("852")) })
	}},
}
