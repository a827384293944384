package wording

import (
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// WhyNoText says why a message's text is not shown. The arguments are fields of [adminapi.Message].
// The result is "" if the wording stands for the whole text.
func (l *Language) WhyNoText(noText, wording string) string {
	switch {
	case noText == "", wording != "" && len(configs.VariableNames(wording)) == 0:
		return ""
	case noText == adminapi.TextForAdmin && wording != "":
		return l.Text("where.values_for_admin")
	}
	return l.Word("where.no_text."+noText, noText)
}
