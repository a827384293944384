package console

import "testing"

const (
	rejectedSignature = `{"signatures":[{"name":"S","state":"rejected","reason":"retired"}]}`
	approvedSignature = `{"account":"b","signatures":[{"name":"S","state":"passed"}]}`
	noSignature       = `{"heeds":true}`
	outdatedCatalog   = `{"heeds":false}`
	replaceS          = `href="/signatures/replace?signature=S"`
)

// usingS returns a site with the given catalogs, whose policy uses the signature S.
func usingS(accounts string) site {
	return site{answers: map[string]string{
		"/v1/catalog":   `{"routed_signatures":{"":["S"]},"accounts":[` + accounts + `]}`,
		"/v1/templates": `{"templates":[{"code":"T"}]}`,
		"/v1/brakes":    `{}`,
	}}
}

func TestTemplatesPageListsUnapprovedSignatures(t *testing.T) {
	const resubmitted = `{"signatures":[{"name":"S","state":"rejected"},{"name":"S","state":"passed"},{"name":"U","state":"pending"}]}`
	for accounts, want := range map[string][]string{
		rejectedSignature: {"retired", `big" ` + replaceS, "!not found at"},
		rejectedSignature + "," + approvedSignature: {"retired", replaceS, `"verdict ok"`},
		noSignature:                           {"not found at the provider", replaceS},
		noSignature + "," + approvedSignature: {"!Unapproved signatures"},
		outdatedCatalog:                       {"!Unapproved signatures"},
		resubmitted:                           {"【U】", "!【S】", "!?signature="},
	} {
		wantTexts(t, accounts, usingS(accounts).open(t, "/templates"), want...)
	}
	s := usingS(rejectedSignature)
	s.user = viewer
	wantTexts(t, "a viewer", s.open(t, "/templates"), "retired", `class="ask"`, "!"+replaceS)
	s.user = limitedOperator
	wantTexts(t, "a limited user", s.open(t, "/templates"), "!retired")
	s.problems = problemsNamed("TemplateBlocked")
	wantTexts(t, "a limited user, one template", s.verdictOf(t, "/templates/T"), "template-blocked", "!"+replaceS)
}

func TestAlarmsLeadToTheReplacement(t *testing.T) {
	const replaceT = `big" href="/templates/T/remove?use=find"`
	withdrawnT := usingS(approvedSignature)
	withdrawnT.answers["/v1/catalog"] = `{"withdrawn_templates":["T"],"accounts":[{"templates":[{"code":"T","state":"rejected"}]}]}`
	for name, tt := range map[string]struct {
		site
		want string
	}{
		"rejected signature": {usingS(rejectedSignature), `big" ` + replaceS},
		"absent signature":   {usingS(noSignature), `big" ` + replaceS},
		"withdrawn template": {withdrawnT, replaceT},
		"all are approved":   {usingS(approvedSignature), "!" + replaceT},
	} {
		s := tt.site
		s.problems = problemsNamed("TemplateWithdrawn")
		wantTexts(t, "withdrawn: "+name, s.verdictOf(t, "/templates"), tt.want, "template-withdrawn")
		s.problems = problemsNamed("TemplateBlocked")
		wantTexts(t, "blocked, the list: "+name, s.verdictOf(t, "/templates"), tt.want)
		wantTexts(t, "blocked: "+name, s.verdictOf(t, "/templates/T"), tt.want, "template-blocked")
		s.problems.Problems[0].Object = "Other"
		wantTexts(t, "another template: "+name, s.verdictOf(t, "/templates"), "!"+replaceT)
		s.problems = problemsNamed("TemplateVariablesDiffer")
		wantTexts(t, "another alarm: "+name, s.verdictOf(t, "/templates"), "!"+replaceT, "!"+replaceS)
	}
	wantTexts(t, "before any alarm", withdrawnT.verdictOf(t, "/templates/T"), replaceT)
}
