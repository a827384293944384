package bridgetest

import (
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/cluster/gather"
	"smppbridge/smpp"
)

// A node without the latest policy could accept a revoked password, so it must not confirm.
func TestUnbindNeedsTheLatestPolicyToConfirm(t *testing.T) {
	tests := []struct {
		name        string
		lags        bool
		load        func(*bridge.Config)
		unconfirmed int
	}{
		{"up to date", false, slowAt(0), 0},
		{"lagging", true, slowAt(0), 1},
		{"unusable policy", false, new(missingCredentials).change, 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				m := f.at(2)
				e := m.bind("otp", smpp.Transceiver)
				if tt.lags {
					m.hold()
					defer m.release()
				}
				f.putPolicy(newerPolicy())
				pass(time.Second)
				alone := gather.Nodes{Transport: loopback{}, Self: m.id, Members: func() []string { return nil }}
				_, unconfirmed := bridge.NewAccountReporter(m.bridge(), alone, nil).Unbind(t.Context(), "otp")
				if len(unconfirmed) != tt.unconfirmed {
					t.Errorf("unconfirmed nodes = %v, want %d", unconfirmed, tt.unconfirmed)
				}
				e.Expect(smpp.UnbindID)
			}, tt.load)
		})
	}
}
