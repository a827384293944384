package main

import (
	"errors"
	"fmt"
	"math"
	"sort"
	"strconv"
	"strings"
	"time"
)

// A plan is the parsed value of --schedule. It is a sequence of stages. A stage is a period in
// which the rate is constant, rises or falls.
//
// The number of messages in each stage is calculated with integers, so rounding errors cannot
// lose or duplicate a message.
type plan struct {
	text      string
	stretches []stretch
	total     int64 // number of messages
}

// A stage is a period in which the rate is constant or changes linearly.
type stretch struct {
	start, length time.Duration
	from, to      int64 // messages per second at the start and at the end of the stage
	base          int64 // total units of all earlier stages; see unitsPerMessage
	first, end    int64 // range of message numbers: [first, end)
}

// A stage can contain a fraction of a message, so a plan counts in units of 1/2000 message. A
// stage has (start rate + end rate) / 2 * milliseconds / 1000 messages. That equals (start rate
// + end rate) * milliseconds units, which is always an integer.
const due = 2000

// These limits ensure that the number of units in a plan cannot overflow an int64.
const (
	mostStretches = 1000
	mostRate      = 10_000_000
	longestPlan   = 7 * 24 * time.Hour
)

// parsePlan reads a plan such as 100/s:10s,0:5s,100-1000/s:60s.
func parsePlan(text string) (*plan, error) {
	p := &plan{text: text}
	var start time.Duration
	var base int64
	for _, field := range strings.Split(text, ",") {
		s, err := parseStretch(field)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", field, err)
		}
		s.start, s.base = start, base
		start += s.length
		base += (s.from + s.to) * s.length.Milliseconds()
		s.first, s.end = wholeDue(s.base), wholeDue(base)
		if s.end > s.first { // Stages without messages are not stored.
			p.stretches = append(p.stretches, s)
		}
		if start > longestPlan || len(p.stretches) > mostStretches {
			return nil, fmt.Errorf("the schedule is longer than %v or has more than %d entries", longestPlan, mostStretches)
		}
	}
	if p.total = wholeDue(base); p.total == 0 {
		return nil, errors.New("the schedule contains no messages")
	}
	return p, nil
}

// wholeDue converts units to a number of messages. It rounds up, because a message is sent as
// soon as its first unit is due.
func wholeDue(units int64) int64 { return (units + due - 1) / due }

// parseStretch parses RATE:DURATION or FROM-TO:DURATION. A rate may end in /s.
func parseStretch(text string) (stretch, error) {
	rates, length, ok := strings.Cut(strings.TrimSpace(text), ":")
	if !ok {
		return stretch{}, errors.New("want RATE/s:DURATION or RATE-RATE/s:DURATION")
	}
	var s stretch
	var err error
	if s.length, err = time.ParseDuration(length); err != nil {
		return stretch{}, errors.New("the duration cannot be read")
	}
	if s.length <= 0 || s.length > longestPlan || s.length%time.Millisecond != 0 {
		return stretch{}, errors.New("the duration is not a positive number of milliseconds, or too long")
	}
	from, to, ramp := strings.Cut(rates, "-")
	if !ramp {
		to = from
	}
	if s.from, err = parseRate(from); err == nil {
		s.to, err = parseRate(to)
	}
	return s, err
}

func parseRate(text string) (int64, error) {
	n, err := strconv.ParseInt(strings.TrimSuffix(text, "/s"), 10, 64)
	if err != nil || n < 0 || n > mostRate {
		return 0, fmt.Errorf("a rate is not a whole number from 0 to %d per second", mostRate)
	}
	return n, nil
}

// at returns the send time of message n, which must be less than p.total.
func (p *plan) at(n int64) time.Duration {
	s := p.stretch(n)
	return s.start + s.slice(n)*slice
}

// length returns the plan's duration without trailing pauses.
func (p *plan) length() time.Duration {
	last := &p.stretches[len(p.stretches)-1]
	return last.start + last.length
}

// from returns the number of the next message for the given bind, starting the search at
// message n. It returns p.total if the bind has no more messages.
func (p *plan) from(n, turn, binds int64) int64 {
	for n < p.total {
		s := p.stretch(n)
		if n = s.next(n, turn, binds); n < s.end {
			return n
		}
		n = s.end
	}
	return p.total
}

// turn returns the index of the bind that sends message n.
func (p *plan) turn(n, binds int64) int64 {
	s := p.stretch(n)
	return s.share(n) % binds
}

// stretch returns the stage that contains message n.
func (p *plan) stretch(n int64) *stretch {
	i := sort.Search(len(p.stretches), func(i int) bool { return n < p.stretches[i].end })
	return &p.stretches[i]
}

// bySlice reports whether one bind sends all messages of a time slice (one millisecond).
// Otherwise the sending bind changes after each message.
func (s *stretch) bySlice() bool { return max(s.from, s.to) > int64(time.Second/slice) }

// share returns a number that, modulo the number of binds, selects the bind for message n. At
// high rates, the result is the index of the message's time slice. At low rates, it is n.
func (s *stretch) share(n int64) int64 {
	if s.bySlice() {
		return int64(s.start/slice) + int64(s.slice(n))
	}
	return n
}

// next is like plan.nextMessage, but searches only this stage. If it finds no message, the
// result is s.end or higher.
func (s *stretch) next(n, turn, binds int64) int64 {
	for n < s.end {
		share := s.share(n)
		ahead := (turn - share%binds + binds) % binds
		switch {
		case ahead == 0:
			return n
		case !s.bySlice():
			return n + ahead
		}
		n = s.sliceStart(s.slice(n) + time.Duration(ahead))
	}
	return n
}

// slice returns the index of the time slice of message n, counted from the start of s.
func (s *stretch) slice(n int64) time.Duration { return s.time(n) / slice }

// time returns the send time of message n, relative to the start of s.
func (s *stretch) time(n int64) time.Duration {
	u := n*due - s.base
	if s.from == s.to {
		perMilli := 2 * s.from
		return time.Duration(u/perMilli)*time.Millisecond + time.Duration(u%perMilli*int64(time.Millisecond)/perMilli)
	}
	// After t milliseconds, 2*s.from*t + slope*t*t units are due. Set this equal to u and solve
	// for t. The formula below avoids subtracting nearly equal numbers, which would lose
	// precision.
	slope := float64(s.to-s.from) / float64(s.length.Milliseconds())
	from := float64(s.from)
	root := from + math.Sqrt(max(from*from+slope*float64(u), 0))
	if root == 0 {
		return 0 // This is the first message of a stage that starts at rate 0.
	}
	return min(time.Duration(float64(u)/root*float64(time.Millisecond)), s.length-1)
}

// sliceStart returns the number of the first message that is sent in time slice k of this
// stage, or later.
func (s *stretch) sliceStart(k time.Duration) int64 {
	t := float64(k*slice) / float64(time.Millisecond)
	slope := float64(s.to-s.from) / float64(s.length.Milliseconds())
	n := (s.base + int64(2*float64(s.from)*t+slope*t*t)) / due
	n = min(max(n, s.first), s.end)
	// So far, n is an estimate with rounding errors. Adjust it until it agrees with s.time.
	for n < s.end && s.slice(n) < k {
		n++
	}
	for n > s.first && s.slice(n-1) >= k {
		n--
	}
	return n
}
