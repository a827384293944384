package policy

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/template"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A cure is the change that would make the bridge accept a refused submit. It is only advice for
// the operator: the bridge never sends a message under a guess. A cure has no part of the text.
// cmd/internal/wording/words/details.yaml translates these sentences.
const (
	cureTON          = "if the account sends only to the mainland, set ton_1: national"
	cureValid        = "the text is valid %s"
	cureValidMatches = "the text is valid %s and then matches %s"
	cureAlphabet     = "set default_alphabet to %s"
	cureDataCoding   = "the client must send data_coding %d"
	cureNotAllowed   = "%s matches, but is not among the account's templates"
	cureNotInPolicy  = "%s is approved and matches, but is not in the policy"
	cureOtherText    = "%s is approved and matches, but has another text in the policy"
	cureShorten      = "if the variable %s of %s is free text, its key shorten would make the value fit"
	cureSignature    = "the signature %s is approved, but is not in the policy"
	cureForbidden    = "the signature %s is not among the account's signatures"
)

// FactsOf returns the facts of a refusal that need no search. [Current.WithCure] may find better ones.
func FactsOf(err error) refusal.Facts {
	miss, ok := errors.AsType[*template.NoMatch](err)
	switch {
	case !ok:
		return refusal.FactsOf(err)
	case miss.Reason == template.SignatureNotAllowed:
		return forbidden(cureForbidden, miss.Signature)
	case miss.Empty:
		return refusal.Facts{Cause: refusal.CauseEmptyValue, Template: miss.Code, Variable: miss.Variable}
	case miss.Reason == template.VariableRefused:
		return refusal.Facts{Cause: refusal.CauseUnfitValue, Template: miss.Code, Variable: miss.Variable}
	case miss.Reason == template.BadCharacter:
		return refusal.Facts{Cause: refusal.CauseBadCharacter, Template: miss.Code, Variable: miss.Variable}
	}
	return refusal.General()
}

// forbidden returns the facts of a signature that an account may not use.
func forbidden(cure, signature string) refusal.Facts {
	return refusal.Facts{Cause: refusal.CauseForbidden, Signature: signature, Cure: fmt.Sprintf(cure, signature)}
}

// A curableError is a refusal with what searchCure needs to know.
type curableError struct {
	error
	cure *refusal.Facts // the result, once it is known
	// octets is the undecoded text. It is empty after the search. It must not be logged.
	octets     string
	dataCoding uint8
	isPart     bool
}

func (e *curableError) Unwrap() error { return e.error }

// withOctets adds the undecoded text to an error that another alphabet could explain.
func withOctets(err error, dataCoding uint8, octets string, isPart bool) error {
	switch smpp.StatusOf(err, smpp.StatusOK) {
	case smpp.StatusInvDCS, smpp.StatusInvDftMsgID, smpp.StatusInvMsgLen:
		return &curableError{error: err, octets: octets, dataCoding: smpp.EffectiveCoding(dataCoding, octets), isPart: isPart}
	}
	return err
}

// withTONCure adds the cure to the refusal of an address that is a mainland number without its TON.
func (a *Account) withTONCure(err error, to store.Address, mainland bool) error {
	if mainland || a.formOf(to)&(formNational|formAmbiguous) == 0 {
		return err
	}
	return refusal.WithFacts(err, refusal.Facts{Cure: cureTON})
}

// refuseSignature returns the error for a signature that a client has named, but may not use.
func (a *Account) refuseSignature(name string) error {
	cause := errSignName
	if a.TemplateSet.HasSignature(name) { // Any other name is the client's text, and must not be stored.
		cause = refusal.WithFacts(errSignName, forbidden(cureForbidden, a.TemplateSet.CurrentSignature(name)))
	}
	return &smpp.StatusError{Status: smpp.StatusInvOptParamVal, Err: cause}
}

