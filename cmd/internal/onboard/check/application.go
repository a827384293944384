package check

import (
	"slices"
	"strings"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
)

// Application returns what is filed for a draft, by "smppctl template file" or by hand. It lacks the
// facts about the company. It reveals no values of variables but their listed hotlines.
func Application(d *drafts.Draft) aliyun.TemplateApplication {
	a := aliyun.TemplateApplication{Name: d.Name(), Text: d.Text, Class: d.Class, International: d.International,
		Signature: d.Signature, Remark: Remark(d, Example(d)), Attributes: map[string]string{}}
	// A request with a template code updates the existing template. A cancelled template must
	// be created again, so it gets no template code.
	if d.State != drafts.Cancelled {
		a.Code = d.Code
	}
	for _, v := range d.UsedVariables() {
		a.Attributes[v.Name] = v.Attribute
	}
	if !d.International {
		a.Contacts = contacts(d)
	}
	return a
}

// contacts returns the hotline and landline numbers in a draft's fixed text, and those listed for
// its variables. Carriers may block a template whose phone numbers were not declared.
func contacts(d *drafts.Draft) (list []aliyun.Contact) {
	add := func(c aliyun.Contact) {
		if !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	for _, h := range template.Hotlines(drafts.Placeholder.ReplaceAllString(d.Text, "\n")) {
		add(aliyun.Contact{Type: h.Type, Content: h.Number})
	}
	for _, v := range d.UsedVariables() {
		for _, number := range v.Hotlines {
			add(aliyun.Contact{Type: HotlineType(number), Content: number, Variable: v.Name})
		}
	}
	return list
}

// Undeclared returns the variables for phone numbers of which the application declares none.
func Undeclared(d *drafts.Draft) (names []string) {
	for _, v := range d.UsedVariables() {
		isPhone := strings.HasPrefix(v.Attribute, "phone_number") || strings.HasPrefix(v.Kind, "phone")
		if isPhone && len(v.Hotlines) == 0 {
			names = append(names, v.Name)
		}
	}
	return names
}

// NeedsProof reports whether the auditor asks for a proof that the recipients have agreed.
func NeedsProof(a aliyun.TemplateApplication) bool {
	return a.Class == drafts.Promotion && !a.International
}
