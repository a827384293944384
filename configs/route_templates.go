package configs

// RoutedTemplates selects the routes for which chosen returns true. The returned function takes
// a template code, and reports whether any selected route can send that template.
func (p *Policy) RoutedTemplates(chosen func(*Route) bool) func(code string) bool {
	all, listed := false, map[string]bool{}
	for i := range p.Routes {
		if r := &p.Routes[i]; chosen(r) {
			all = all || len(r.Templates) == 0
			for _, code := range r.Templates {
				listed[code] = true
			}
		}
	}
	return func(code string) bool { return all || listed[code] }
}