// searchCure returns the change that would make the bridge accept a refused submit, with its facts, or
// zero if it finds none. The search is slow, so an account with a flood of refusals gets a cure only for some.
func (c *Current) searchCure(account string, err error) (cure refusal.Facts) {
	curable, _ := errors.AsType[*curableError](err)
	refused, _ := errors.AsType[*textError](err)
	unfit, _ := errors.AsType[*unfitError](err)
	a := c.Load().Accounts[account]
	switch {
	case curable != nil && curable.cure != nil:
		return *curable.cure
	case curable != nil && curable.octets == "":
		return refusal.Facts{}
	case a == nil, curable == nil && unfit == nil, !c.refusals.of(account).mayCure(c.node.Steady()):
		return refusal.Facts{}
	}
	if refused != nil {
		cure = c.templateCure(a, refused.text)
	}
	if cure.Cure == "" && curable != nil {
		cure = c.alphabetCure(a, curable, refused != nil)
	}
	if cure.Cure == "" && unfit != nil {
		cure = unfit.ShortenCure()
	}
	if curable != nil {
		curable.cure = new(cure) // A submit_multi has one error for all destinations.
		curable.octets = ""
	}
	return cure
}

// WithCure appends a refusal's cure to its detail. If the facts have no cure, it searches for one, whose
// facts then replace them.
func (c *Current) WithCure(detail string, facts refusal.Facts, account string, err error) (string, refusal.Facts) {
	cure := facts
	if cure.Cure == "" {
		cure = c.searchCure(account, err)
	}
	if cure.Cure == "" {
		return detail, facts
	}
	return strings.TrimPrefix(detail+"; "+cure.Cure, "; "), cure
}

// JoinedRefusal returns the detail and the facts with which today's policy would refuse the stored text
// of a long message, if a client submitted it whole. It returns "" if the text fits, or is erased.
func (c *Current) JoinedRefusal(m store.Message) (string, refusal.Facts) {
	a := c.Load().Accounts[m.Account]
	if a == nil || len(m.Parts) == 0 || m.Text == "" {
		return "", refusal.Facts{}
	}
	_, err := a.MatchJoined(&m)
	if r, _ := refusalOf(err); r.Reason == "" {
		return "", refusal.Facts{}
	}
	return c.WithCure(refusal.Detail(err), FactsOf(err), m.Account, err)
}

// templateCure looks for a template or signature that fits a text, but that the account lacks.
func (c *Current) templateCure(a *Account, text string) refusal.Facts {
	if len(text) <= a.maxText {
		m, err := a.TemplateSet.Match(text, template.Options{Sign: a.SignName})
		if err == nil && !a.MayUseTemplate(m.Code) && !isCatchAll(a.templateByCode[m.Code].Text) {
			cure := fmt.Sprintf(cureNotAllowed, m.Code)
			return refusal.Facts{Cause: refusal.CauseUnassigned, Template: m.Code, Cure: cure}
		}
	}
	if c.hooks.Approved == nil {
		return refusal.Facts{}
	}
	text = a.TemplateSet.WithCurrentSignature(text) // The catalogs know no former signatures.
	for _, set := range c.hooks.Approved() {
		if len(text) > set.LongestText() {
			continue
		}
		m, err := set.Match(text, template.Options{Sign: a.SignName})
		if err != nil {
			continue
		}
		approved, _ := set.Lookup(m.Code)
		switch t := a.templateByCode[m.Code]; {
		case !a.TemplateSet.HasSignature(m.SignName):
			return forbidden(cureSignature, m.SignName)
		case isCatchAll(approved.Text):
		case t == nil:
			return refusal.Facts{Cause: refusal.CauseNotInPolicy, Template: m.Code, Cure: fmt.Sprintf(cureNotInPolicy, m.Code)}
		case strings.TrimSpace(t.Text) != strings.TrimSpace(approved.Text):
			return refusal.Facts{Cure: fmt.Sprintf(cureOtherText, m.Code)}
		}
	}
	return refusal.Facts{}
}

