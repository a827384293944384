package configs

import (
	"fmt"
	"strings"
	"testing"
)

func TestFormerSignatures(t *testing.T) {
	for _, tt := range []struct{ entries, want string }{
		{`{name: App, use: Bank}, {name: Shop, use: Bank}`, "<nil>"},
		{`{name: Card, use: Bank}`, `[0].name: "Card" is also in signatures`},
		{`{name: App, use: Bank}, {name: App, use: Card}`, `[1].name: "App" is already in the list`},
		{`{name: 【App】, use: Bank}`, `[0].name: "【App】" is not a SignName`},
		{`{use: Bank}`, `[0].name: "" is not a SignName`},
		{`{name: App, use: Shop}, {name: Shop, use: Bank}`, `[0].use: "Shop" is itself a former signature`},
		{`{name: App, use: Shop}`, `[0].use: "Shop" is not in signatures`},
		{`{name: App}`, `[0].use: "" is not in signatures`},
	} {
		_, err := ParsePolicy("policy", []byte("signatures: [Bank, Card]\nformer_signatures: ["+tt.entries+"]"))
		if !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: got %v, want %s", tt.entries, err, tt.want)
		}
	}
}
