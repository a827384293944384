package outcome

import (
	"context"
	"testing"
	"time"

	"smppbridge/store"
)

func TestMessagesWaitForTheCheck(t *testing.T) {
	for _, tt := range []struct {
		name              string
		prepared, holding bool
		after             time.Duration
		want              bool
	}{
		{name: "not before the node leads"},
		{name: "while the check runs", prepared: true, want: true},
		{name: "not if the check is slow", prepared: true, after: checkWait},
		{name: "while a slow check puts them on hold", prepared: true, after: checkWait, holding: true, want: true},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			r.call("api", store.Outcome{}, rigMessage())
			if tt.prepared {
				if err := r.PrepareLead(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(tt.after)
			r.check.holding.Store(tt.holding)
			if got := r.UncheckedBefore() != 0; got != tt.want {
				t.Errorf("messages wait = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestCheckAsksAboutAMessage(t *testing.T) {
	for _, tt := range []struct {
		name, account, route string
		stopped              bool
		want                 int
	}{
		{"on a route of its account", "shop", "api", false, 1},
		{"not on another route", "shop", "other", false, 0},
		{"not for a removed account", "removed", "api", false, 0},
		{"not after the leadership has ended", "shop", "api", true, 0},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			if tt.stopped {
				stop()
			}
			m := rigMessage()
			m.Account = tt.account
			err := r.askSample(ctx, r.pol, tt.route, []store.DueItem{{Message: m}}, nil)
			if got := len(r.api.asked); got != tt.want || err != nil {
				t.Errorf("queries = %d, err = %v; want %d and no error", got, err, tt.want)
			}
		})
	}
}
