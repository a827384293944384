package configs

import "testing"

func TestReservedDialectPaths(t *testing.T) {
	for path, reserved := range map[string]bool{
		"/api/": true, "/readyz": true, "/api/sms/": true, "/api/sms/x": true, "/api/manual/en": true,
		"/api": false, "/api/send/": false, "/api/sms": false, "/api/sms.php": false, "/readyz/x": false,
	} {
		_, err := ParsePolicy("test", []byte("routes: [{name: main}]\ndialects: [{name: d, path: "+path+"}]"))
		if (err != nil) != reserved {
			t.Errorf("%s: error = %v, want one: %t", path, err, reserved)
		}
	}
}

func TestDialectWithoutRefNeedsDedupe(t *testing.T) {
	p := &Policy{
		Dialects: []Dialect{{Name: "plain"}, {Name: "ref", Fields: DialectFields{Ref: "serial"}}},
		Accounts: []Account{{Dialects: []string{"ref"}}, {Dialects: []string{"plain"}, Dedupe: 1}, {}, {Dialects: []string{"ref", "plain"}}},
	}
	if w := texts(p.WarningErrors()); len(w) != 1 || w[0][:18] != "accounts[3].dedupe" {
		t.Errorf("warnings = %q, want one for accounts[3].dedupe", w)
	}
}
