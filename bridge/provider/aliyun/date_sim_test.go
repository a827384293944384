package aliyun_test

import (
	"net/http/httptest"
	"testing"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/store"
)

func TestCorrectedTimeSignsAndSearches(t *testing.T) {
	keys, err := aliyun.Static("sim-key", "sim-secret", "")
	if err != nil {
		t.Fatal(err)
	}
	for _, off := range []time.Duration{48 * time.Hour, -1000 * time.Hour} {
		right := func() time.Time { return time.Now().Add(off) }
		sim, _ := startSim(t, func(c *aliyunsim.Config) { c.Now = right })
		api := httptest.NewServer(sim.Handler())
		t.Cleanup(api.Close)
		client, err := aliyun.New(aliyun.Config{Corrected: right, Routes: []aliyun.Route{{
			Name: "main", Endpoint: api.Listener.Addr().String(), Plain: true, Credentials: keys, Timeout: time.Minute,
		}}})
		if err != nil {
			t.Fatal(err)
		}
		call := simCall(0)
		call.Before = time.Now().Add(time.Hour)
		if a := client.Send(t.Context(), call); a.Kind != store.OutcomeAccepted {
			t.Fatalf("clock skew %v: answer = %+v, want accepted", off, a)
		}
		phone := call.Recipients[0].Phone
		if found, err := client.Find(t.Context(), "main", call.OutID, phone, right()); !found.Known {
			t.Errorf("clock skew %v: call not found, error = %v", off, err)
		}
		if sent, err := client.Sent(t.Context(), "main", phone, time.Time{}, time.Time{}); len(sent) != 1 {
			t.Errorf("clock skew %v: got %d SMS, error %v; want 1", off, len(sent), err)
		}
	}
}

func TestCorrectedTimeSignsForQueues(t *testing.T) {
	keys, err := aliyun.Static("sim-key", "sim-secret", "")
	if err != nil {
		t.Fatal(err)
	}
	for _, off := range []time.Duration{8 * time.Hour, -8 * time.Hour} {
		right := func() time.Time { return time.Now().Add(off) }
		_, addr := simOn(t, func(c *aliyunsim.Config) {
			c.Now = right
			c.Accounts[0].ReportQueue = reportQueue
		})
		client, err := aliyun.New(aliyun.Config{Corrected: right})
		if err != nil {
			t.Fatal(err)
		}
		queue := aliyun.Queue{Name: "q", Endpoint: addr, TokenEndpoint: addr, Plain: true, Credentials: keys, Reports: reportQueue}
		if err := client.TryQueue(t.Context(), queue); err != nil {
			t.Errorf("clock skew %v: TryQueue() = %v, want nil", off, err)
		}
	}
}
