package aliyun

import (
	"encoding/json"
	"slices"
	"testing"

	"smppbridge/bridge/provider"
)

func TestRegistrationStates(t *testing.T) {
	for status, want := range map[string]string{
		"-2": "not_submitted:a; b; Y", "-1": "pending:", "0": "refused:a; b; Y", "1": "unverified:", "2": "lapsed:a; b; Y",
		"3": "registered:", "4": "", "null": "",
	} {
		var details SignDetails
		if err := json.Unmarshal([]byte(`[{"OperatorCode":"mobile","RegisterStatus":`+status+
			`,"RegisterStatusReasons":[{"ReasonCode":"X","ReasonDescList":["a","b"]},{"ReasonCode":"Y"}]}]`), &details.Registrations); err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, r := range registrationsFrom(details) {
			got += string(r.State) + ":" + r.Reason
		}
		if got != want {
			t.Errorf("RegisterStatus %s: state and reason = %q, want %q", status, got, want)
		}
	}
}

func TestEachCarrierGetsOneVerdict(t *testing.T) {
	const notSubmitted, pending, refused, unverified, lapsed, done = -2, -1, 0, 1, 2, 3
	for _, tt := range []struct {
		verify, notify, market int
		want                   provider.RegistrationState
	}{
		{done, refused, done, provider.RegistrationRefused},
		{lapsed, done, done, provider.RegistrationLapsed},
		{pending, unverified, done, provider.RegistrationPending},
		{done, unverified, done, provider.RegistrationUnverified},
		{done, done, refused, provider.RegistrationDone},
		{done, notSubmitted, notSubmitted, provider.RegistrationDone},
		{notSubmitted, notSubmitted, done, provider.RegistrationNotSubmitted},
		{9, 9, refused, provider.RegistrationRefused},
	} {
		rows := []SignRegistration{
			{OperatorCode: "mobile", ProductType: "verify", RegisterStatus: &tt.verify},
			{OperatorCode: "mobile", ProductType: "notify", RegisterStatus: &tt.notify},
			{OperatorCode: "mobile", ProductType: "market", RegisterStatus: &tt.market},
		}
		for range 2 { // The order of the rows is unknown.
			slices.Reverse(rows)
			if got := registrationsFrom(SignDetails{Registrations: rows}); len(got) != 1 || got[0].State != tt.want {
				t.Errorf("%+v: got %+v", tt, got)
			}
		}
	}
}