// isCatchAll reports whether a template's text is a single variable.
func isCatchAll(text string) bool {
	return strings.HasPrefix(text, "${") && strings.Index(text, "}") == len(text)-1
}

// A likelyAlphabet is an alphabet that clients use without saying so.
type likelyAlphabet struct {
	name     string
	setting  string // the value of default_alphabet, or "" if the alphabet needs its own data_coding
	alphabet smpp.Alphabet
	// telling is true if a Chinese text is rarely valid in this alphabet by chance.
	telling bool
}

var likelyAlphabets = []likelyAlphabet{
	{"UTF-8", "utf8", smpp.AlphabetUTF8, true},
	{"GBK", "gbk", smpp.AlphabetGBK, true},
	{"UCS-2", "", smpp.AlphabetUCS2, false},
	{"Latin-1", "latin1", smpp.AlphabetLatin1, false},
	{"GSM 7-bit", "gsm", smpp.AlphabetGSM7, false},
}

// alphabetCure looks for an alphabet in which the refused octets match a template. If they could
// not be decoded at all, it is enough that they are valid in a telling alphabet.
func (c *Current) alphabetCure(a *Account, e *curableError, unmatched bool) refusal.Facts {
	declared, err := smpp.DecodeText(e.dataCoding, a.Alphabet, e.octets)
	if e.isPart {
		err = smpp.CheckPart(e.dataCoding, a.Alphabet, e.octets)
	}
	undecodable := err != nil
	if !undecodable && !unmatched || len(e.octets) > max(2*a.maxText, maxPart) {
		return refusal.Facts{}
	}
	var weaker string
	for _, l := range likelyAlphabets {
		text, err := l.decode(e.octets, e.isPart)
		if err != nil || text == declared {
			continue
		}
		telling := l.telling && hasWideCharacter(e.octets)
		m, err := namedContent{}.match(a.TemplateSet, text, a.matchOptions)
		if err == nil && !e.isPart && (telling || !isCatchAll(a.templateByCode[m.Code].Text)) {
			return refusal.Facts{Cure: fmt.Sprintf(cureValidMatches, l.name, m.Code) + l.change(a, e.dataCoding)}
		}
		valid := fmt.Sprintf(cureValid, l.name) + l.change(a, e.dataCoding)
		if next := c.templateCure(a, text); next.Cure != "" && !e.isPart {
			next.Cure = valid + "; " + next.Cure
			next.Cause = "" // The template or signature is only one of two causes.
			return next
		}
		if weaker == "" && telling && undecodable {
			weaker = valid
		}
	}
	return refusal.Facts{Cure: weaker}
}

// decode decodes octets. A part of a long message may end inside a character.
func (l likelyAlphabet) decode(octets string, isPart bool) (text string, err error) {
	for cut := range min(utf8.UTFMax, len(octets)) {
		if text, err = smpp.DecodeText(smpp.DataCodingDefault, l.alphabet, octets[:len(octets)-cut]); err == nil || !isPart {
			break
		}
	}
	return text, err
}

// change says how the account and its client can agree on the alphabet.
func (l likelyAlphabet) change(a *Account, dataCoding uint8) (steps string) {
	if l.setting == "" {
		return "; " + fmt.Sprintf(cureDataCoding, smpp.DataCodingUCS2)
	}
	if a.Alphabet != l.alphabet {
		steps = "; " + fmt.Sprintf(cureAlphabet, l.setting)
	}
	if dataCoding != smpp.DataCodingDefault {
		steps += "; " + fmt.Sprintf(cureDataCoding, smpp.DataCodingDefault)
	}
	return steps
}

// hasWideCharacter reports whether two neighbouring octets are beyond ASCII. A lone one is more
// likely a Latin-1 letter.
func hasWideCharacter(octets string) bool {
	for i := 1; i < len(octets); i++ {
		if octets[i-1] >= utf8.RuneSelf && octets[i] >= utf8.RuneSelf {
			return true
		}
	}
	return false
}
