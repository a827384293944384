package simulation

import (
	"slices"
	"testing"
	"time"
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

func TestChanceOfAFirstCall(t *testing.T) {
	const ready = 10 * sec
	j := &judge{world: &world{}}
	for _, tt := range []struct {
		name      string
		obstacles spans
		want      moment
	}{
		{"no obstacle", nil, ready + firstCallWithin},
		{"an old obstacle", spans{{sec, 8 * sec}}, ready + firstCallWithin},
		{"a recent obstacle", spans{{sec, 9 * sec}}, 9*sec + patience},
		{"an obstacle within the chance", spans{{ready + commitWithin, 20 * sec}}, 20*sec + patience},
		{"an obstacle after the chance", spans{{ready + sec, never}}, ready + firstCallWithin},
	} {
		if got := j.turnDeadline(&message{}, ready, firstCallWithin, tt.obstacles); got != tt.want {
			t.Errorf("%s: deadline = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestWaitForOrderEnds(t *testing.T) {
	const ready = 10 * sec
	j := &judge{world: &world{}}
	for _, tt := range []struct {
		name      string
		obstacles spans
		want      moment
	}{
		{"no obstacle", nil, ready + orderPatience},
		{"an obstacle restarts the wait", spans{{15 * sec, 16 * sec}}, 16*sec + orderPatience},
		{"an obstacle after the wait", spans{{30 * sec, never}}, ready + orderPatience},
	} {
		if got := j.lineFreeAt([]*message{{}}, ready, tt.obstacles); got != tt.want {
			t.Errorf("%s: the line is free at %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestCallsOnASlowRouteProlongAChance(t *testing.T) {
	const ready, callTime = 10 * sec, 125 * ms
	other := &message{account: 1, parts: 1}
	callAt := func(t moment, answer string) *call {
		return &call{at: t, ended: t, route: mainRoute, answer: answer, members: []*message{other}}
	}
	for _, tt := range []struct {
		name  string
		calls []*call
		want  time.Duration
	}{
		{"one call", []*call{callAt(ready, answerOK)}, callTime},
		{"a call just before", []*call{callAt(ready-25*ms, answerOK)}, callTime - 25*ms},
		{"calls that overlap", []*call{callAt(ready, answerOK), callAt(ready+25*ms, answerOK)}, callTime + 25*ms},
		{"throttling", []*call{callAt(ready, answerThrottled)}, 2 * callTime},
		{"the rate has recovered", []*call{callAt(4*sec, answerThrottled), callAt(ready, answerOK)}, callTime},
	} {
		j := &judge{world: &world{features: []feature{slowRoutes}, first: settings{qps: 8}}, history: &history{calls: tt.calls}}
		j.callTimes = j.findCallTimes()
		if got := j.turnDeadline(&message{parts: 1}, ready, patience, nil) - ready - patience; got != tt.want {
			t.Errorf("%s: the chance is longer by %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestOnlyOutstandingSubmitsLetAClosedBindDelayReceipts(t *testing.T) {
	const began, closed = sec, 10 * sec
	for _, tt := range []struct {
		name   string
		submit exchange
		want   bool
	}{
		{"outstanding", exchange{node: "n1", bound: began, broken: closed}, true},
		{"answered", exchange{node: "n1", bound: began, answered: closed - sec}, false},
		{"on another node", exchange{node: "n2", bound: began, broken: closed}, false},
		{"on another bind", exchange{node: "n1", bound: 2 * began, broken: closed}, false},
	} {
		j := &judge{world: &world{}, history: &history{
			binds:    []*bind{{span: span{0, never}}},
			asked:    []*bind{{span: span{began, closed}, node: "n1"}},
			messages: []*message{{submits: []*exchange{&tt.submit}}},
		}}
		j.first.accounts[0].ack = true
		if got := j.findOutboxObstacles(0).overlap(span{closed + sec, closed + 2*sec}); got != tt.want {
			t.Errorf("%s: receipts may wait = %t, want %t", tt.name, got, tt.want)
		}
	}
}
