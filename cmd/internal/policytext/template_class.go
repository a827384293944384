package policytext

import (
	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
	"smppbridge/configs"
)

// TemplateClass returns the keys "class" and "numbers" for a template that Alibaba Cloud has
// approved. The second is empty if the class's own setting fits.
//
// Alibaba Cloud lists all templates for abroad under one type. In that class, a one-time code
// would be valid for a day, and could be sent twice.
func TemplateClass(t *provider.CatalogTemplate) (class, numbers string) {
	if t.Type == configs.ClassInternational {
		if _, _, givesCode := template.FindCode(t.Text); givesCode || t.CodeAbroad {
			return configs.ClassOTP, configs.NumbersInternational
		}
	}
	if _, builtin := configs.BuiltinClasses()[t.Type]; !builtin {
		return configs.ClassNotice, ""
	}
	return t.Type, ""
}
