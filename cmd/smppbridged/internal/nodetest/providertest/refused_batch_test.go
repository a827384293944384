package providertest

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// TestOneRefusedNumberInEveryHundred sends a backlog of 1,000 messages in batches. The
// simulator rejects 10 of the phone numbers. The node must send the rest of each affected batch
// without waiting for resend_after. That setting is one hour here, so such a wait would make
// the test time out. With -v, the test prints the elapsed time.
func TestOneRefusedNumberInEveryHundred(t *testing.T) {
	for _, c := range []struct{ sendsRest, pushes bool }{{false, true}, {false, false}, {true, true}, {true, false}} {
		RunInFakeTime(t, fmt.Sprintf("%+v", c), func(t *testing.T) {
			s := startWithBlacklist(t, c.sendsRest)
			if !c.pushes {
				s.Sim.SetReportURL("")
			}
			client := s.Bind("test", smpp.Transceiver)
			s.Bridge.Pause()
			ids := make([]string, 1000)
			if testing.Short() {
				ids = ids[:200]
			}
			good := len(ids) * 99 / 100
			for i := range ids {
				ids[i] = client.MustSubmit(fmt.Sprintf("86139%08d", i), "private")
			}
			began := time.Now()
			s.Bridge.Resume()
			for i, id := range ids {
				if i%100 == 57 {
					Want(t, "err field of the receipt", client.Receipt(id).Err, "043")
				} else if c.pushes {
					Want(t, "receipt state", client.Receipt(id).State, smpp.StateDelivered)
				}
			}
			s.Eventually("the other messages are sent", func() bool { return len(s.Sim.Ledger()) >= good })
			t.Logf("%d sent after %.1f s", good, time.Since(began).Seconds())
			phones := make(map[string]bool)
			for _, e := range s.Sim.Ledger() {
				phones[e.Phone] = true
			}
			Want(t, "phones", len(phones), good)
			Want(t, "SMS sent", len(s.Sim.Ledger()), good)
		})
	}
}

// startWithBlacklist starts a node and a simulator. The simulator returns an error for a batch
// that contains a phone number ending in 57. If sendsRest is true, the simulator still sends
// the other messages of that batch.
func startWithBlacklist(t *testing.T, sendsRest bool) *System {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.Partial, cfg.Outcomes = sendsRest, map[string]aliyunsim.Outcome{"57": {Code: "isv.BLACK_KEY_CONTROL_LIMIT"}}
	cfg.Reports.Retries = RetryEvery(50*time.Millisecond, 1000)
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	s := NewSystem(t, sim, ServeSimulator(t, sim), func(o *node.Options) {
		o.Policy = bytes.ReplaceAll(o.Policy, []byte("resend_after: 1s"), []byte("resend_after: 1h"))
	})
	s.Start()
	s.EndWithTest()
	return s
}
