package templatecheck

import (
	"fmt"
	"testing"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

func TestHidden(t *testing.T) {
	const (
		notice = `text: "${name}您好，欢迎入职。", class: notice`
		abroad = `text: "${name}您好，欢迎入职。", class: international`
		narrow = notice + ", vars: {name: {kind: name}}"
		hidden = "[{SMS_2 SMS_1 [all both] [old]}]"
	)
	accounts := []configs.Account{
		{SystemID: "old", Templates: []string{"SMS_1"}},
		{SystemID: "new", Templates: []string{"SMS_2"}},
		{SystemID: "both", Templates: []string{"SMS_1", "SMS_2"}},
		{SystemID: "all"},
	}
	for name, tt := range map[string]struct{ old, next, want string }{
		"same wording":          {notice, notice, hidden},
		"renamed variable":      {notice, `text: "${who}您好，欢迎入职。", class: notice`, hidden},
		"narrower variable":     {notice, narrow, hidden},
		"wider variable":        {narrow, notice, "[]"},
		"other wording":         {notice, `text: "${name}您好，欢迎光临。", class: notice`, "[]"},
		"catch-all":             {`text: "${content}", class: notice`, notice, "[]"},
		"numbers of the class":  {notice, abroad, "[]"},
		"own numbers":           {notice + ", numbers: international", abroad, hidden},
		"old one goes anywhere": {notice + ", numbers: any", abroad, hidden},
		"new one goes anywhere": {notice, notice + ", numbers: any", "[]"},
	} {
		p := policytext.Parse(fmt.Appendf(nil, "signatures: [青禾书店]\ntemplates: [{code: SMS_1, %s}, {code: SMS_2, %s}]", tt.old, tt.next))
		if len(p.Templates) != 2 {
			t.Fatalf("%s: the policy is invalid", name)
		}
		p.Accounts = accounts
		for _, code := range []string{"SMS_1", "SMS_2"} {
			if got := fmt.Sprint(Hidden(p, code)); got != tt.want {
				t.Errorf("%s: pairs of %s = %s, want %s", name, code, got, tt.want)
			}
		}
		p.Accounts = accounts[:2]
		if got := Hidden(p, "SMS_2"); got != nil {
			t.Errorf("%s: pairs = %v, although no account has both templates", name, got)
		}
	}
}
