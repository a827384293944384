package configs

import (
	"fmt"
	"strings"
	"testing"
)

func TestAPISettings(t *testing.T) {
	for _, c := range []struct {
		api  API
		want string // part of the expected error or warning ("" for none)
	}{
		{API{Listen: "127.0.0.1:8775"}, ""},
		{API{Listen: ":8775", TLS: HTTPTLS{"cert", "key"}}, ""},
		{API{Listen: ":8775", Proxy: HTTPProxy{[]string{"192.0.2.7"}}}, ""},
		{API{Listen: ":8775"}, "other machines are refused"},
		{API{Listen: ":8775", Insecure: true}, "unencrypted"},
		{API{Listen: ":8775", Proxy: HTTPProxy{[]string{"0.0.0.0/0"}}}, "any source address"},
		{API{Listen: "8775"}, "is not an address"},
		{API{Listen: ":9775"}, "taken by http.listen"},
		{API{TLS: HTTPTLS{CertFile: "cert"}}, "api.tls.key_file: is missing"},
		{API{TLS: HTTPTLS{KeyFile: "key"}}, "api.tls.cert_file: is missing"},
		{API{Proxy: HTTPProxy{[]string{"nginx"}}}, "api.proxy.from[0]"},
	} {
		n := DefaultNode()
		n.API = c.api
		got := strings.Join(texts(n.WarningErrors()), "\n")
		if err := n.Validate(); err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: errors and warnings = %q, want them to contain %q", c.api, got, c.want)
		}
	}
}

func TestAccountHTTPSettings(t *testing.T) {
	for _, c := range []struct{ webhook, types, tls, want string }{
		{"https://shop.example.com/sms?t=hidden", "http transmitter", "any", "<nil>"},
		{"http://[::1]:8080", "http", "required", "<nil>"},
		{"https://shop.example.com/hidden", "", "any", "set bind.types"},
		{"https://shop.example.com", "http receiver", "any", "set bind.types"},
		{"https://shop.example.com", "transceiver", "any", "set bind.types"},
		{"shop.example.com/hidden", "http", "any", "not an HTTP URL"},
		{"https:///hidden", "http", "any", "not an HTTP URL"},
		{"https://shop.example.com:99999", "http", "any", "not an HTTP URL"},
		{"", "http", "certificate", "no client certificates"},
	} {
		check := policyCheck{checker: newChecker("")}
		check.checkHTTP("account", &Account{Webhook: c.webhook, Bind: AccountBind{Types: strings.Fields(c.types), TLS: c.tls}})
		if got := fmt.Sprint(check.err()); !strings.Contains(got, c.want) || strings.Contains(got, "hidden") {
			t.Errorf("%+v: error = %s, want the expected text without the webhook URL", c, got)
		}
	}
}
