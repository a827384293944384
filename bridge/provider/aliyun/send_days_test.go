package aliyun_test

import (
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/store"
)

// Find asks Alibaba Cloud about an earlier send request, which is identified by its OutID. This
// must work even if the local clock is wrong. For an unused OutID, Find must return Known=false
// and no error.
func TestFindWithWrongClock(t *testing.T) {
	midnight := time.Date(2026, 12, 31, 16, 0, 0, 0, time.UTC) // midnight at UTC+8
	const minute, hour = time.Minute, time.Hour
	for _, tt := range []struct {
		name string
		// sent is the time from midnight to the send request. later is the time from that
		// request to the query.
		sent, later time.Duration
		// machine is the offset of the local clock. state is the offset of the request's stored
		// start time. A positive value is ahead of the true time.
		machine, state time.Duration
		unique         bool
	}{
		{"12 minutes ahead", 12 * hour, 5 * minute, 12 * minute, 12 * minute, false},
		{"clock is ahead and already shows the next day", -3 * minute, minute, 14 * minute, 14 * minute, false},
		{"clock is behind and still shows the previous day", minute, 5 * minute, -14 * minute, -14 * minute, false},
		{"stored time an hour ahead", 12 * hour, 5 * minute, 0, hour, false},
		{"stored time on the next day", -2 * hour, 5 * minute, 0, 8 * hour, false},
		{"stored time ten years ahead", 12 * hour, 96 * hour, 0, 87600 * hour, false},
		{"wrong stored time is no longer in the future", 12 * hour, 6 * hour, 0, hour, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var passed atomic.Int64
			now := func() time.Time { return midnight.Add(tt.sent + time.Duration(passed.Load())) }
			_, addr := simOn(t, func(c *aliyunsim.Config) { c.Now, c.AnyTime = now, true })
			keys, err := aliyun.Static("sim-key", "sim-secret", "")
			if err != nil {
				t.Fatal(err)
			}
			client, err := aliyun.New(aliyun.Config{
				Now: func() time.Time { return now().Add(tt.machine) }, UniqueOutIDs: tt.unique,
				Routes: []aliyun.Route{{Name: "main", Endpoint: addr, Plain: true, Credentials: keys}},
			})
			if err != nil {
				t.Fatal(err)
			}
			call, begun := simCall(0), now().Add(tt.state)
			if a := client.Send(t.Context(), call); a.Kind != store.OutcomeAccepted {
				t.Fatalf("Send = %+v, want OutcomeAccepted", a)
			}
			passed.Store(int64(tt.later))
			phone := call.Recipients[0].Phone
			for _, at := range []time.Time{begun, {}} {
				for outID, want := range map[string]bool{call.OutID: true, "sb-1-ff": false} {
					if got, err := client.Find(t.Context(), "main", outID, phone, at); err != nil || got.Known != want {
						t.Errorf("Find(%s, start time %v): Known = %v, error = %v; want %v and nil", outID, at, got.Known, err, want)
					}
				}
			}
			if tt.unique {
				// Skip the check of Client.Sent. That method searches by time, so it cannot
				// find the message in this test case.
				return
			}
			if sent, err := client.Sent(t.Context(), "main", phone, begun, begun); err != nil || len(sent) != 1 {
				t.Errorf("Sent returned %d messages and error %v, want 1 and nil", len(sent), err)
			}
		})
	}
}
