package policychange

import (
	"strings"
	"testing"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

func TestWarningsOfAReplacement(t *testing.T) {
	tencent := func(ownSignature string) func(*replacement) {
		return func(c *replacement) {
			c.after.Routes[0] = configs.Route{Name: "spare", Kind: configs.KindTencent, Account: "other"}
			c.after.Templates[0].Tencent = configs.Counterpart{ID: "7", Signature: ownSignature}
		}
	}
	registration := func(state provider.RegistrationState) func(*replacement) {
		return func(c *replacement) { c.catalogs[0].Registrations["New"][0].State = state }
	}
	for _, tt := range []struct {
		want   string // a part of the only warning
		change func(*replacement)
	}{
		{"", func(*replacement) {}},
		{"main stays unchanged: it forwards", func(c *replacement) { c.after.Routes[0].Kind = configs.KindSMPP }},
		{"puts 【New】 before", func(c *replacement) {
			c.after.Routes[0].Kind = configs.KindSMPP
			c.after.Routes[0].SMPP.Signature = configs.SignatureFront
		}},
		{"unchanged for international", func(c *replacement) { c.after.Routes[0].Kind = configs.KindAliyunIntl }},
		{"own signature at its provider: SMS_1", tencent("Old")},
		{"route spare are unknown", tencent("")},
		{"main has not approved", func(c *replacement) { c.catalogs[0].Signatures[0].State = provider.AuditPending }},
		{"codes only", func(c *replacement) { c.catalogs[0].Signatures[0].CodesOnly = true }},
		{"not registered at China Mobile (", registration(provider.RegistrationPending)},
		{"not registered at China Mobile (", registration(provider.RegistrationLapsed)},
		{"unknown whether", registration(provider.RegistrationUnknown)},
		{"No route", func(c *replacement) { c.after.Routes[0].Signatures = []string{"Other"} }},
		{"are refused: bank.", func(c *replacement) {
			c.before = &configs.Policy{FormerSignatures: []configs.FormerSignature{{Name: "Old", Use: "Other"}}}
		}},
		{"stay in use: New, Old.", func(c *replacement) {
			c.former = "Odl"
			c.after.Signatures = []string{"New", "Old"}
			c.after.Accounts = nil
		}},
		{"billed segment", func(c *replacement) {
			c.former = "青禾"
			c.before.Signatures = []string{"青禾"}
		}},
		{"longer than 【青禾】", func(c *replacement) {
			c.before = &configs.Policy{FormerSignatures: []configs.FormerSignature{{Name: "Old", Use: "青禾"}}}
			c.after.Accounts = nil
		}},
	} {
		cloud := catalog.Status{Registrations: map[string][]provider.Registration{}}
		cloud.Signatures = []provider.CatalogSignature{{Name: "New", State: provider.AuditPassed}}
		for _, carrier := range provider.Carriers() {
			cloud.Registrations["New"] = append(cloud.Registrations["New"], provider.Registration{Carrier: carrier, State: provider.RegistrationDone})
		}
		c := replacement{words: wording.Languages()[wording.English], catalogs: []catalog.Status{cloud}, former: "Old", use: "New"}
		c.before = &configs.Policy{Signatures: []string{"Old"}}
		c.after = &configs.Policy{
			Signatures: []string{"New"},
			Templates:  []configs.Template{{Code: "SMS_1"}},
			Routes:     []configs.Route{{Name: "main", Kind: configs.KindDysmsapi}},
			Accounts:   []configs.Account{{SystemID: "shop"}, {SystemID: "bank", Signatures: []string{"Other"}}},
		}
		tt.change(&c)
		got := c.warnings()
		if len(got) != min(len(tt.want), 1) || !strings.Contains(strings.Join(got, ""), tt.want) {
			t.Errorf("got %q, want only %q", got, tt.want)
		}
	}
}

func TestOnePairOfBracketsIsRemoved(t *testing.T) {
	for want, forms := range map[string][]string{
		"青禾":        {"青禾", "【青禾】", "【青禾", " [ 青禾 ] ", "［青禾］", "(青禾)", "（青禾）"},
		"青禾（华东）":    {"青禾（华东）", "[青禾（华东）]", "（青禾（华东））"},
		"（新）青禾（华东）": {"（新）青禾（华东）"},
		"[青禾]":      {"[[青禾]]", "【[青禾]】"},
		"[青禾":       {"[青禾"},
		"青":         {"青"},
		"":          {"", "[]"},
	} {
		for _, typed := range forms {
			if got := bareSignature(typed); got != want {
				t.Errorf("bareSignature(%q) = %q, want %q", typed, got, want)
			}
		}
	}
}
