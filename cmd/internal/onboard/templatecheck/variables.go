package templatecheck

import (
	"cmp"
	"slices"

	"smppbridge/bridge/template"
	"smppbridge/configs"
)

// A Variable is a variable of a template, with its effective rule.
type Variable struct {
	Name string
	configs.VarRule
	NotFreeText error // why the policy would refuse "shorten" for it, or nil
}

// Variables lists the variables of a valid policy's template, in the order of its text.
func Variables(p *configs.Policy, code string) (list []Variable, found bool) {
	at := slices.IndexFunc(p.Templates, func(t configs.Template) bool { return t.Code == code })
	if at < 0 {
		return nil, false
	}
	t := p.Templates[at]
	set, err := compile(p, t)
	if err != nil {
		return nil, false
	}
	compiled, _ := set.Lookup(code)
	names, _ := set.Variables(code)
	for _, name := range names {
		rule := cmp.Or(compiled.Vars[name], template.DefaultRule())
		v := Variable{Name: name, VarRule: t.Vars[name], NotFreeText: tryShorten(p, t, name)}
		v.Kind = cmp.Or(v.Kind, rule.Kind.String())
		v.Min, v.Max = rule.Min, rule.Max
		list = append(list, v)
	}
	return list, true
}

func tryShorten(p *configs.Policy, t configs.Template, name string) error {
	t.Vars = map[string]configs.VarRule{name: {Kind: cmp.Or(t.Vars[name].Kind, template.Any.String()), Shorten: true}}
	_, err := compile(p, t)
	return err
}
