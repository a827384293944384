package policychange

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
)

// maxTemplateAccounts limits the time of AddTemplate, which reads the document again for each account.
const maxTemplateAccounts = 50

const askWithin = 45 * time.Second // timeout for fetching the catalogs

// AddTemplate adds a template that Alibaba Cloud has approved, and lets accounts use it. If the
// policy already has the template, only the accounts change.
func (s *Service) AddTemplate(ctx context.Context, req adminapi.NewTemplate) (adminapi.PolicyEdit, error) {
	if len(req.Accounts) > maxTemplateAccounts {
		return adminapi.PolicyEdit{}, Refuse(http.StatusBadRequest, "accounts", "many_accounts", strconv.Itoa(maxTemplateAccounts))
	}
	if len(req.Signatures) > maxTemplateAccounts {
		return adminapi.PolicyEdit{}, Refuse(http.StatusBadRequest, "signatures", "many_signatures", strconv.Itoa(maxTemplateAccounts))
	}
	code := strings.TrimSpace(textfile.Fold(req.Template))
	isApproved := func() bool {
		t, _ := s.approval(code)
		return t.State.Passed()
	}
	if _, known := adminapi.TemplateOf(policytext.Parse(s.Store.Policy().Doc), code); !known {
		if err := s.askProvider(ctx, code, isApproved); err != nil {
			return adminapi.PolicyEdit{}, err
		}
	}
	command := adminapi.NewPolicyCommand(adminapi.CommandTemplateAdd, shorten(code))
	return s.edit(ctx, req.EditOptions, command, func(d *draft) error {
		approved, cloudAccounts := s.approval(code)
		t, known := adminapi.TemplateOf(d.old, code)
		if !known {
			class, numbers := policytext.TemplateClass(&approved)
			t = adminapi.Template{Code: code, Text: approved.Text, Class: class}
			if err := d.addTemplate(t, templateEntry(t, numbers, req), approved.State, cloudAccounts); err != nil {
				return err
			}
		}
		for _, name := range slices.Compact(slices.Sorted(slices.Values(req.Signatures))) {
			if _, err := s.allowSignature(d, name, req.Accounts); err != nil {
				return err
			}
		}
		for _, id := range req.Accounts {
			if _, err := d.account(id); err != nil {
				return err
			}
		}
		t.Accounts = nil
		for i := range d.old.Accounts {
			switch a := &d.old.Accounts[i]; {
			case len(a.Templates) == 0 || slices.Contains(a.Templates, code):
				t.Accounts = append(t.Accounts, a.SystemID)
			case len(d.old.Accounts) == 1 || slices.Contains(req.Accounts, a.SystemID):
				t.Accounts = append(t.Accounts, a.SystemID)
				d.keep(policytext.Append(d.text, policytext.Path{"accounts", a.SystemID, "templates"}, policytext.Quote(code)))
			}
		}
		d.answer.Template, d.answer.Name = &t, approved.Name
		return nil
	})
}

// askProvider fetches the catalogs again, unless they have the approval of a template or signature.
// It fails if a refusal would rest on an old catalog.
func (s *Service) askProvider(ctx context.Context, name string, isApproved func() bool) error {
	if isApproved() {
		return nil
	}
	if err := s.RefreshCatalogs(ctx); err != nil && !isApproved() {
		return Refuse(http.StatusConflict, "", "not_asked", shorten(name), err.Error())
	}
	return nil
}

// RefreshCatalogs fetches Alibaba Cloud's templates and signatures now.
func (s *Service) RefreshCatalogs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	return s.Bridge.RefreshCatalogs(ctx)
}

// approval returns a template as Alibaba Cloud lists it, and the cloud accounts that may send it.
func (s *Service) approval(code string) (found provider.CatalogTemplate, cloudAccounts []string) {
	for _, c := range s.Bridge.Catalogs() {
		for _, t := range c.Templates {
			if c.Kind != "" || t.Code != code {
				continue
			}
			if !found.State.Passed() {
				found = t
			}
			if t.State.Passed() {
				cloudAccounts = append(cloudAccounts, c.Account)
			}
		}
	}
	return found, cloudAccounts
}

// templateEntry returns the policy's entry for an approved template.
func templateEntry(t adminapi.Template, numbers string, req adminapi.NewTemplate) string {
	entry := configs.Template{Code: t.Code, Text: t.Text, Class: t.Class, Numbers: numbers, Vars: map[string]configs.VarRule{}}
	if req.ClientText != "" {
		entry.Text, entry.ApprovedText = req.ClientText, t.Text
	}
	for name, kind := range req.Kinds {
		entry.Vars[name] = configs.VarRule{Kind: kind}
	}
	return policytext.TemplateEntry(&entry)
}

func (d *draft) addTemplate(t adminapi.Template, entry string, state provider.AuditState, cloudAccounts []string) error {
	switch {
	case state == "":
		return Refuse(http.StatusNotFound, "template", "no_template", shorten(t.Code))
	case !state.Passed():
		return Refuse(http.StatusConflict, "template", "template_"+string(state), t.Code)
	case t.Text == "":
		return Refuse(http.StatusConflict, "template", "template_text", t.Code)
	}
	d.keep(policytext.Append(d.text, policytext.Path{"templates"}, entry))
	hasIt := func(r *configs.Route) bool {
		return r.Kind == configs.KindDysmsapi && slices.Contains(cloudAccounts, r.Account)
	}
	if d.old.RoutedTemplates(hasIt)(t.Code) {
		return nil
	}
	for i := range d.old.Routes { // Each of these routes has a list of templates.
		if r := &d.old.Routes[i]; hasIt(r) {
			d.keep(policytext.Append(d.text, policytext.Path{"routes", r.Name, "templates"}, policytext.Quote(t.Code)))
		}
	}
	return nil
}
