package console

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/configs"
)

// otherPages are the pages whose verdicts come from request.judge.
var otherPages = map[string]func(*request) error{
	"/nodes": nodesPage, "/routes": routesPage, "/policy": policyPage, "/templates": templatesPage,
	"/templates/T": func(r *request) error {
		r.SetPathValue("code", "T")
		return templatePage(r)
	},
}

// verdictOf returns the verdict of one of otherPages, without its checks.
func (s site) verdictOf(t *testing.T, path string) string {
	t.Helper()
	answers := map[string]string{
		"/v1/templates": `{"templates":[{"code":"T"}]}`, "/v1/templates/T": `{"code":"T"}`, "/v1/brakes": `{}`,
		"/v1/catalog": `{}`, "/v1/policy/history": `{"versions":[{"version":1}]}`, "/v1/policy/trial": `{}`,
	}
	maps.Copy(answers, s.answers)
	s.answers = answers
	return verdictHeader.FindString(s.open(t, path))
}

func TestAProblemIsTheVerdictOfItsPage(t *testing.T) {
	for _, a := range alerts.All() {
		for _, c := range a.Conditions {
			problems := problemsOf(c)
			own := problemURL(problems.Problems[0])
			sentence, _ := problems.Problems[0].In("en")
			for path := range otherPages {
				header, what := site{problems: problems}.verdictOf(t, path), c.ID()+" on "+path
				if !strings.HasPrefix(own, path) {
					wantTexts(t, what, header, `"verdict ok"`, "!go big")
					continue
				}
				wantTexts(t, what, header, sentence, a.Runbook(), `!"verdict ok"`, `!big" href="`+path+`"`)
				if n := strings.Count(header, "go big"); n != 1 {
					t.Errorf("%s: %d blue buttons, want 1", what, n)
				}
			}
		}
	}
}

func TestVerdictsOfTheOtherPages(t *testing.T) {
	paused := problemsNamed("Braked")
	paused.Problems[0].Kind, paused.Problems[0].Object = adminapi.KindRoute, "r"
	answering := func(path, answer string) site { return site{answers: map[string]string{path: answer}} }
	approved := func(text string) string {
		return `{"accounts":[{"templates":[{"code":"T","state":"passed","text":"` + text + `"}]}]}`
	}
	signature := func(state, otherAccounts string) map[string]string {
		first := `{"templates":[{"code":"T","state":"passed"}],"lacking":{"signatures":{"S":"` + state + `"}}}`
		return map[string]string{"/v1/catalog": `{"accounts":[` + first + otherAccounts + `]}`}
	}
	const (
		hasS     = `,{"signatures":[{"name":"S","state":"passed"}]}`
		hasT     = `,{"templates":[{"code":"T","state":"passed"}]}`
		rejectsT = `,{"templates":[{"code":"T","state":"rejected"}]}`
		lacksS   = `,{"templates":[{"code":"T","state":"passed"}],"lacking":{"signatures":{"S":"pending"}}}`
	)
	lacksSignature := signature("withdrawn", hasS)
	withdrawn := problemsNamed("TemplateWithdrawn")
	withdrawn.Problems[0].Object = ""
	ended := func(delivered, failed int64) string {
		sums := journal.Sums{Accepted: delivered + failed, Ended: delivered + failed, Delivered: delivered, Failed: failed}
		return encoded(t, journal.Counts{Total: sums, Groups: []journal.Group{{Sums: sums}}})
	}
	for name, tt := range map[string]struct {
		site site
		path string
		want []string
	}{
		"a paused route":        {site{problems: paused}, "/routes", []string{`action="/resume"`, `name="name" value="r"`}},
		"a viewer":              {site{problems: paused, user: viewer}, "/routes", []string{`class="ask"`, "!/resume"}},
		"unknown problems":      {site{problems: adminapi.Problems{Unanswered: []string{"n2"}}}, "/nodes", []string{`"verdict dim"`}},
		"a newly silent node":   {answering("/v1/cluster", `{"members":[{"node":"n1","heard_ms":-1}]}`), "/nodes", []string{`"verdict bad"`, "0 of 1"}},
		"a newly open circuit":  {answering("/v1/routes", `{"routes":[{"route":"r","circuit":"open"}]}`), "/routes", []string{`"verdict warn"`, "0 of 1"}},
		"one success of two":    {answering("/v1/routes", `{"routes":[{"route":"r","circuit":"half-open"}]}`), "/routes", []string{`"verdict ok"`, "!0 of 1"}},
		"unknown routes":        {answering("/v1/routes", `?`), "/routes", []string{`"verdict warn"`, `href="/nodes"`}},
		"no template":           {answering("/v1/templates", `{}`), "/templates", []string{`"verdict dim"`}},
		"a new pause, the list": {answering("/v1/brakes", `{"brakes":[{"kind":"template","name":"T"}]}`), "/templates", []string{`"verdict warn"`, `href="/templates/T"`}},
		"a new pause":           {answering("/v1/brakes", `{"brakes":[{"kind":"template","name":"T"}]}`), "/templates/T", []string{`"verdict warn"`, "paused"}},

		"unknown pauses, the list": {answering("/v1/brakes", `?`), "/templates", []string{`"verdict dim"`}},
		"unknown pauses":           {answering("/v1/brakes", `?`), "/templates/T", []string{`"verdict dim"`}},
		"an unknown trial":         {answering("/v1/policy/trial", `?`), "/policy", []string{`"verdict dim"`}},
		"nothing delivered":        {answering("/v1/messages/count", ended(0, 4)), "/templates/T", []string{`"verdict dim"`, "0.0% delivered"}},
		"one delivered":            {answering("/v1/messages/count", ended(1, 3)), "/templates/T", []string{`"verdict ok"`, "25.0% delivered"}},
		"a lacking variable":       {answering("/v1/catalog", approved("${a}")), "/templates/T", []string{`"verdict warn"`, "lacks a variable"}},
		"the same, the list":       {answering("/v1/catalog", approved("${a}")), "/templates", []string{`"verdict warn"`, `href="/templates/T"`}},
		"only other words":         {answering("/v1/catalog", approved("a")), "/templates/T", []string{`"verdict ok"`}},

		"a limited user, the list":  {site{user: limitedOperator}, "/templates", []string{`"verdict dim"`, "withdrawn an approval"}},
		"a limited user":            {site{user: limitedOperator}, "/templates/T", []string{`"verdict dim"`, "withdrawn an approval"}},
		"a limited user's failure":  {site{user: limitedOperator, answers: map[string]string{"/v1/messages/count": ended(0, 1)}}, "/templates/T", []string{"0.0% delivered", "withdrawn an approval"}},
		"a limited user's delivery": {site{user: limitedOperator, answers: map[string]string{"/v1/messages/count": ended(1, 0)}}, "/templates/T", []string{`"verdict ok"`}},

		"a withdrawn signature":        {site{problems: withdrawn, answers: lacksSignature}, "/templates/T", []string{`"verdict dim"`, "the signature S,", `href="/templates"`}},
		"a signature of another route": {site{answers: lacksSignature}, "/templates/T", []string{`"verdict ok"`}},
		"a deleted signature":          {site{problems: withdrawn, answers: signature("absent", "")}, "/templates/T", []string{`"verdict dim"`}},
		"another provider's signature": {site{problems: withdrawn, answers: signature("absent", hasS)}, "/templates/T", []string{`"verdict ok"`}},
		"an empty other provider":      {site{problems: withdrawn, answers: signature("absent", ",{}")}, "/templates/T", []string{`"verdict dim"`}},
		"a spare provider":             {site{problems: withdrawn, answers: signature("withdrawn", hasT+lacksS)}, "/templates/T", []string{`"verdict ok"`}},
		"a spare without approval":     {site{problems: withdrawn, answers: signature("withdrawn", rejectsT)}, "/templates/T", []string{`"verdict dim"`}},
		"another problem of templates": {site{problems: problemsNamed("TemplateVariablesDiffer"), answers: lacksSignature}, "/templates/T", []string{`"verdict ok"`}},
		"another withdrawn template":   {site{problems: withdrawn, answers: map[string]string{"/v1/catalog": approved("a")}}, "/templates/T", []string{`"verdict ok"`}},
	} {
		wantTexts(t, name, tt.site.verdictOf(t, tt.path), tt.want...)
	}
}

