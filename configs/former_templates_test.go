package configs

import (
	"fmt"
	"strings"
	"testing"
)

func TestFormerTemplates(t *testing.T) {
	for entries, want := range map[string]string{
		`{code: SMS_1, use: SMS_3}, {code: SMS_2, use: SMS_3}`: "<nil>",
		`{code: SMS_1, use: SMS_3}, {code: SMS_1, use: SMS_3}`: `[1].code: "SMS_1" is already in the list`,
		`{code: SMS_1, use: SMS_2}, {code: SMS_2, use: SMS_3}`: `[0].use: "SMS_2" is not a template`,
		`{code: SMS_3, use: SMS_3}`:                            `[0].code: "SMS_3" is also in templates`,
		`{use: SMS_3}`:                                         `[0].code: "" is not a TemplateCode`,
	} {
		_, err := ParsePolicy("policy", []byte("templates: [{code: SMS_3, class: notice, text: Hello}]\nformer_templates: ["+entries+"]"))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", entries, err, want)
		}
	}
}
