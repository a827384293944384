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
	const removeT = `big" href="/templates/T/remove"`
	template := func(state string) string { return `{"templates":[{"code":"T","state":"` + state + `"}]},` }
	for accounts, want := range map[string]string{
		rejectedSignature: `big" ` + replaceS,
		noSignature:       `big" ` + replaceS,
		template("withdrawn") + approvedSignature:                     removeT,
		template("pending") + approvedSignature:                       removeT,
		template("rejected") + template("passed") + approvedSignature: "!" + removeT,
	} {
		s := usingS(accounts)
		s.problems = problemsNamed("TemplateWithdrawn")
		wantTexts(t, "withdrawn: "+accounts, s.verdictOf(t, "/templates"), want, "template-withdrawn")
		s.problems = problemsNamed("TemplateBlocked")
		wantTexts(t, "blocked, the list: "+accounts, s.verdictOf(t, "/templates"), want)
		wantTexts(t, "blocked: "+accounts, s.verdictOf(t, "/templates/T"), want, "template-blocked")
		s.problems.Problems[0].Object = "Other"
		wantTexts(t, "another template: "+accounts, s.verdictOf(t, "/templates"), "!"+removeT)
		s.problems = problemsNamed("TemplateVariablesDiffer")
		wantTexts(t, "another alarm: "+accounts, s.verdictOf(t, "/templates"), "!"+removeT, "!"+replaceS)
	}
	wantTexts(t, "before any alarm", usingS(template("withdrawn")+approvedSignature).verdictOf(t, "/templates/T"), removeT)
}
