package wording

import (
	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
)

// Explanation translates the reasons in e, which is a result of x.Explain for the text.
func (l *Language) Explanation(x *policy.Explainer, text string, e policy.Explanation) policy.Explanation {
	if l.Code == English {
		return e
	}
	for i := range e.Candidates {
		switch c := &e.Candidates[i]; {
		case c.Difference == "":
		case c.Template == e.FallbackTemplate && e.Why != "":
			c.Difference = l.fallbackRemark(e.Refusal)
		default:
			c.Difference = l.Explain(x.Mismatch(c.Template, text))
		}
	}
	e.Cure = l.Detail(e.Cure)
	if e.Refusal != nil && e.Refusal.Reason == "withdrawn" {
		e.Why = l.Text("explain.withdrawn", e.Refusal.Template)
	} else {
		e.Why = l.Detail(e.Why)
	}
	return e
}

func (l *Language) fallbackRemark(r *policy.TextRefusal) string {
	switch {
	case r == nil:
		return l.Text("explain.fallback_takes")
	case r.Reason == template.FallbackRefused.String():
		return l.Text("detail.fallback_refused")
	}
	return l.Text("explain.fallback_refuses", l.Word("detail."+r.Reason, l.Word("refusal."+r.Reason, r.Reason)))
}