func TestOnlyACompleteResendIsGreen(t *testing.T) {
	for answer, want := range map[string]state{
		`{"count":2}`:                         stateFine,
		`{"count":0}`:                         stateWaits,
		`{"count":0,"skipped":{"resent":2}}`:  stateWaits,
		`{"count":1,"skipped":{"no_text":1}}`: stateWaits,
		`{"count":1,"left":{"budget":1}}`:     stateNeedsYou,
		`{"count":0,"left":{"budget":2}}`:     stateNeedsYou,
		`{"count":2,"missing":[{}]}`:          stateWaits,
		`{"count":2,"behind_seconds":90}`:     stateWaits,
	} {
		for i, serve := range []func(*request) error{resendMessages, redeliverReceipts, resendForTemplate} {
			r, out := requestWith(t, "count=2&confirm=2&ended_by=2026-01-05T00:00:00Z", nil, http.StatusOK)
			r.console.cfg.API = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) })
			if err := serve(r); err != nil {
				t.Fatal(err)
			}
			wantTexts(t, fmt.Sprint("form ", i, " after ", answer), verdictHeader.FindString(out.Body.String()), `"verdict `+string(want))
		}
	}
}

func TestAChangeIsInForceOnlyWhenAllNodesConfirm(t *testing.T) {
	for answer, want := range map[string][]string{
		adminapi.PolicyInForce: {`"verdict ok"`, "version 2 is active"},
		"not reached":          {`"verdict dim"`, "have not confirmed", "!version 2 is active"},
	} {
		var v doneView
		v.Version, v.Diff, v.Nodes = 2, "+a", map[string]string{"n2": answer}
		r, out := requestWith(t, "", nil, http.StatusOK)
		if err := r.showDone(v); err != nil {
			t.Fatal(err)
		}
		wantTexts(t, answer, out.Body.String(), want...)
	}
}

func TestADryRunIsNotGreen(t *testing.T) {
	for route, want := range map[string]state{"mainland": stateFine, configs.RouteDryRun: stateWaits} {
		if got := recordState(journal.Record{State: journal.StateDelivered, Route: route}); got != want {
			t.Errorf("state of a message delivered by %s = %s, want %s", route, got, want)
		}
	}
}

func TestMarkedVariablesStayText(t *testing.T) {
	if got, want := string(markVariables("<i>${a<b}")), "&lt;i&gt;<var>${a&lt;b}</var>"; got != want {
		t.Errorf("marked text = %s, want %s", got, want)
	}
}
