package policychange

import (
	"slices"
	"testing"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

func TestSuccessorServesNoOtherAccount(t *testing.T) {
	doc := policytext.Parse([]byte(`
signatures: [青禾书店]
templates:
  - {code: SMS_1, class: notice, text: "物业费${amount}元已出账。"}
  - {code: SMS_2, class: notice, text: "物业费${amount}元已出账。"}
  - {code: SMS_3, class: notice, text: "物业费${amount}元已出账。"}`))
	for name, tt := range map[string]struct{ own, other, want []string }{
		"no account has a list":          {nil, nil, []string{"SMS_1", "SMS_3"}},
		"both accounts list all":         {[]string{"SMS_1", "SMS_2", "SMS_3"}, []string{"SMS_1", "SMS_2", "SMS_3"}, []string{"SMS_1", "SMS_3"}},
		"the other lists its own copies": {[]string{"SMS_2"}, []string{"SMS_1", "SMS_3"}, nil},
		"only the other has a list":      {nil, []string{"SMS_3"}, []string{"SMS_1"}},
		"the other uses the lowest code": {[]string{"SMS_2"}, nil, []string{"SMS_3"}},
	} {
		doc.Accounts = []configs.Account{{SystemID: "own", Templates: tt.own}, {SystemID: "other", Templates: tt.other}}
		c := succession{doc: doc, former: templateIn(doc, "SMS_2")}
		if got := c.candidates(); !slices.Equal(got, tt.want) {
			t.Errorf("%s: candidates = %q, want %q", name, got, tt.want)
		}
	}
}
