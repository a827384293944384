package configs

import "testing"

func TestSecondWayWarnings(t *testing.T) {
	p := Policy{
		Accounts: []Account{{SecondWay: 1}},
		Routes:   []Route{{Name: "a", Kind: KindDysmsapi}, {Name: "b", Kind: KindAliyunIntl}},
		Classes:  map[string]Class{ClassOTP: {PhoneLimits: []PhoneLimit{{Per: "minute", Limit: 1}}}},
	}
	if w := texts(p.WarningErrors()); len(w) != 1 {
		t.Errorf("got the warnings %q with one provider, want exactly one warning", w)
	}
	p.Routes[1].Kind = KindTencent
	if w := texts(p.WarningErrors()); len(w) != 0 {
		t.Errorf("got the warnings %q with two providers, want none", w)
	}
}

func TestRouteCompany(t *testing.T) {
	for kind, want := range map[string]string{
		KindDysmsapi: "Alibaba Cloud", KindAliyunIntl: "Alibaba Cloud", KindTencent: "Tencent Cloud", KindSMPP: "centre",
	} {
		if got := (&Route{Name: "main", Kind: kind, Account: "centre"}).Company(); got != want {
			t.Errorf("company of kind %s = %q, want %q", kind, got, want)
		}
	}
}
