package main

import (
	"fmt"
	"testing"
	"time"
)

// sendTimes returns the send time of each message. It checks that each message is sent exactly once,
// and that each bind's send times never decrease.
func sendTimes(t *testing.T, s schedule) []time.Duration {
	t.Helper()
	times := make(map[int64]time.Duration)
	for bindIndex := range s.binds {
		last := time.Duration(-1)
		for n := s.first(bindIndex); ; n = s.next(n) {
			at, ok := s.at(n, 0)
			if !ok {
				break
			}
			if _, twice := times[n]; twice {
				t.Fatalf("message %d is sent twice", n)
			}
			if at < last {
				t.Fatalf("bind %d sends message %d at %v, earlier than its previous message at %v", bindIndex, n, at, last)
			}
			times[n], last = at, at
		}
	}
	all := make([]time.Duration, len(times))
	for n, at := range times {
		if n >= int64(len(all)) {
			t.Fatalf("message numbers have a gap: count = %d, but message %d was sent", len(all), n)
		}
		all[n] = at
	}
	return all
}

func TestScheduleIsEven(t *testing.T) {
	for _, rate := range []int64{1, 7, 999, 1000, 1001, 1500, 20_000, 33_333, 100_000} {
		for _, binds := range []int64{1, 3, 8} {
			t.Run(fmt.Sprintf("%d/s on %d binds", rate, binds), func(t *testing.T) {
				const duration = time.Second
				times := sendTimes(t, schedule{rate: rate, duration: duration, binds: binds})
				if got, want := int64(len(times)), rate; got != want {
					t.Fatalf("scheduled messages = %d, want %d", got, want)
				}
				perSlice := make([]int64, duration/timeSlice)
				for n, at := range times {
					exact := time.Duration(float64(n) / float64(rate) * 1e9)
					if at%timeSlice != 0 || at > exact+1 || exact-at > timeSlice {
						t.Fatalf("message %d is sent at %v, want %v rounded down to a millisecond", n, at, exact)
					}
					perSlice[at/timeSlice]++
				}
				least := rate / int64(time.Second/timeSlice)
				for k, n := range perSlice {
					if n < least || n > least+1 {
						t.Fatalf("millisecond %d has %d messages, want %d or %d", k, n, least, least+1)
					}
				}
			})
		}
	}
}

func TestScheduleSharesSlicesOut(t *testing.T) {
	s := schedule{rate: 20_000, duration: time.Second, binds: 8}
	for bindIndex := range s.binds {
		at, _ := s.at(s.first(bindIndex), 0)
		if want := time.Duration(bindIndex) * timeSlice; at != want {
			t.Errorf("bind %d starts sending at %v, want %v", bindIndex, at, want)
		}
	}
	slow := schedule{rate: 100, duration: time.Second, binds: 3}
	if got := slow.next(slow.first(2)); got != 5 {
		t.Errorf("at a low rate, the second message of bind 2 has number %d, want 5", got)
	}
}

func TestScheduleEnds(t *testing.T) {
	tests := []struct {
		name string
		s    schedule
		n    int64
		now  time.Duration
		ok   bool
	}{
		{"last message within the limit", schedule{messages: 10}, 9, time.Hour, true},
		{"above the message limit", schedule{messages: 10}, 10, 0, false},
		{"before the end", schedule{duration: time.Second}, 1 << 40, time.Second - 1, true},
		{"at the end", schedule{duration: time.Second}, 0, time.Second, false},
		// Even when smppload runs very late, it sends every scheduled message.
		{"last scheduled message, sent late", schedule{rate: 10, duration: time.Second}, 9, time.Hour, true},
		{"after the last scheduled message", schedule{rate: 10, duration: time.Second}, 10, 0, false},
		{"message limit reached before the end", schedule{rate: 10, duration: time.Second, messages: 5}, 5, 0, false},
		{"endless", schedule{rate: 10}, 1 << 40, 0, true},
	}
	for _, tt := range tests {
		if _, ok := tt.s.at(tt.n, tt.now); ok != tt.ok {
			t.Errorf("%s: at(%d, %v): ok = %v, want %v", tt.name, tt.n, tt.now, ok, tt.ok)
		}
	}
}

func TestScheduleDoesNotOverflow(t *testing.T) {
	s := schedule{rate: 10_000_000, binds: 8}
	at, ok := s.at(1e12, 0) // At this rate, 1e12 messages take 100,000 seconds.
	if want := 100_000 * time.Second; at != want || !ok {
		t.Errorf("at(1e12) = %v, %v; want %v, true", at, ok, want)
	}
	if got := s.next(1e12); got != 1e12+1 {
		t.Errorf("next(1e12) = %d, want 1e12+1", got)
	}
}
