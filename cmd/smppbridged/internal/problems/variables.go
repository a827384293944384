package problems

import (
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

// withVariables adds the first such template and its variables to the problem of other variables.
// The metric has only their number. Other problems stay as they are.
func (m *Monitor) withVariables(p adminapi.Problem) adminapi.Problem {
	if p.Name != "SmppbridgeTemplateVariablesDiffer" || m.opts.Catalogs == nil {
		return p
	}
	for _, account := range m.opts.Catalogs() {
		if len(account.Mismatches) == 0 {
			continue
		}
		first := account.Mismatches[0]
		approved := strings.Join(first.Approved, " ")
		sent := strings.Join(first.Sent, " ")
		words := wording.Languages()
		p.English = words["en"].Text("template.mismatch", p.English, first.Template, approved, sent)
		p.Chinese = words["zh"].Text("template.mismatch", p.Chinese, first.Template, approved, sent)
		break
	}
	return p
}
