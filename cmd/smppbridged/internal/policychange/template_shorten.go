package policychange

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/templatecheck"
	"smppbridge/cmd/internal/policytext"
)

// SetShorten switches the setting "shorten" of a template's variables. The policy's own checks
// refuse it for a variable that is not free text.
func (s *Service) SetShorten(ctx context.Context, code string, req adminapi.ShortenChange) (adminapi.PolicyEdit, error) {
	command := adminapi.NewPolicyCommand(adminapi.CommandTemplateShorten, shorten(code))
	return s.edit(ctx, req.EditOptions, command, func(d *draft) error {
		variables, known := templatecheck.Variables(d.old, code)
		if !known {
			return Refuse(http.StatusNotFound, "", "template_unknown", shorten(code))
		}
		for _, name := range slices.Sorted(maps.Keys(req.Variables)) {
			at := slices.IndexFunc(variables, func(v templatecheck.Variable) bool { return v.Name == name })
			path := policytext.Path{"templates", code, "vars", name, "shorten"}
			switch wanted := req.Variables[name]; {
			case at < 0:
				return Refuse(http.StatusBadRequest, "variables", "variable_unknown", code, shorten(name))
			case wanted == variables[at].Shorten:
			case wanted:
				d.keep(policytext.Set(d.text, path, "true"))
			default:
				d.removeWithEmptyParents(path)
			}
		}
		return nil
	})
}

// removeWithEmptyParents removes a key, and each mapping around it that has no other key.
func (d *draft) removeWithEmptyParents(path policytext.Path) {
	root := policytext.Root(d.text)
	for {
		parent := policytext.Field(root, path[:len(path)-1]...)
		isOnlyKey := parent != nil && len(parent.Content) == 2
		if !isOnlyKey {
			break
		}
		path = path[:len(path)-1]
	}
	d.keep(policytext.Remove(d.text, path))
}
