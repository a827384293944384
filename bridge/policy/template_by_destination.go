package policy

import (
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

// A destination is the phone for which a template is chosen. Alibaba Cloud approves a text for the
// mainland and for abroad separately, so one text can have two templates. The zero value is an
// unknown destination, which has no effect on the choice.
type destination struct {
	phone    string
	mainland bool
	// doubtful is the number of an unknown destination that is only presumed to be abroad.
	doubtful string
}

// destinationOf returns the destination of an address. It is unknown if the country is in doubt,
// because a template for abroad could then take a code to a stranger.
func (a *Account) destinationOf(to store.Address) destination {
	habitUnknown := a.TON1 == "" && a.formOf(to) == formAmbiguous && a.evidence.reading() == 0
	phone, mainland, err := a.readAddress(to)
	if err != nil {
		return destination{}
	}
	if habitUnknown {
		return destination{doubtful: phone}
	}
	// Numbers in North America have 11 digits too, so this is a mistyped number.
	if strings.HasPrefix(phone, "1") && len(phone) != 11 {
		return destination{}
	}
	return destination{phone: phone, mainland: mainland}
}

// storedDestination is like destinationOf, for an accepted message. The account's habit may have
// become known since the submit, so the stored country must agree.
func (a *Account) storedDestination(m *store.Message) destination {
	d := a.destinationOf(m.Dest)
	if d.phone == "" {
		return d
	}
	mainland, certain := storedAsMainland(m)
	if d.phone != m.Phone || certain && provider.IsMainlandMobile(m.Phone) && mainland != d.mainland {
		return destination{}
	}
	return d
}

// allows reports whether t may go to d. t may be nil.
func (d destination) allows(t *Template) bool {
	return d.phone == "" || t == nil || t.AllowedNumbers.check(d.phone, d.mainland) == nil
}

// passes is like allows, but also false if t will be refused for a number whose country is in doubt.
func (d destination) passes(t *Template) bool {
	return d.allows(t) && destination{phone: d.doubtful}.allows(t)
}

// matchFor is like matchOrFallBack, but prefers the templates that may go to n.to. If the text has
// none of these, the result is its template for the other side, and the number is refused later.
//
// A code would lose its short validity with a catch-all of another class, and a promotion would reach
// phones that have opted out.
func (a *Account) matchFor(text string, opts template.Options, n namedContent) (template.Match, error) {
	d := n.to
	match, err := a.matchOrFallBack(text, opts, n)
	best := a.templateByCode[match.Code]
	if err != nil || d.allows(best) {
		return match, err
	}
	hasOwnTemplate := !isCatchAll(best.Text)
	mayBeAlarm := best.Class != configs.ClassOTP && !template.HasCodeWord(best.Text)
	isCode := best.ClassRules.MayHoldCodes(best.Class) && !mayBeAlarm
	needsOwnClass := hasOwnTemplate && (isCode || a.isPromotion(best))
	opts.Allowed = a.TemplateSet.Narrow(opts.Allowed, func(code string) bool {
		t := a.templateByCode[code]
		bypassesClass := needsOwnClass && isCatchAll(t.Text) && t.Class != best.Class
		return d.allows(t) && !bypassesClass
	})
	other, err := a.matchOrFallBack(text, opts, n)
	t := a.templateByCode[other.Code]
	if err != nil || !d.allows(t) || t == a.fallback && hasOwnTemplate {
		return match, nil
	}
	return other, nil
}
