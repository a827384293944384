package policychange

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.yaml.in/yaml/v3"
	"golang.org/x/sync/semaphore"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

func TestFirstHTTPAccountNeedsAListener(t *testing.T) {
	smppOnly, withHTTP := &configs.Policy{Accounts: make([]configs.Account, 1)}, &configs.Policy{Accounts: make([]configs.Account, 1)}
	withHTTP.Accounts[0].Bind.Types = []string{configs.BindHTTP}
	for name, c := range map[string]struct {
		listen    string
		old, next *configs.Policy
		want      int
	}{
		"first HTTP account":    {"", smppOnly, withHTTP, 1},
		"node has the listener": {":8775", smppOnly, withHTTP, 0},
		"no HTTP account":       {"", smppOnly, smppOnly, 0},
		"first CMPP account":    {"", smppOnly, &configs.Policy{Accounts: []configs.Account{{Protocol: configs.ProtocolCMPP}}}, 1},
		"later change":          {"", withHTTP, withHTTP, 0},
	} {
		if got := listenerWarnings(&configs.Node{API: configs.API{Listen: c.listen}}, c.old, c.next); len(got) != c.want {
			t.Errorf("%s: warnings = %q, want %d", name, got, c.want)
		}
	}
}

func TestEffectsOfAChange(t *testing.T) {
	const doc = `
signatures: [S]
templates: [{code: T}]
routes: [{name: r, qps: 1}]
queues: [{name: q}]
dialects: [{name: k, like: kannel}]
accounts:
  - {system_id: a, webhook: "https://127.0.0.1/a", dialects: [k], message_id: dec10}
  - {system_id: b, protocol: cmpp}`
	// The three parts are the key that needs an admin, the accounts to check for waiting messages, and the warnings.
	for _, tt := range []struct{ old, next, want, wantBack string }{
		{"qps: 1", "qps: 2", "routes [a b] []", ""},
		{"name: r", "name: s", "routes [a b] [route r is removed]", "routes [a b] [route s is removed]"},
		{"{code: T}", "", " [a b] [template T is removed]", " [a b] []"},
		{"[S]", "[]", " [a b] []", ""},
		{"{name: q}", "", "queues [] []", ""},
		{"name: q", "name: p", "queues [] []", ""},
		{"1/a", "1/b", "webhook [a] []", ""},
		{"{name: k, like: kannel}", "", "dialects [] []", ""},
		{"[k]", "[]", "dialects [a] []", ""},
		{"[k]", "[j]", "dialects [a] []", ""},
		{"protocol: cmpp", "", " [b] []", "protocol [b] []"},
		{"dec10", "hex8", " [a] []", ""},
		{"dec10", "hex10", " [a] [account a changes its message_id format, so its client can get an id a second time]", ""},
	} {
		var a, b configs.Policy
		if err := errors.Join(yaml.Unmarshal([]byte(doc), &a), yaml.Unmarshal([]byte(strings.Replace(doc, tt.old, tt.next, 1)), &b)); err != nil {
			t.Fatal(err)
		}
		effects := func(old, next *configs.Policy) string {
			return fmt.Sprint(adminKey(old, next), " ", affectedAccounts(old, next), append(removalWarnings(old, next), idWarnings(old, next)...))
		}
		if got, want := effects(&a, &b)+"|"+effects(&b, &a), tt.want+"|"+cmp.Or(tt.wantBack, tt.want); got != want {
			t.Errorf("%s to %q and back: effects = %q, want %q", tt.old, tt.next, got, want)
		}
	}
}

func TestOnlyAnApprovedTemplateWithATextIsAdded(t *testing.T) {
	for state, text := range map[provider.AuditState]string{provider.AuditPending: "x", provider.AuditRejected: "x", provider.AuditPassed: ""} {
		d := draft{old: &configs.Policy{}}
		if err := d.addTemplate(adminapi.Template{Code: "T", Text: text}, "", state, nil); adminapi.StatusOf(err) != 409 {
			t.Errorf("state %s, text %q: error = %v, want status 409", state, text, err)
		}
	}
}

func TestAddedCodeForAbroadKeepsItsNumbers(t *testing.T) {
	approved := provider.CatalogTemplate{Type: configs.ClassInternational, Text: "Your verification code is ${code}."}
	entry := TemplateFor(&approved, adminapi.TemplateChoice{Template: "SMS_2"})
	d := draft{old: &configs.Policy{}, text: "templates:\n  - {code: SMS_1, text: a, class: notice}\n"}
	added := adminapi.Template{Code: "SMS_2", Text: approved.Text}
	err := d.addTemplate(added, policytext.TemplateEntry(&entry), provider.AuditPassed, nil)
	p, parseErr := configs.ParsePolicy("new", []byte(d.text))
	if err != nil || parseErr != nil || p.Templates[1].Class != configs.ClassOTP || p.Templates[1].Numbers != configs.NumbersInternational {
		t.Errorf("errors = %v, %v; policy:\n%s", err, parseErr, d.text)
	}
}

func TestMemberChecksTheCredentialsOfQueues(t *testing.T) {
	s := &Service{Options: Options{Config: &configs.Node{}}}
	if answer, err := s.answerCheck(t.Context(), "", []byte(`{"Queues":["absent"]}`)); err != nil || !strings.Contains(string(answer), "absent") {
		t.Errorf("answer = %s, error = %v; want a fault that names the credentials", answer, err)
	}
}

func TestAPromotionCannotGetTheClassOTP(t *testing.T) {
	entry := TemplateFor(&provider.CatalogTemplate{Type: configs.ClassPromotion}, adminapi.TemplateChoice{KeepOTP: true})
	if entry.Class != configs.ClassPromotion {
		t.Errorf("class = %s, want promotion, so that opt-outs apply", entry.Class)
	}
}

func TestWaitForAnotherChangeEndsWithItsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy := &Service{checking: semaphore.NewWeighted(0), editing: semaphore.NewWeighted(0)}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, editErr := busy.AddAccount(ctx, adminapi.NewAccount{Account: "shop"})
		_, checkErr := busy.check(ctx, adminapi.PolicyRequest{}, adminapi.PolicyCommand{})
		if !errors.Is(editErr, context.DeadlineExceeded) || !errors.Is(checkErr, context.DeadlineExceeded) {
			t.Errorf("errors = %v and %v, want the end of the request", editErr, checkErr)
		}
	})
}
