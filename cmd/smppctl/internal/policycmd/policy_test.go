package policycmd

import (
	"strings"
	"testing"

	"smppbridge/configs"
)

func TestCompileRefusesToShortenACode(t *testing.T) {
	for text, wantRefusal := range map[string]bool{"验证码是${v}": true, "告警：${v}": false} {
		p, err := configs.ParsePolicy("policy", []byte(`
signatures: [测试]
templates: [{code: SMS_1, class: notice, text: "`+text+`", vars: {v: {shorten: true}}}]
routes: [{name: main, endpoint: "127.0.0.1:1"}]
`))
		if err != nil {
			t.Fatal(err)
		}
		_, err = Compile(p)
		if refused := err != nil; refused != wantRefusal || refused && !strings.Contains(err.Error(), "only for free text") {
			t.Errorf("%s: error = %v", text, err)
		}
	}
}
