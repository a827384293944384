package providertest

import (
	"fmt"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// The API lists SMS and pushes reports without their OutIds. Nothing may be sent twice.
func TestNothingIsDoubledWithoutOutIDs(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		cfg := aliyunsim.DevConfig()
		cfg.NoOutIDs, cfg.Partial = true, true
		cfg.Outcomes = map[string]aliyunsim.Outcome{"57": {Code: "isv.BLACK_KEY_CONTROL_LIMIT"}}
		cfg.Faults = aliyunsim.Faults{
			{Kind: aliyunsim.FaultDrop, Suffix: "01", Count: 1, Executed: true},
			{Kind: aliyunsim.FaultDrop, Suffix: "02", Count: 1},
		}
		sim, err := aliyunsim.New(OnTestNetwork(cfg))
		if err != nil {
			t.Fatal(err)
		}
		s := NewSystem(t, sim, ServeSimulator(t, sim))
		s.Start()
		s.EndWithTest()
		client := s.Bind("test", smpp.Transceiver)

		Want(t, "state after a lost answer", client.Receipt(client.MustSubmit("8613900000001", "private")).State, smpp.StateUnknown)
		Want(t, "state after a lost request", client.Receipt(client.MustSubmit("8613900000002", "private")).State, smpp.StateDelivered)

		s.Bridge.Pause()
		var ids []string
		for i := 50; i < 58; i++ {
			ids = append(ids, client.MustSubmit(fmt.Sprintf("86139%08d", i), "private"))
		}
		s.Bridge.Resume()
		for _, id := range ids[:7] {
			if state := client.Receipt(id).State; state != smpp.StateUnknown && state != smpp.StateDelivered {
				t.Errorf("a sent member of the refused batch has the state %v", state)
			}
		}
		Want(t, "err of the refused member", client.Receipt(ids[7]).Err, "043")
		Want(t, "SMS sent", len(sim.Ledger()), 9)
		s.AwaitProblem("SmppbridgeOutIdsMissing")
	})
}
