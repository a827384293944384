package delivery

import (
	"testing"
	"time"
)

const ms = time.Millisecond

func TestWindowFollowsResponseTimes(t *testing.T) {
	type response struct {
		place int
		took  time.Duration
	}
	for _, tt := range []struct {
		name      string
		responses []response
		want      int
	}{
		{"a new bind", nil, 4},
		{"growth is limited by the place", []response{{3, 0}}, 12},
		{"growth is limited by the speed", []response{{1, 50 * ms}, {10, 500 * ms}}, 21},
		{"a timely response does not shrink it", []response{{20, ms}, {1, ms}}, 80},
		{"a late response shrinks it", []response{{20, 0}, {40, 2000 * ms}}, 20},
		{"it stays at four", []response{{20, 0}, {5, 9000 * ms}}, 4},
		{"the fourth place resets the baseline", []response{{1, 0}, {4, 2000 * ms}, {40, 2000 * ms}}, 60},
		{"the fifth place does not", []response{{1, 0}, {5, 2000 * ms}, {40, 2000 * ms}}, 20},
		{"nor does it lower the baseline", []response{{1, 2000 * ms}, {5, 0}, {40, 2000 * ms}}, 60},
		{"the first response sets the baseline", []response{{40, 2000 * ms}}, 60},
	} {
		var w window
		now := time.Now()
		w.noteSent(1, now)
		for _, r := range tt.responses {
			w.noteResponse(r.place, r.took, now)
		}
		if !w.hasRoom(tt.want-1, now) || w.hasRoom(tt.want, now) {
			t.Errorf("%s: got %+v, want room for %d", tt.name, w, tt.want)
		}
	}
}

func TestSilenceLiftsTheWindow(t *testing.T) {
	var w window
	start := time.Now()
	expectLiftedAt := func(at time.Duration) {
		t.Helper()
		if w.hasRoom(99, start.Add(at-ms)) || !w.hasRoom(99, start.Add(at+ms)) {
			t.Errorf("got %+v, want it lifted at %v", w, at)
		}
	}
	w.noteSent(1, start)
	w.noteSent(2, start.Add(500*ms))
	expectLiftedAt(1250 * ms)
	w.noteResponse(1, 2*time.Second, start.Add(2*time.Second))
	expectLiftedAt(7 * time.Second)
	w.noteSent(1, start.Add(time.Hour))
	expectLiftedAt(time.Hour + 5*time.Second)
	w.noteResponse(1, 4500*ms, start.Add(time.Hour+4500*ms))
	expectLiftedAt(time.Hour + 9500*ms)
}

func TestSlowClientWithoutAQueueGetsMorePlaces(t *testing.T) {
	for _, tt := range []struct {
		name string
		took []time.Duration // by place
		want int
	}{
		{"parallel", []time.Duration{4500 * ms, 4500 * ms, 4500 * ms, 4500 * ms}, 5},
		{"parallel, but too slow", []time.Duration{5000 * ms, 5000 * ms, 5000 * ms, 5000 * ms}, 4},
		{"serial", []time.Duration{4000 * ms, 5000 * ms, 6000 * ms, 7000 * ms}, 4},
		{"one response has queued", []time.Duration{3600 * ms, 4700 * ms, 4500 * ms, 4500 * ms}, 4},
	} {
		var w window
		now := time.Now()
		for i, took := range tt.took {
			w.noteResponse(i+1, took, now)
		}
		if !w.hasRoom(tt.want-1, now) || w.hasRoom(tt.want, now) {
			t.Errorf("%s: got %+v, want room for %d", tt.name, w, tt.want)
		}
	}
}
