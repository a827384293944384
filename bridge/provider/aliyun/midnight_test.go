package aliyun_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/store"
)

// Client.Find must locate a message that was sent near midnight (UTC+8). The API lists messages
// by day, and its date can differ from the node's date by one day. The message can also be on
// any result page.
func TestFindAroundMidnight(t *testing.T) {
	midnight := time.Date(2026, 3, 5, 16, 0, 0, 0, time.UTC) // midnight at UTC+8
	const lag = 30 * time.Second
	tests := []struct {
		name string
		// The node begins the API call at "begun", and the API executes the call at "calls".
		// Both times are relative to midnight.
		begun, calls time.Duration
		others       int // number of later messages to the phone on the same day
	}{
		{"begun before midnight, executed after midnight", -2 * time.Second, time.Second, 0},
		{"only the local clock is past midnight", time.Second, -2 * time.Second, 0},
		{"on page 3 of the new day", -2 * time.Second, time.Second, 120},
		{"on page 2 of the old day", -5 * time.Minute, -5 * time.Minute, 60},
		{"at noon", 12 * time.Hour, 12 * time.Hour, 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var clock atomic.Int64
			at := func(d time.Duration) { clock.Store(midnight.Add(d).UnixNano()) }
			at(tt.calls)
			now := func() time.Time { return time.Unix(0, clock.Load()) }
			sim, addr := simOn(t, func(c *aliyunsim.Config) { c.Now, c.AnyTime, c.DetailLag = now, true, lag })
			keys, err := aliyun.Static("sim-key", "sim-secret", "")
			if err != nil {
				t.Fatal(err)
			}
			client, err := aliyun.New(aliyun.Config{Now: now, Routes: []aliyun.Route{{Name: "main", Endpoint: addr, Plain: true, Credentials: keys}}})
			if err != nil {
				t.Fatal(err)
			}
			for i := range tt.others + 1 {
				if a := client.Send(context.Background(), simCall(i)); a.Kind != store.OutcomeAccepted {
					t.Fatalf("Send = %+v, want OutcomeAccepted", a)
				}
			}
			phone := simCall(0).Recipients[0].Phone
			for _, look := range []struct {
				after time.Duration
				known bool
			}{{lag - time.Second, false}, {lag, true}, {10 * time.Minute, true}, {20 * 24 * time.Hour, true}} {
				at(tt.calls + look.after)
				for _, n := range []int{0, tt.others} {
					found, err := client.Find(context.Background(), "main", fmt.Sprintf("sb-1-%d", n), phone, midnight.Add(tt.begun))
					if err != nil || found.Known != look.known {
						t.Errorf("%v after the call: Find = %+v, %v; want Known=%v", look.after, found, err, look.known)
					}
				}
			}
			if n := len(sim.Ledger()); n != tt.others+1 {
				t.Errorf("the simulator sent %d messages, want one per call", n)
			}
			sent, err := client.Sent(context.Background(), "main", phone, midnight.Add(tt.begun), midnight.Add(tt.begun))
			if err != nil || len(sent) != tt.others+1 {
				t.Errorf("Sent returned %d messages, want %d; error = %v", len(sent), tt.others+1, err)
			}
		})
	}
}
