package configs

import (
	"strings"
	"testing"
)

func TestCMPPAccount(t *testing.T) {
	t.Parallel()
	const account = `{system_id: "901234", protocol: cmpp, bind: {from: [10.0.0.7]}}`
	for _, c := range []struct{ old, new, fault, warning string }{
		{},
		{old: "901234", new: "9012345", fault: "CMPP allows 6"},
		{old: "cmpp", new: "sgip", fault: "protocol"},
		{old: "cmpp", new: "smpp", fault: "password_hash"},
		{old: "cmpp", new: "cmpp, message_id: dec10", fault: "message_id"},
		{old: "cmpp", new: "cmpp, cmpp_version: 2"},
		{old: "cmpp", new: "cmpp, cmpp_version: 30", fault: "allowed: 2 or 3"},
		{old: "cmpp", new: "smpp, cmpp_version: 3", fault: "needs protocol: cmpp"},
		{old: "cmpp", new: "cmpp, error_body: none", fault: "error_body"},
		{old: "cmpp", new: "cmpp, vendor_tlvs: true", fault: "vendor_tlvs"},
		{old: "cmpp", new: "cmpp, receipt: {text: false}", fault: "receipt.text"},
		{old: "cmpp", new: "cmpp, receipt: {tlvs: false}", fault: "receipt.tlvs"},
		{old: "cmpp", new: "cmpp, receipt: {id: decimal}", fault: "receipt.id"},
		{old: "cmpp", new: "cmpp, incoming: {long: payload}", fault: "incoming.long"},
		{old: "from", new: "types: [receiver], from", fault: "no receiver"},
		{old: "from", new: "tls: required, from", fault: "no TLS"},
		{old: "10.0.0.7", warning: "replayed"},
		{old: "cmpp", new: "cmpp, rate: 50", warning: "burst"},
		{old: "cmpp", new: "cmpp, window: 99", warning: "window"},
	} {
		entry := strings.Replace(account, c.old, c.new, 1)
		p, err := ParsePolicy("p", []byte("accounts: ["+entry+"]\nroutes: [{name: main}]"))
		if (err == nil) != (c.fault == "") || err != nil && !strings.Contains(err.Error(), c.fault) {
			t.Errorf("%s: error = %v, want %q", entry, err, c.fault)
		} else if err == nil {
			if w := strings.Join(texts(p.WarningErrors()), "\n"); (w == "") != (c.warning == "") || !strings.Contains(w, c.warning) {
				t.Errorf("%s: warnings = %q, want %q", entry, w, c.warning)
			}
		}
	}
}

func TestCMPPDeliverWindow(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]int{
		"binds: 1":                       16,
		"session: {window: 5}":           16,
		"session: {deliver_window: 100}": 100,
		`bind: {types: [transmitter]}, webhook: "https://example.com/sms"`: 100,
	} {
		p, err := ParsePolicy("p", []byte("accounts: [{system_id: a, protocol: cmpp, "+keys+"}]\nroutes: [{name: main}]"))
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Accounts[0].Session.DeliverWindow; got != want {
			t.Errorf("%s: deliver_window = %d, want %d", keys, got, want)
		}
	}
}
