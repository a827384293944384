package policy

import (
	"strings"
	"testing"

	"smppbridge/configs"
)

// An incoming SMS belongs to the account that lists its exact destination number, or else the
// longest prefix of that number. If no number matches, the SMS signature (sender name) decides,
// provided that only one account may use it.
func TestIncomingOwner(t *testing.T) {
	doc, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(incomingPolicy, "HASH", testHash)))
	if err != nil {
		t.Fatal(err)
	}
	p, err := compile(1, doc)
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ dest, sign, want string }{
		{"10690001", "", "bank"},
		{"106900011", "", "deep"}, // "bank" lists 10690001 only as an exact number, not as a prefix
		{"10690002", "", "bank"},
		{"1069000276", "", "bank"},
		{"1069000277", "", "deep"},
		{"10690002771", "", "deep"},
		{"1069", "", "deep"},
		{"106", "", ""},
		{"30690000", "商店", "shop"},
		{"10690001", "商店", "bank"}, // the number takes precedence over the signature
		{"30690000", "测试", ""},     // no owner, because three accounts may use this signature
		{"30690000", "别人", ""},
	} {
		got := ""
		if a := p.IncomingOwners.Find(tt.dest, tt.sign); a != nil {
			got = a.SystemID
		}
		if got != tt.want {
			t.Errorf("Find(%s, %q) = %q, want %q", tt.dest, tt.sign, got, tt.want)
		}
	}
}
