package main

import (
	"fmt"
	"slices"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp"
)

// The API lists SMS and pushes reports without their OutIds. Nothing may be sent twice.
func TestNothingIsDoubledWithoutOutIDs(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		cfg := aliyunsim.DevConfig()
		cfg.NoOutIDs, cfg.Partial = true, true
		cfg.Outcomes = map[string]aliyunsim.Outcome{"57": {Code: "isv.BLACK_KEY_CONTROL_LIMIT"}}
		cfg.Faults = aliyunsim.Faults{
			{Kind: aliyunsim.FaultDrop, Suffix: "01", Count: 1, Executed: true},
			{Kind: aliyunsim.FaultDrop, Suffix: "02", Count: 1},
		}
		sim, err := aliyunsim.New(onTestNetwork(cfg))
		if err != nil {
			t.Fatal(err)
		}
		s := newSystem(t, sim, serveSimulator(t, sim))
		s.start()
		s.endWithTest()
		client := s.bind("test", smpp.Transceiver)

		want(t, "state after a lost answer", client.receipt(client.mustSubmit("8613900000001", "private")).State, smpp.StateUnknown)
		want(t, "state after a lost request", client.receipt(client.mustSubmit("8613900000002", "private")).State, smpp.StateDelivered)

		s.Bridge.Pause()
		var ids []string
		for i := 50; i < 58; i++ {
			ids = append(ids, client.mustSubmit(fmt.Sprintf("86139%08d", i), "private"))
		}
		s.Bridge.Resume()
		for _, id := range ids[:7] {
			if state := client.receipt(id).State; state != smpp.StateUnknown && state != smpp.StateDelivered {
				t.Errorf("a sent member of the refused batch has the state %v", state)
			}
		}
		want(t, "err of the refused member", client.receipt(ids[7]).Err, "043")
		want(t, "SMS sent", len(sim.Ledger()), 9)
		s.awaitProblem("SmppbridgeOutIdsMissing")
	})
}

func (s *system) awaitProblem(name string) {
	s.t.Helper()
	s.eventually(name+" is listed", func() bool {
		return slices.ContainsFunc(decoded[adminapi.Problems](s, "/v1/problems").Problems, func(p adminapi.Problem) bool { return p.Name == name })
	})
}
