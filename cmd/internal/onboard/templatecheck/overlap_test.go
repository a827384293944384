package templatecheck

import (
	"context"
	"errors"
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

func TestTakeover(t *testing.T) {
	const (
		plain  = `text: "${name}您好，欢迎入职。", class: notice`
		narrow = plain + ", vars: {name: {kind: name}}"
		abroad = plain + ", numbers: international"
	)
	entry := func(code int, settings string) string { return fmt.Sprintf("{code: SMS_%d, %s},", code, settings) }
	parse := func(templates, former string) *configs.Policy {
		p := policytext.Parse(fmt.Appendf(nil, "signatures: [青禾书店]\ntemplates: [%s]\nformer_templates: [%s]", templates, former))
		if len(p.Templates) == 0 {
			t.Fatalf("invalid templates: %s", templates)
		}
		p.Accounts = []configs.Account{{SystemID: "all"}}
		return p
	}
	for name, tt := range map[string]struct{ old, next, former, want string }{
		"lower code":                {entry(5, plain), entry(5, plain) + entry(4, plain), "", "SMS_4"},
		"lower code, stricter":      {entry(5, plain), entry(5, plain) + entry(4, narrow), "", "SMS_4"},
		"lower code, fewer numbers": {entry(5, plain+", numbers: any"), entry(5, plain+", numbers: any") + entry(4, plain), "", "SMS_4"},
		"lower code, other numbers": {entry(5, plain), entry(5, plain) + entry(4, abroad), "", ""},
		"higher code, stricter":     {entry(5, plain), entry(5, plain) + entry(6, narrow), "", ""},
		"stored pair":               {entry(5, plain) + entry(4, narrow), entry(5, plain) + entry(4, narrow), "", ""},
		"successor in a pair":       {entry(5, plain) + entry(4, narrow), entry(5, plain) + entry(3, narrow), "{code: SMS_4, use: SMS_3}", ""},
		"successor turns the pair":  {entry(5, plain) + entry(6, narrow), entry(5, plain) + entry(3, narrow), "{code: SMS_6, use: SMS_3}", "SMS_3"},
	} {
		if _, by, err := Takeover(t.Context(), parse(tt.old, ""), parse(tt.next, tt.former)); by != tt.want || err != nil {
			t.Errorf("%s: the texts go to %q, error %v; want %q", name, by, err, tt.want)
		}
	}
}

// copiesOfAWording returns a policy in which each account has its own copy of one wording.
func copiesOfAWording(accounts int) *configs.Policy {
	p := policytext.Parse([]byte(`{signatures: [青禾书店], templates: [{code: SMS_1, text: "${name}您好，欢迎入职。", class: notice}]}`))
	entry := p.Templates[0]
	p.Templates = nil
	for n := range accounts {
		entry.Code = fmt.Sprint("SMS_", 1000+n)
		p.Templates = append(p.Templates, entry)
		p.Accounts = append(p.Accounts, configs.Account{SystemID: fmt.Sprint("c", n), Templates: []string{entry.Code}})
	}
	return p
}

func TestTakeoverAmongCopies(t *testing.T) {
	for name, tt := range map[string]struct {
		account    string
		templates  []string
		code, want string
	}{
		"a new account with all copies": {"new", nil, "", ""},
		"a higher code":                 {"c7", []string{"SMS_1007", "SMS_1008"}, "", ""},
		"a lower code":                  {"c7", []string{"SMS_1007", "SMS_1006"}, "SMS_1007", "SMS_1006"},
		"a lower code instead":          {"c7", []string{"SMS_1006"}, "", ""},
		"all copies":                    {"c7", nil, "SMS_1007", "SMS_1000"},
	} {
		next := copiesOfAWording(200)
		next.Accounts[7] = configs.Account{SystemID: tt.account, Templates: tt.templates}
		if code, by, err := Takeover(t.Context(), copiesOfAWording(200), next); code != tt.code || by != tt.want || err != nil {
			t.Errorf("%s: got %q, %q, %v; want %q, %q", name, code, by, err, tt.code, tt.want)
		}
	}
}

func TestTakeoverGrowsWithThePolicy(t *testing.T) {
	allocations := func(accounts int) float64 {
		old, next := copiesOfAWording(accounts), copiesOfAWording(accounts)
		next.Accounts = append(next.Accounts, configs.Account{SystemID: "new"})
		return testing.AllocsPerRun(1, func() { _, _, _ = Takeover(t.Context(), old, next) })
	}
	if small, large := allocations(20), allocations(200); large > 15*small {
		t.Errorf("allocations = %v for 20 accounts and %v for 200, want at most 15 times as many", small, large)
	}
}

func TestTakeoverEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := Takeover(ctx, copiesOfAWording(2), copiesOfAWording(2)); !errors.Is(err, context.Canceled) {
		t.Errorf("error = %v, want %v", err, context.Canceled)
	}
}
