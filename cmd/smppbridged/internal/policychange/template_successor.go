package policychange

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	"smppbridge/bridge/catalog"
	"smppbridge/bridge/counterpart"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/templatecheck"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
)

// formerTemplatesVersion is the first cluster version that knows former_templates.
const formerTemplatesVersion = 11

// errFormerTemplate marks a policy file that checkFormerTemplates has refused.
var errFormerTemplate = errors.New("former_templates")

// A succession decides which template may replace another one.
type succession struct {
	service  *Service
	doc      *configs.Policy
	catalogs []catalog.Status
	former   *configs.Template
	accounts []string // may use the former template
}

// choose returns the code that TemplateRemoval.Use asks for, or "" for no replacement.
func (c *succession) choose(use string) (string, error) {
	switch {
	case use == "":
		return "", nil
	case use != adminapi.UseSuccessor:
		return use, c.check(use)
	case !c.isWithdrawn(c.former):
		return "", nil
	}
	var refusal error
	for _, code := range c.candidates() {
		err := c.check(code)
		if err == nil {
			return code, nil
		}
		refusal = cmp.Or(refusal, err)
	}
	return "", refusal
}

// candidates returns the approved templates with the former one's wording. Those with its variable
// names come first, and among them those of the policy.
func (c *succession) candidates() []string {
	var equal, renamed []string
	add := func(code, text string) {
		if text == c.former.Approved() {
			equal = append(equal, code)
		} else {
			renamed = append(renamed, code)
		}
	}
	hasWording := func(text string) bool { return templatecheck.SameWording(text, c.former.Approved()) }
	for i := range c.doc.Templates {
		t := &c.doc.Templates[i]
		if hasWording(t.Approved()) && !c.isWithdrawn(t) {
			add(t.Code, t.Approved())
		}
	}
	for _, account := range c.catalogs {
		for _, t := range account.Templates {
			if account.Kind == "" && t.State.Passed() && hasWording(t.Text) {
				add(t.Code, t.Text)
			}
		}
	}
	return append(equal, renamed...)
}

// check returns the reason why a template cannot be the successor.
func (c *succession) check(code string) error {
	refuse := func(cause string, args ...string) error {
		return Refuse(http.StatusConflict, "use", cause, append([]string{shorten(code)}, args...)...)
	}
	next := templateIn(c.doc, code)
	listed, _ := c.service.approval(code)
	variables := configs.VariableNames(c.former.Approved())
	getsNoValue := func(name string) bool { return !slices.Contains(variables, name) }
	switch {
	case next == c.former:
		return Refuse(http.StatusBadRequest, "use", "successor_same")
	case c.service.Store.ClusterVersion() < formerTemplatesVersion:
		return refuse("successor_version", c.former.Code)
	case slices.ContainsFunc(configs.VariableNames(listed.Text), getsNoValue):
		return refuse("successor_variables", c.former.Code, c.former.Approved())
	case next == nil:
		return refuse("successor_missing", c.former.Code)
	case c.isWithdrawn(next):
		return refuse("successor_unapproved")
	}
	if err := checkAlike(c.doc, c.former, next); err != nil {
		return err
	}
	allowed, _ := adminapi.TemplateOf(c.doc, code)
	var lacking []string
	for i := range c.doc.Accounts {
		a := &c.doc.Accounts[i]
		switch {
		case !slices.Contains(c.accounts, a.SystemID):
		case !slices.Contains(allowed.Accounts, a.SystemID):
			lacking = append(lacking, a.SystemID)
		case c.losesRoutes(a, next):
			return refuse("successor_route", a.SystemID)
		}
	}
	if len(lacking) > 0 {
		return refuse("successor_accounts", c.former.Code, strings.Join(lacking, ", "))
	}
	return nil
}

// isWithdrawn reports whether the provider has deleted a template, or lists it without an approval.
func (c *succession) isWithdrawn(t *configs.Template) bool {
	if listed, _ := c.service.approval(t.Code); listed.State != "" {
		return !listed.State.Passed()
	}
	return slices.ContainsFunc(c.doc.Routes, func(r configs.Route) bool { return c.offers(&r, t) && c.lacks(&r, t) })
}

// losesRoutes reports whether an account has a route for the former template, but none that can send next.
func (c *succession) losesRoutes(a *configs.Account, next *configs.Template) bool {
	hadRoute := false
	for i := range c.doc.Routes {
		r := &c.doc.Routes[i]
		if !r.Serves(a) {
			continue
		}
		if c.offers(r, next) && !c.lacks(r, next) {
			return false
		}
		hadRoute = hadRoute || c.offers(r, c.former)
	}
	return hadRoute
}

// offers reports whether the policy allows a template on a route.
func (c *succession) offers(r *configs.Route, t *configs.Template) bool {
	isListed := len(r.Templates) == 0 || slices.Contains(r.Templates, t.Code)
	return isListed && counterpart.Usable(c.doc, r.Kind, t)
}

// lacks reports whether a route's provider account cannot send a template.
func (c *succession) lacks(r *configs.Route, t *configs.Template) bool {
	return r.HasCatalog() && slices.ContainsFunc(c.catalogs, func(account catalog.Status) bool {
		return account.Account == r.Account && account.Lacking.Templates[t.Code] != ""
	})
}

// checkFormerTemplates applies checkAlike to the new and changed entries of any policy change.
func checkFormerTemplates(old, next *configs.Policy) error {
	for _, entry := range next.FormerTemplates {
		former := templateIn(old, old.CurrentTemplate(entry.Code))
		if former == nil || former.Code == entry.Use {
			continue
		}
		if err := checkAlike(next, former, templateIn(next, entry.Use)); err != nil {
			return err
		}
	}
	return nil
}

// checkAlike refuses a replacement that would change the words or the rules of queued messages.
func checkAlike(doc *configs.Policy, former, next *configs.Template) error {
	numbers := func(t *configs.Template) string {
		return cmp.Or(t.Numbers, doc.Classes[t.Class].Numbers, configs.NumbersMainland)
	}
	var setting string
	switch {
	case former.Text != next.Text:
		setting = "text"
	case former.Approved() != next.Approved():
		setting = "approved_text"
	case former.Class != next.Class:
		setting = "class"
	case numbers(former) != numbers(next):
		setting = "numbers"
	default:
		return nil
	}
	return adminapi.WithStatus(http.StatusConflict, textfile.Errorf(
		"%s cannot replace %s, because the setting %s differs; make it equal in the policy, or choose another template", next.Code, former.Code, setting))
}

// templateIn returns a template of a policy, or nil.
func templateIn(doc *configs.Policy, code string) *configs.Template {
	at := slices.IndexFunc(doc.Templates, func(t configs.Template) bool { return t.Code == code })
	if at < 0 {
		return nil
	}
	return &doc.Templates[at]
}
