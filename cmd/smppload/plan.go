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
	text   string
	stages []stage
	total  int64 // number of messages
}

// A stage is a period in which the rate is constant or changes linearly.
type stage struct {
	start, length time.Duration
	from, to      int64 // messages per second at the start and at the end of the stage
	base          int64 // total of all earlier stages, in units (see unitsPerMessage)
	first, end    int64 // range of message numbers: [first, end)
}

// A stage can hold a fraction of a message. For example, 1 message per second for 1.5 s gives
// 1.5 messages. So a plan counts in units of 1/2000 message. The number of units in a stage is
// always an integer:
//
//	(start rate + end rate) * milliseconds
const unitsPerMessage = 2000

// These limits ensure that the number of units in a plan cannot overflow an int64.
const (
	maxStages     = 1000
	maxRate       = 10_000_000
	maxPlanLength = 7 * 24 * time.Hour
)

// parsePlan reads a plan such as 100/s:10s,0:5s,100-1000/s:60s.
func parsePlan(text string) (*plan, error) {
	p := &plan{text: text}
	var start time.Duration
	var base int64
	for _, field := range strings.Split(text, ",") {
		s, err := parseStage(field)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", field, err)
		}
		s.start, s.base = start, base
		start += s.length
		base += (s.from + s.to) * s.length.Milliseconds()
		s.first, s.end = unitsToMessages(s.base), unitsToMessages(base)
		if s.end > s.first { // Stages without messages are not stored.
			p.stages = append(p.stages, s)
		}
		if start > maxPlanLength || len(p.stages) > maxStages {
			return nil, fmt.Errorf("the schedule is longer than %v or has more than %d entries", maxPlanLength, maxStages)
		}
	}
	if p.total = unitsToMessages(base); p.total == 0 {
		return nil, errors.New("the schedule contains no messages")
	}
	return p, nil
}

// unitsToMessages converts units to a number of messages. It rounds up, because a message is sent as
// soon as its first unit is due.
func unitsToMessages(units int64) int64 { return (units + unitsPerMessage - 1) / unitsPerMessage }

// parseStage parses RATE:DURATION or FROM-TO:DURATION. A rate may end in /s.
func parseStage(text string) (stage, error) {
	rates, length, ok := strings.Cut(strings.TrimSpace(text), ":")
	if !ok {
		return stage{}, errors.New("want RATE/s:DURATION or RATE-RATE/s:DURATION")
	}
	var s stage
	var err error
	if s.length, err = time.ParseDuration(length); err != nil {
		return stage{}, errors.New("the duration cannot be read")
	}
	if s.length <= 0 || s.length > maxPlanLength || s.length%time.Millisecond != 0 {
		return stage{}, errors.New("the duration is too long, or is not a positive whole number of milliseconds")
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
	if err != nil || n < 0 || n > maxRate {
		return 0, fmt.Errorf("a rate is not a whole number from 0 to %d per second", maxRate)
	}
	return n, nil
}

// sendTime returns the send time of message n, which must be less than p.total.
func (p *plan) sendTime(n int64) time.Duration {
	s := p.stageOf(n)
	return s.start + s.sliceIndex(n)*timeSlice
}

// length returns the time at which the last stage with messages ends.
func (p *plan) length() time.Duration {
	last := &p.stages[len(p.stages)-1]
	return last.start + last.length
}

// nextMessage returns the number of the next message for the given bind, starting the search at
// message n. It returns p.total if the bind has no more messages.
func (p *plan) nextMessage(n, bindIndex, binds int64) int64 {
	for n < p.total {
		s := p.stageOf(n)
		if n = s.next(n, bindIndex, binds); n < s.end {
			return n
		}
		n = s.end
	}
	return p.total
}

// bindOf returns the index of the bind that sends message n.
func (p *plan) bindOf(n, binds int64) int64 {
	s := p.stageOf(n)
	return s.bindSelector(n) % binds
}

// stageOf returns the stage that contains message n.
func (p *plan) stageOf(n int64) *stage {
	i := sort.Search(len(p.stages), func(i int) bool { return n < p.stages[i].end })
	return &p.stages[i]
}

// bySlice reports whether each bind sends for a whole time slice (one millisecond) before the
// next bind's turn. This is the case at high rates. At low rates, the binds take turns after
// each message.
func (s *stage) bySlice() bool { return max(s.from, s.to) > int64(time.Second/timeSlice) }

// bindSelector returns the turn in which message n is sent. The index of the sending bind is
// the turn modulo the number of binds. At high rates, the turn is the index of the message's
// time slice. At low rates, it is n.
func (s *stage) bindSelector(n int64) int64 {
	if s.bySlice() {
		return int64(s.start/timeSlice) + int64(s.sliceIndex(n))
	}
	return n
}

// next is like plan.nextMessage, but searches only this stage. If it finds no message, the
// result is s.end or higher.
func (s *stage) next(n, bindIndex, binds int64) int64 {
	for n < s.end {
		share := s.bindSelector(n)
		ahead := (bindIndex - share%binds + binds) % binds
		switch {
		case ahead == 0:
			return n
		case !s.bySlice():
			return n + ahead
		}
		n = s.sliceStart(s.sliceIndex(n) + time.Duration(ahead))
	}
	return n
}

// sliceIndex returns the index of the time slice of message n, counted from the start of s.
func (s *stage) sliceIndex(n int64) time.Duration { return s.time(n) / timeSlice }

// time returns the send time of message n, relative to the start of s.
func (s *stage) time(n int64) time.Duration {
	u := n*unitsPerMessage - s.base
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
		return 0 // first message of a stage that starts at rate 0
	}
	return min(time.Duration(float64(u)/root*float64(time.Millisecond)), s.length-1)
}

// sliceStart returns the number of the stage's first message whose time slice is at least k.
func (s *stage) sliceStart(k time.Duration) int64 {
	t := float64(k*timeSlice) / float64(time.Millisecond)
	slope := float64(s.to-s.from) / float64(s.length.Milliseconds())
	n := (s.base + int64(2*float64(s.from)*t+slope*t*t)) / unitsPerMessage
	n = min(max(n, s.first), s.end)
	// So far, n is an estimate with rounding errors. Adjust it until it agrees with s.time.
	for n < s.end && s.sliceIndex(n) < k {
		n++
	}
	for n > s.first && s.sliceIndex(n-1) >= k {
		n--
	}
	return n
}
