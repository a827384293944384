package main

import (
	"math"
	"time"
)

// timeSlice is the resolution of a schedule. Each message is sent at the start of its time
// slice. Timers are not precise enough for shorter slices.
const timeSlice = time.Millisecond

// forever is the duration of a wait that has no timeout.
const forever = time.Duration(math.MaxInt64)

// A schedule determines when each message is sent, and which bind sends it. Times are relative
// to the start of the load test.
//
// If a rate is set, the send times are fixed in advance. A message that misses its time is sent
// late, not skipped. Its latency is measured from the intended send time, so it includes the
// delay.
//
// The binds take turns. At rates up to 1000 messages per second, a turn is one message. At
// higher rates, a turn is one time slice, so that one Write call can carry several messages.
// This leaves more CPU time for a server on the same machine.
type schedule struct {
	rate     int64         // messages per second, or 0 for no limit
	duration time.Duration // 0 means no limit
	messages int64         // 0 means no limit
	binds    int64
	plan     *plan // parsed --schedule, which overrides rate and duration
}

// timed reports whether messages have fixed send times.
func (s schedule) timed() bool { return s.rate > 0 || s.plan != nil }

// first returns the number of the first message that the given bind sends.
func (s schedule) first(bindIndex int64) int64 {
	if s.plan != nil {
		return s.plan.nextMessage(0, bindIndex, s.binds)
	}
	if s.bySlice() {
		return s.sliceStart(bindIndex)
	}
	return bindIndex
}

// next returns the number of the message that follows message n on the same bind.
func (s schedule) next(n int64) int64 {
	if s.plan != nil {
		return s.plan.nextMessage(n+1, s.plan.bindOf(n, s.binds), s.binds)
	}
	if !s.bySlice() {
		return n + s.binds
	}
	k := int64(s.time(n) / timeSlice)
	if n+1 < s.sliceStart(k+1) {
		return n + 1
	}
	return s.sliceStart(k + s.binds)
}

// at returns the send time of message n. The second result is false if the schedule ends before
// that message. If no rate is set, the send time is the current time.
func (s schedule) at(n int64, now time.Duration) (time.Duration, bool) {
	if s.messages > 0 && n >= s.messages {
		return 0, false
	}
	if s.plan != nil {
		if n >= s.plan.total {
			return 0, false
		}
		return s.plan.sendTime(n), true
	}
	at := now
	if s.rate > 0 {
		at = s.time(n)
		at -= at % timeSlice
	}
	return at, s.duration == 0 || at < s.duration
}

// bySlice reports whether one bind sends all messages of a time slice. Otherwise the sending
// bind changes after each message.
func (s schedule) bySlice() bool { return s.rate > int64(time.Second/timeSlice) }

// time returns the time needed to send n messages at s.rate. It divides before it multiplies,
// to avoid an overflow.
func (s schedule) time(n int64) time.Duration {
	return time.Duration(n/s.rate)*time.Second + time.Duration(n%s.rate)*time.Second/time.Duration(s.rate)
}

// sliceStart returns the number of the first message that is sent in time slice k or later.
func (s schedule) sliceStart(k int64) int64 {
	const slices = int64(time.Second / timeSlice)
	return k/slices*s.rate + (k%slices*s.rate+slices-1)/slices
}
