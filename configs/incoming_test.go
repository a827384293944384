package configs

import (
	"strings"
	"testing"
)

func TestSendsOnly(t *testing.T) {
	ignores := Incoming{IgnoreReplies: true}
	for _, tt := range []struct {
		name, types string
		account     Account
		want        bool
	}{
		{"a transmitter", "transmitter", Account{}, true},
		{"all types", "", Account{Incoming: ignores}, false},
		{"a receiver", "transmitter receiver", Account{Incoming: ignores}, false},
		{"a transceiver", "transceiver", Account{Incoming: ignores}, false},
		{"a webhook", "transmitter", Account{Webhook: "http://127.0.0.1:1"}, false},
		{"dest_codes", "transmitter", Account{Incoming: Incoming{DestCodes: []string{"1069"}}}, false},
		{"a forgotten webhook", "transmitter http", Account{}, false},
		{"HTTP with ignore_replies", "http", Account{Incoming: ignores}, true},
		{"both with ignore_replies", "transmitter http", Account{Incoming: ignores}, true},
	} {
		tt.account.Bind.Types = strings.Fields(tt.types)
		if got := tt.account.SendsOnly(); got != tt.want {
			t.Errorf("%s: SendsOnly = %t, want %t", tt.name, got, tt.want)
		}
	}
}
