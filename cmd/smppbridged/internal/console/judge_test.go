package console

import (
	"maps"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/configs"
	"smppbridge/store/journal"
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
		"unknown routes":        {answering("/v1/routes", `?`), "/routes", []string{`"verdict warn"`, `href="/nodes"`}},
		"no template":           {answering("/v1/templates", `{}`), "/templates", []string{`"verdict dim"`}},
		"a new pause, the list": {answering("/v1/brakes", `{"brakes":[{"kind":"template","name":"T"}]}`), "/templates", []string{`"verdict warn"`, `href="/templates/T"`}},
		"a new pause":           {answering("/v1/brakes", `{"brakes":[{"kind":"template","name":"T"}]}`), "/templates/T", []string{`"verdict warn"`, "paused"}},
	} {
		wantTexts(t, name, tt.site.verdictOf(t, tt.path), tt.want...)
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
