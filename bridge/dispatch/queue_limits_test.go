package dispatch

import (
	"strings"
	"testing"

	"smppbridge/store"
)

// In dailyPolicy, a phone gets one SMS a day. A message is valid tomorrow, but not a day later.
var dailyPolicy = strings.NewReplacer(
	"single: {validity: 1m}", "single: {validity: 36h, phone_limits: [{per: day, limit: 1}]}",
	`"知${content}", phone_limit: false`, `"知${content}"`,
).Replace(rigPolicy)

// useUpToday sends today's SMS to phone 1.
func (r *rig) useUpToday() {
	r.t.Helper()
	r.acceptTo("main", "知hello", 1)
	if _, err := r.round(r.t.Context()); err != nil {
		r.t.Fatal(err)
	}
	r.calls.Wait()
}

func TestQueueOfAPhone(t *testing.T) {
	// admit returns the verdict on a message that the store has postponed.
	admit := func(r *rig, n store.Number) bool {
		p := r.planned(n)
		p.DueAt = store.RoomBehind(r.node.Store, p.phoneCharges()[0], 0)
		return r.queues.admit(r.node.Store, &p, r.node.Now())
	}
	for _, tt := range []struct {
		name   string
		change func(*rig, store.Number) // happens to the older message
		want   bool
	}{
		{"an older message waits", func(*rig, store.Number) {}, false},
		{"the older message was postponed twice", func(r *rig, n store.Number) { admit(r, n) }, false},
		{"the older message was cancelled", (*rig).cancel, true},
	} {
		inRigWith(t, tt.name, dailyPolicy, func(t *testing.T, r *rig) {
			r.useUpToday()
			older, newer := r.acceptTo("main", "知hello", 1), r.acceptTo("main", "知hello", 1)
			if !admit(r, older) {
				t.Fatal("the older message was not admitted")
			}
			tt.change(r, older)
			if got := admit(r, newer); got != tt.want {
				t.Errorf("admitted = %t, want %t", got, tt.want)
			}
			for _, queue := range r.queues {
				if len(queue) != 1 {
					t.Errorf("queue = %v, want one message", queue)
				}
			}
		})
	}
}
