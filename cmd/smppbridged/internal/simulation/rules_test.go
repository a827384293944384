package simulation

import (
	"slices"
	"testing"
)

func TestDeadlineEndsTheFirstChance(t *testing.T) {
	const ready = 10 * sec
	tests := []struct {
		name      string
		obstacles spans
		want      moment
	}{
		{"no obstacle", nil, ready + patience},
		{"an earlier obstacle", spans{{sec, 9 * sec}}, ready + patience},
		{"an obstacle after the chance", spans{{ready + patience, never}}, ready + patience},
		{"an obstacle within the chance", spans{{11 * sec, 20 * sec}}, 20*sec + patience},
		{"a short gap", spans{{21 * sec, 30 * sec}, {sec, 20 * sec}}, 30*sec + patience},
		{"one obstacle within another", spans{{sec, 30 * sec}, {12 * sec, 15 * sec}}, 30*sec + patience},
		{"an endless obstacle", spans{{11 * sec, never}}, never},
	}
	for _, tt := range tests {
		if got := deadline(ready, tt.obstacles); got != tt.want {
			t.Errorf("%s: deadline = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestReachNeedsHalfOfTheMessages(t *testing.T) {
	var r reach
	for i := range r {
		r[i].Checked, r[i].Excused = 5, 5
	}
	r[0].Excused++
	r[1].Checked, r[1].Excused = 0, 0
	if got, want := r.weak(), []string{promises[0].name, promises[1].name}; !slices.Equal(got, want) {
		t.Errorf("weak promises = %q, want %q", got, want)
	}
}
