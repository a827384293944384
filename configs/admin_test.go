package configs

import (
	"strings"
	"testing"
)

func TestHTTPIsComparable(t *testing.T) {
	n, err := ParseNode("n.yaml", []byte("http: {names: [], proxy: {from: []}, oidc: {roles: {}, accounts: {}}}"))
	if err != nil {
		t.Fatal(err)
	}
	if want := DefaultNode().HTTP; n.HTTP != want {
		t.Errorf("http = %+v, want %+v", n.HTTP, want)
	}
}

func TestInvalidAdminKeys(t *testing.T) {
	const oidc = "http:\n oidc:\n  issuer: https://id.example.com\n  "
	const groups = oidc + "roles: {ops: view, it: admin}\n  accounts: "
	for doc, key := range map[string]string{
		"http: {names: ['sms.example.com:443']}":          "http.names",
		"http: {names: sms.example.com}":                  "http.names",
		"http: {tls: {cert_file: c}}":                     "http.tls.key_file",
		"http: {tls: {key_file: k}}":                      "http.tls.cert_file",
		"http: {proxy: {from: [192.0.2.0/33]}}":           "http.proxy.from",
		"http: {insecure: maybe}":                         "http.insecure",
		"http: {oidc: {issuer: 'http://id.example.com'}}": "http.oidc.issuer",
		"http: {oidc: {issuer: '://'}}":                   "http.oidc.issuer",
		oidc + "client_id: ''":                            "http.oidc.client_id",
		oidc + "claim: ''":                                "http.oidc.claim",
		oidc + "roles: {}":                                "http.oidc.roles",
		oidc + "roles: {ops: root}":                       "http.oidc.roles",
		groups + "{other: [a]}":                           "http.oidc.accounts",
		groups + "{it: [a]}":                              "http.oidc.accounts",
		groups + "{ops: []}":                              "http.oidc.accounts",
		groups + "{ops: }":                                "http.oidc.accounts",
		groups + "{ops: ['']}":                            "http.oidc.accounts",
		groups + "{ops: [~]}":                             "http.oidc.accounts",
		"audit: {retention: 23h}":                         "audit.retention",
		"audit: {retention: 90000h}":                      "audit.retention",
	} {
		if _, err := ParseNode("n.yaml", []byte(doc)); err == nil || !strings.Contains(err.Error(), ": "+key) {
			t.Errorf("ParseNode(%q): error = %v, want an error about the key %s", doc, err, key)
		}
	}
}
