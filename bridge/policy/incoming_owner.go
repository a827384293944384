package policy

import (
	"fmt"
	"strings"

	"smppbridge/configs"
)

// IncomingOwners says which account owns an incoming message.
type IncomingOwners struct {
	byNumber    map[string]*Account // by a whole dest_code
	byPrefix    map[string]*Account // by the first digits, for a dest_code that ends with "*"
	bySignature map[string]*Account // by signature; nil = several accounts may use it
	rules       []*OptOutRule       // one for each set of opt-out words that accounts have
}

// newIncomingOwners compiles the incoming sections of all accounts.
func newIncomingOwners(p *Policy, doc *configs.Policy) IncomingOwners {
	in := IncomingOwners{byNumber: map[string]*Account{}, byPrefix: map[string]*Account{}, bySignature: map[string]*Account{}}
	seen := map[string]bool{}
	for i := range doc.Accounts {
		a := p.Accounts[doc.Accounts[i].SystemID]
		if words := fmt.Sprintf("%q%q", a.OptOut.Words, a.OptOut.In); a.HeedsOptOuts() && !seen[words] {
			seen[words] = true
			in.rules = append(in.rules, &a.OptOutRule)
		}
		for _, code := range a.Incoming.DestCodes {
			if begin, ok := strings.CutSuffix(code, "*"); ok {
				in.byPrefix[begin] = a
			} else {
				in.byNumber[code] = a
			}
		}
		may := a.Signatures
		if len(may) == 0 {
			may = doc.Signatures
		}
		for _, sign := range may {
			if _, several := in.bySignature[sign]; several {
				in.bySignature[sign] = nil
				continue
			}
			in.bySignature[sign] = a
		}
	}
	return in
}

// Find returns the account that owns a message to the number dest, or nil if no account does. sign
// is the signature of the SMS that the message answers, if it is known.
//
// An account that names dest in its dest_codes comes first, then the one with the longest matching
// prefix. If there is none, it is the only account that may use the signature.
func (in *IncomingOwners) Find(dest, sign string) *Account {
	if a := in.byNumber[dest]; a != nil {
		return a
	}
	for n := len(dest); n > 0 && len(in.byPrefix) > 0; n-- {
		if a := in.byPrefix[dest[:n]]; a != nil {
			return a
		}
	}
	return in.bySignature[sign]
}

// matchAny is [OptOutRule.Match] with the words of all accounts. If accounts disagree, the text opts out.
func (in *IncomingOwners) matchAny(text string) (out, says bool) {
	for _, rule := range in.rules {
		o, s := rule.Match(text)
		out, says = out || s && o, says || s
	}
	return out, says
}
