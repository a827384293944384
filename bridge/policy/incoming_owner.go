package policy

import (
	"fmt"
	"strings"

	"smppbridge/configs"
)

// IncomingOwners says which account owns an incoming message.
type IncomingOwners struct {
	byNumber    map[string]*Account   // by a whole dest_code
	byPrefix    map[string]*Account   // by the first digits, for a dest_code that ends with "*"
	bySignature map[string]*Account   // by signature; nil = several accounts may use it
	byWords     map[string][]*Account // accounts that heed opt-outs, grouped by their words
}

// newIncomingOwners compiles the incoming sections of all accounts.
func newIncomingOwners(p *Policy, doc *configs.Policy) IncomingOwners {
	in := IncomingOwners{byNumber: map[string]*Account{}, byPrefix: map[string]*Account{}, bySignature: map[string]*Account{}}
	in.byWords = map[string][]*Account{}
	for i := range doc.Accounts {
		a := p.Accounts[doc.Accounts[i].SystemID]
		if a.HeedsOptOuts() {
			words := fmt.Sprintf("%q%q%t", a.OptOut.Words, a.OptOut.In, a.OptOut.Exact)
			in.byWords[words] = append(in.byWords[words], a)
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

// commonWords have the same meaning for every sender.
var commonWords = newOptOutRule(&configs.OptOut{Words: []string{"R", "TD", "T", "退订", "STOP"}, In: []string{"START"}})

// chooseUnowned calls choose for a text that answers no known promotion. A common word counts for [AllAccounts]. Any
// other word opts out of the accounts that have it, and opts in to none.
func (in *IncomingOwners) chooseUnowned(text string, choose func(account string, out bool)) {
	commonOut, common := commonWords.Match(text)
	for _, accounts := range in.byWords {
		switch out, says := accounts[0].OptOutRule.Match(text); {
		case says && common && out == commonOut:
			choose(AllAccounts, out)
		case says && out:
			for _, a := range accounts {
				choose(a.SystemID, out)
			}
		}
	}
}
