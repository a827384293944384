package templatecmd

import (
	"testing"

	"smppbridge/configs"
)

func TestFallbackNeedsAnSMPPRouteOfItsAccount(t *testing.T) {
	for _, c := range []struct {
		route           string
		onlyNamed, want bool
	}{{"", false, true}, {"", true, false}, {"api", false, false}, {"old", true, true}} {
		p := &configs.Policy{
			Accounts: []configs.Account{{Route: c.route, FallbackTemplate: "SMS_1"}},
			Routes:   []configs.Route{{Name: "api", Kind: configs.KindDysmsapi}, {Name: "old", Kind: configs.KindSMPP, OnlyNamed: c.onlyNamed}},
		}
		if got := smppFallbacks(p)["SMS_1"]; got != c.want {
			t.Errorf("route %q, only_named %t: smppFallbacks includes SMS_1 = %t, want %t", c.route, c.onlyNamed, got, c.want)
		}
	}
}
