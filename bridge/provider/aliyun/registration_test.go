package aliyun

import (
	"encoding/json"
	"testing"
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
