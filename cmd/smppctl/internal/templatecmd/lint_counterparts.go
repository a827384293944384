package templatecmd

import (
	"errors"

	"smppbridge/bridge/provider/counterpart"
	"smppbridge/configs"
)

// checkCounterparts compares a template with the equivalent templates at other providers, such as
// Tencent Cloud.
func (l *linter) checkCounterparts(t *configs.Template) {
	warnings, notes := counterpart.Lint(t)
	for _, text := range warnings {
		l.record(t.Code, true, errors.New(text))
	}
	for _, text := range notes {
		l.record(t.Code, false, errors.New(text))
	}
}

// routedTemplates returns the codes of the templates that at least one route can send.
func routedTemplates(p *configs.Policy) map[string]bool {
	codes := map[string]bool{}
	for _, route := range p.Routes {
		listed := p.RoutedTemplates(func(r *configs.Route) bool { return r.Name == route.Name })
		for i := range p.Templates {
			if t := &p.Templates[i]; listed(t.Code) && counterpart.Usable(p, route.Kind, t) {
				codes[t.Code] = true
			}
		}
	}
	return codes
}
