package configs

// RoutedTemplates returns a function that reports whether some route can send the template with
// a given code. A route r is considered only if chosen(r) is true.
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
