package outcome

import (
	"encoding/json"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
)

// sameTemplate reports whether two codes are equal, or linked by former_templates.
func sameTemplate(pol *policy.Policy, a, b string) bool {
	return pol.Doc.CurrentTemplate(a) == pol.Doc.CurrentTemplate(b)
}

// carriesAsSuccessor reports whether an SMS is m, sent with a replacement of its template. It needs
// no entry in former_templates, because a recovered policy can be older than the replacement.
func carriesAsSuccessor(pol *policy.Policy, pauses *policy.Pauses, s *provider.SentSMS, m store.Message) bool {
	acct, t := pol.Accounts[m.Account], pol.Templates[m.TemplateCode]
	if acct == nil || t == nil || !mayReplace(pol, s.Template, t) {
		return false
	}
	if m.Params == "" { // The client of a long message has named the template.
		_, _ = acct.MatchJoined(&m) // Without a match, m has no values, and no SMS fits.
	}
	// The provider can reject a template that it lists as approved. The operator's pause is then the only sign.
	awaitsReplacement := pauses.PausedCode(t) != "" || isWithdrawn(acct, t, &m)
	if !awaitsReplacement { // The SMS is another message.
		return false
	}
	sign, found := beforeText(s.Content, t, m.Params)
	sign = strings.Trim(sign, "【】[]")
	current := acct.TemplateSet.CurrentSignature(m.SignName)
	// An SMS to another country may have no signature.
	return found && (sign == "" || sign == withoutSpaces(m.SignName) || sign == withoutSpaces(current))
}

// mayReplace reports whether a later policy can have replaced t with the given code.
func mayReplace(pol *policy.Policy, code string, t *policy.Template) bool {
	other := pol.Templates[pol.Doc.CurrentTemplate(code)]
	if other == nil {
		return code != ""
	}
	return other.Approved() == t.Approved() && other.Class == t.Class
}

// isWithdrawn reports whether t has lost its approval on the Dysmsapi routes that could otherwise send m.
// A template is normally absent from other provider accounts, so absence counts only if no route can send m.
func isWithdrawn(acct *policy.Account, t *policy.Template, m *store.Message) bool {
	sign := acct.TemplateSet.CurrentSignature(m.SignName)
	absent, sendable := false, false
	for _, r := range acct.AllowedRoutes {
		templateState, signatureState, offered := r.Lacks(t.Code, sign)
		isCandidate := r.Kind == configs.KindDysmsapi && offered && r.Reaches(acct, t, m)
		if !isCandidate {
			continue
		}
		switch templateState {
		case "":
			sendable = sendable || signatureState == ""
		case provider.AuditAbsent:
			absent = true
		default: // The provider lists the template without an approval. That outweighs what other routes say.
			return true
		}
	}
	return absent && !sendable
}

// beforeText returns what precedes the filled template at the end of an SMS. It ignores spaces.
func beforeText(content string, t *policy.Template, params string) (prefix string, found bool) {
	var values map[string]string
	if json.Unmarshal([]byte(params), &values) != nil {
		return "", false
	}
	var pairs []string
	for name, value := range values {
		pairs = append(pairs, "${"+name+"}", value)
	}
	text := strings.NewReplacer(pairs...).Replace(t.Approved())
	return strings.CutSuffix(withoutSpaces(content), withoutSpaces(text))
}
