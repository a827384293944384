package policychange

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

// RemoveTemplate removes a template with its caps, and takes it out of the lists of accounts and
// routes. With a successor, it lists the template in former_templates. It refuses while a message
// may still need the template.
func (s *Service) RemoveTemplate(ctx context.Context, code string, req adminapi.TemplateRemoval) (adminapi.PolicyEdit, error) {
	req.EndWaiting = false
	words := wording.FromContext(ctx)
	var warnings []string
	command := adminapi.NewPolicyCommand(adminapi.CommandTemplateRemove, shorten(code))
	out, err := s.edit(ctx, req.EditOptions, command, func(d *draft) error {
		t, known := adminapi.TemplateOf(d.old, code)
		if !known {
			return Refuse(http.StatusNotFound, "", "template_unknown", shorten(code))
		}
		c := succession{service: s, doc: d.old, catalogs: s.Bridge.Catalogs(), former: templateIn(d.old, code), accounts: t.Accounts}
		use, err := c.choose(req.Use)
		if err != nil {
			return words.WithTranslation(err)
		}
		if use == "" {
			err = d.dropReferences(code)
		} else {
			d.redirectReferences(code, use)
			d.answer.Successor = use
			d.command = adminapi.NewPolicyCommand(adminapi.CommandTemplateReplace, code, use)
		}
		if err != nil {
			return err
		}
		if err := d.removeTemplate(code); err != nil || d.err != nil {
			return err
		}
		warnings = s.formerCodeWarnings(words, t, use)
		lacksSuccessor := req.Use == adminapi.UseSuccessor && use == "" && c.isWithdrawn(c.former)
		return s.checkUnsent(ctx, d, t, lacksSuccessor)
	})
	out.Warnings = append(out.Warnings, warnings...)
	return withoutWarning(ctx, out, templateRemoved(code)), err
}

// formerCodeWarnings names the pauses that will hold the successor's messages. Without a successor,
// it names the former codes that stop working together with t.
func (s *Service) formerCodeWarnings(words *wording.Language, t adminapi.Template, use string) (warnings []string) {
	if use == "" {
		for _, code := range t.Replaces {
			warnings = append(warnings, words.Text("template.remove.callers", code))
		}
		return warnings
	}
	codes := append([]string{t.Code, use}, t.Replaces...)
	pauses, _ := s.Bridge.Brakes() // The list of problems shows each pause too.
	for _, p := range pauses {
		if p.Kind == policy.PauseTemplate && slices.Contains(codes, p.Name) {
			warnings = append(warnings, words.Text("successor.paused", p.Name, use))
		}
	}
	return warnings
}

// settingsNaming returns the paths, within an account, of the settings whose value is the code.
func settingsNaming(a *configs.Account, code string) (paths []policytext.Path) {
	if a.FallbackTemplate == code {
		paths = append(paths, policytext.Path{"fallback_template"})
	}
	for id, named := range a.DefaultMsgIDs {
		if named == code {
			paths = append(paths, policytext.Path{"default_msg_ids", id})
		}
	}
	return paths
}

// dropReferences removes the former codes of a template. It refuses if an account's setting names the template.
func (d *draft) dropReferences(code string) error {
	for i := range d.old.Accounts {
		a := &d.old.Accounts[i]
		if paths := settingsNaming(a, code); len(paths) > 0 {
			return Refuse(http.StatusConflict, "", "template_in_key", a.SystemID, paths[0][0])
		}
	}
	for _, former := range d.old.FormerCodes(code) {
		d.keep(policytext.RemoveEntry(d.text, policytext.Path{"former_templates"}, former))
	}
	return nil
}

// redirectReferences makes a code, and the settings that name it, lead to its successor.
func (d *draft) redirectReferences(code, use string) {
	for i := range d.old.Accounts {
		a := &d.old.Accounts[i]
		for _, path := range settingsNaming(a, code) {
			d.keep(policytext.Set(d.text, append(policytext.Path{"accounts", a.SystemID}, path...), use))
		}
	}
	for _, former := range d.old.FormerCodes(code) {
		d.keep(policytext.Set(d.text, policytext.Path{"former_templates", former, "use"}, use))
	}
	d.keep(policytext.Append(d.text, policytext.Path{"former_templates"}, fmt.Sprintf("{code: %s, use: %s}", code, use)))
}

func (d *draft) removeTemplate(code string) error {
	for i := range d.old.Accounts {
		a := &d.old.Accounts[i]
		if !d.unlist(policytext.Path{"accounts", a.SystemID, "templates"}, a.Templates, code) {
			return Refuse(http.StatusConflict, "", "last_of_account", a.SystemID)
		}
	}
	for i := range d.old.Routes {
		r := &d.old.Routes[i]
		if !d.unlist(policytext.Path{"routes", r.Name, "templates"}, r.Templates, code) {
			return Refuse(http.StatusConflict, "", "last_of_route", r.Name)
		}
	}
	for _, c := range d.old.Caps {
		if c.Template == code {
			d.keep(policytext.RemoveEntry(d.text, policytext.Path{"caps"}, c.Name))
		}
	}
	d.keep(policytext.RemoveEntry(d.text, policytext.Path{"templates"}, code))
	return nil
}

// unlist takes a TemplateCode out of a list. It returns false if nothing would remain, because an
// empty list allows all templates.
func (d *draft) unlist(path policytext.Path, list []string, code string) bool {
	rest := slices.DeleteFunc(slices.Clone(list), func(other string) bool { return other == code })
	switch len(rest) {
	case len(list):
		return true
	case 0:
		return false
	}
	d.keep(policytext.Set(d.text, path, "["+strings.Join(rest, ", ")+"]"))
	return true
}
