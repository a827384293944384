package pumping

import (
	"encoding/json"
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"smppbridge/store"
)

var (
	firstSeed = flag.Uint64("first-seed", 1, "first seed of TestErrorRates")
	seeds     = flag.Uint64("seeds", 1, "number of simulated accounts in TestErrorRates; if above 1, the error rates are logged but not checked")
)

// newSimulation returns a simulated account that has sent normal traffic for the given number
// of days.
func newSimulation(seed uint64, days int) *simulation {
	s := &simulation{Rand: rand.New(rand.NewPCG(seed, 0)), traffic: &traffic{Minute: 29_000_000}, dayFactor: 1}
	s.daily, s.abroad, s.blocks = s.between(500, 50_000), s.between(0.002, 0.2), int(s.between(200, 200_000))
	for range days*dayMinutes + s.IntN(dayMinutes) {
		s.ordinary(1)
	}
	return s
}

// The method "restarted" returns a copy of s, as it would be after a node restart. The traffic
// statistics are encoded and decoded again.
func (s *simulation) restarted(t *testing.T) *simulation {
	next := *s
	next.traffic = new(traffic)
	record, err := s.traffic.encode()
	if err != nil || len(record) > store.MaxRecordValue || json.Unmarshal(record, next.traffic) != nil {
		t.Fatalf("cannot save and restore a record of %d bytes: %v", len(record), err)
	}
	return &next
}

// play runs a traffic scenario, and returns how many minutes the detector needed to pause all
// attacked phone prefixes. The result is 0 if the detector missed a prefix. A false alarm means
// that the detector paused a prefix that was not attacked.
func (s *simulation) play(sc scene) (minutes int, falseAlarm bool) {
	for minute := range sc.minutes {
		sc.step(minute)
		for _, x := range s.traffic.suspects("86") {
			s.traffic.pause(x.prefix)
			s.paused = append(s.paused, x.Digits)
			falseAlarm = falseAlarm || !slices.ContainsFunc(sc.targets, func(p string) bool { return strings.HasPrefix(x.Digits, p) })
		}
		if len(sc.targets) > 0 && !slices.ContainsFunc(sc.targets, func(p string) bool { return !s.isPaused(p) }) {
			return minute + 1, falseAlarm
		}
	}
	return 0, falseAlarm
}

func TestErrorRates(t *testing.T) {
	var accounts []*simulation
	for i := range *seeds {
		accounts = append(accounts, newSimulation(*firstSeed+i, 21))
	}
	for _, kind := range scenes {
		var missed, falseAlarms int
		var times, sent []int
		for _, account := range accounts {
			s := account.restarted(t)
			sc := kind.make(s)
			minutes, falseAlarm := s.play(sc)
			if falseAlarm {
				falseAlarms++
			}
			if minutes > 0 {
				times, sent = append(times, minutes), append(sent, s.attackSent)
			} else if len(sc.targets) > 0 {
				missed++
			}
		}
		t.Logf("%-24s missed attacks: %d, false alarms: %d, minutes until the pause [median max]: %v, attack messages sent [median max]: %v",
			kind.name, missed, falseAlarms, medianAndMax(times), medianAndMax(sent))
		if *seeds == 1 && !kind.hard && missed+falseAlarms > 0 {
			t.Errorf("%s: missed attacks = %d, false alarms = %d; want 0 and 0", kind.name, missed, falseAlarms)
		}
	}
}

func medianAndMax(values []int) []int {
	if slices.Sort(values); len(values) == 0 {
		return nil
	}
	return []int{values[len(values)/2], values[len(values)-1]}
}

func TestResumedTrafficBecomesTheBaseline(t *testing.T) {
	for _, target := range []string{"234", "861701234", "2348031"} {
		s := newSimulation(1, 4)
		wantPause := func(when string, minutes int, rate float64, want bool) {
			t.Helper()
			s.paused = nil
			if s.play(s.attack(minutes, rate, 1, target)); len(s.paused) > 0 != want {
				t.Fatalf("traffic to +%s %s: paused prefixes = %v; pause expected = %v", target, when, s.paused, want)
			}
			for _, digits := range s.paused {
				s.traffic.resume(s.traffic.prefix(digits), "86")
			}
			s = s.restarted(t)
		}
		wantPause("for the first time", 60, 20, true)
		s.traffic.advance(s.traffic.Minute + 3*dayMinutes)
		wantPause("after three quiet days", 60, 20, true)
		wantPause("right after the prefix was resumed", 2*dayMinutes, 20, false)
		s.traffic.advance(s.traffic.Minute + 31*dayMinutes)
		wantPause("a month later", 60, 20, false)
		s.traffic.advance(s.traffic.Minute + 50*dayMinutes)
		wantPause("after the baseline has expired", 120, 20, true)
	}
}

func TestMemoryAndRecordAreBounded(t *testing.T) {
	s := newSimulation(1, 0)
	for i := range 5 * maxPrefixes {
		s.traffic.add(block(i) + "0000")
	}
	if n := len(s.traffic.Prefixes); n > maxPrefixes {
		t.Errorf("prefixes in memory = %d, want at most %d", n, maxPrefixes)
	}
	l := level{10.0000105, 10.0000105}
	for _, p := range s.traffic.Prefixes {
		*p = prefix{"12345678901", l, [2]level{l, l}, [weeks]level{l, l, l, l, l, l}, 65535, true, 99_000_000}
	}
	if n := len(s.restarted(t).traffic.Prefixes); n != savedPrefixes {
		t.Errorf("saved prefixes = %d, want %d", n, savedPrefixes)
	}
}
