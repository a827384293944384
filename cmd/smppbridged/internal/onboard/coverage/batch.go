package coverage

import (
	"slices"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/policychange"
	"smppbridge/configs"
)

// A Batch holds the offers that change no wording, and take no text that is sent today.
type Batch struct {
	Groups  []*Group
	Request adminapi.NewTemplates // adds them, with the preset choices
	Sent    int                   // number of texts with the outcome Sent after that
	Changed int                   // number of texts that it lets through with other punctuation or the like
}

// batch selects the harmless offers, and judges all texts under a policy that has them.
func (f *finder) batch(offered []*Group) Batch {
	groups := slices.DeleteFunc(slices.Clone(offered), func(g *Group) bool { return !g.isHarmless() })
	if b, ok := f.try(groups); ok {
		return b
	}
	// A new signature can be a label that is a part of other texts today.
	b, _ := f.try(slices.DeleteFunc(groups, func(g *Group) bool {
		return slices.ContainsFunc(g.Offer.Signatures, func(s Signature) bool { return !s.Allowed })
	}))
	return b
}

// isHarmless is false for a template for abroad, because it opens other countries to the account.
// An overlap counts even without a text, because a sample has no texts that are sent.
func (g *Group) isHarmless() bool {
	o := g.Offer
	rewords := o.ClientText != "" || o.Change != nil && o.Change.Rewords
	displaces := slices.ContainsFunc(o.Overlaps, func(pair template.Overlap) bool { return pair.Winner == g.Template.Code })
	takesTexts := displaces || o.Takes+o.Fallback > 0 || len(o.Diverted) > 0
	fitsValues := o.Overfilled == "" && o.Misfits == 0
	return !g.Template.Abroad && !rewords && !takesTexts && fitsValues
}

// try returns the batch of groups, unless it would change a text that is sent today.
func (f *finder) try(groups []*Group) (_ Batch, ok bool) {
	if len(groups) == 0 {
		return Batch{}, true
	}
	b := Batch{Groups: groups, Request: requestFor(groups)}
	then, err := newJudge(f.policyWith(b.Request), f.account.SystemID, f.judge.clouds)
	if err != nil { // The offer's own button tells the fault.
		return Batch{}, false
	}
	for _, m := range f.members {
		v := then.decide(m.text)
		if m.isSent() && v.submission != m.today.submission {
			return Batch{}, false
		}
		if v.isSent() && f.templates[v.code] != nil {
			b.Sent += m.count
		}
		if v.isSent() && !m.isSent() && v.changes(f.account.TemplateSet.WithCurrentSignature(m.text)) {
			b.Changed += m.count
		}
	}
	return b, true
}

func requestFor(groups []*Group) (req adminapi.NewTemplates) {
	for _, g := range groups {
		choice := adminapi.TemplateChoice{Template: g.Template.Code, KeepOTP: g.Offer.KeepOTP, Kinds: map[string]string{}}
		for _, v := range g.Offer.Variables {
			choice.Kinds[v.Name] = v.Kinds[0]
		}
		req.Templates = append(req.Templates, choice)
		for _, s := range g.Offer.Signatures {
			if !s.Allowed && !slices.Contains(req.Signatures, s.Name) {
				req.Signatures = append(req.Signatures, s.Name)
			}
		}
	}
	return req
}

// policyWith returns the policy after a request, with only this account.
func (f *finder) policyWith(req adminapi.NewTemplates) *configs.Policy {
	doc, account := *f.doc, f.account.Account
	doc.Templates, doc.Signatures, doc.Routes = slices.Clone(doc.Templates), slices.Clone(doc.Signatures), slices.Clone(doc.Routes)
	for _, c := range req.Templates {
		account.Templates = allow(account.Templates, c.Template)
		if approved := f.unadopted[c.Template]; approved != nil {
			doc.Templates = append(doc.Templates, policychange.TemplateFor(approved, c))
			for i := range doc.Routes {
				doc.Routes[i].Templates = allow(doc.Routes[i].Templates, c.Template)
			}
		}
	}
	for _, name := range req.Signatures {
		account.Signatures = allow(account.Signatures, name)
		if !slices.Contains(doc.Signatures, name) {
			doc.Signatures = append(doc.Signatures, name)
			for i := range doc.Routes {
				doc.Routes[i].Signatures = allow(doc.Routes[i].Signatures, name)
			}
		}
	}
	doc.Accounts = []configs.Account{account}
	return &doc
}

// allow adds a name to a copy of a list. An empty list allows all names already.
func allow(list []string, name string) []string {
	if len(list) == 0 {
		return nil
	}
	return append(slices.Clip(list), name)
}
