package policy

import (
	"context"
	"strings"
	"sync/atomic"

	"smppbridge/bridge/state"
	"smppbridge/bridge/state/scrape"
	"smppbridge/store"
)

// TON 1 means "international", but some clients use it for mainland Chinese numbers without the
// country code 86. Such a number can look like a North American one. So the node learns which
// form each account uses: national (without 86) or international (with 86).
//
// These namespaces in the store's registry record the observed forms. The key is the system_id.
// Each form has its own record, so that two nodes never overwrite each other's observations.
const (
	spaceTONNational      = "ton1-national"
	spaceTONInternational = "ton1-international"
)

// recallMessages is the number of stored messages that a node reads at startup to learn how
// accounts use TON 1.
const recallMessages = 20_000

// A client occasionally sends a phone number in an unusual form, because end users type their
// own numbers. A score (tonEvidence.lead) distinguishes such exceptions from a real change.
// Each number in the account's usual form adds 1, and each exception subtracts strayWeight.
// Exceptions are ignored while the score is at least strayWeight. Four exceptions in a row
// reduce even the highest score to 0.
const (
	strayWeight = 50
	maxScore    = 4 * strayWeight
)

// A tonEvidence holds the address forms that an ESME account has sent with TON 1. This node
// uses a new observation immediately. The observation is also committed in the background, so
// that it reaches other nodes and survives restarts. Account.evidence is nil until the
// account's policy comes into force.
type tonEvidence struct {
	node    *state.Node
	account string
	seen    atomic.Uint32 // the set of tonForms that this process has seen
	lead    atomic.Int32  // score, positive for formNational and negative for formInternational
	warned  atomic.Uint32 // warnings already logged, one bit per tonForm value
	plusOne atomic.Bool   // this process has seen a destination with +1
}

// attachEvidence copies the evidence from the current policy to the accounts of p. The caller
// holds c.loadMu.
func (c *Current) attachEvidence(p *Policy) {
	old := c.Load()
	for id, a := range p.Accounts {
		if old != nil && old.Accounts[id] != nil {
			a.evidence = old.Accounts[id].evidence
		} else {
			a.evidence = &tonEvidence{node: c.node, account: id}
		}
	}
	if old == nil {
		c.recallEvidence(p)
	}
}

// recallEvidence examines the newest stored messages to learn how each account uses TON 1. The
// registry can lack this information after a crash or an upgrade. Without the information,
// valid phone numbers could be refused.
func (c *Current) recallEvidence(p *Policy) {
	numbers, err := store.NewestNumbers(c.node.Store, recallMessages)
	if err != nil {
		c.node.Log.Warn("cannot read stored messages to learn their use of TON 1", "err", err)
	}
	for _, n := range numbers {
		m, _, err := c.node.Store.Lookup(n)
		if a := p.Accounts[m.Account]; err == nil && a != nil && a.formOf(m.Dest) != formAmbiguous {
			a.LearnTON(m.Dest, a.CurrentTemplate(m.TemplateCode))
		}
	}
}

// LearnTON records a destination as evidence of how the account uses TON 1. It does nothing if
// the account's option ton_1 already specifies the form.
func (a *Account) LearnTON(to store.Address, templateCode string) {
	if a.TON1 != "" || a.evidence == nil {
		return
	}
	if strings.HasPrefix(to.Addr, "+1") || strings.HasPrefix(to.Addr, "001") {
		a.evidence.plusOne.Store(true)
	}
	form := a.formOf(to)
	if form == 0 {
		return
	}
	if t := a.templateByCode[templateCode]; form == formNational && t != nil && t.AllowedNumbers == numbersInternational {
		// The template is only for foreign numbers. So the address must be a mistyped North
		// American number, and is not used as evidence.
		return
	}
	a.evidence.add(form)
}

// add records the form of an address. It logs a warning if the account's form is still unknown,
// or if the account uses both forms. Each warning is logged only once.
func (e *tonEvidence) add(form tonForm) {
	switch form {
	case formNational:
		e.weigh(1)
	case formInternational:
		e.weigh(-1)
	}
	if setOnce(&e.seen, uint32(form)) {
		e.commit(form)
	} else if form != formAmbiguous {
		return
	}
	if shown := e.shown(); e.isAmbiguous(shown) && setOnce(&e.warned, 1<<shown) {
		reason := "all phone numbers that the account has sent with TON 1 are ambiguous"
		if shown == formsMixed {
			reason = "the account sends mainland numbers without 86, and also numbers with 86 or +1"
		}
		e.node.Log.Warn("numbers with TON 1 are ambiguous; set the account's ton_1", "system_id", e.account, "reason", reason)
	}
}

// weigh updates the score e.lead. The argument is 1 for formNational and -1 for
// formInternational.
func (e *tonEvidence) weigh(sign int32) {
	for {
		old := e.lead.Load()
		own := min(old*sign+1, maxScore)
		if old*sign < 0 {
			own = min(old*sign+strayWeight, 0)
		}
		if own*sign == old || e.lead.CompareAndSwap(old, own*sign) {
			return
		}
	}
}

// The method "reading" returns the form to assume for the account's numbers. Unlike
// [tonEvidence.shown], it ignores rare exceptions from the usual form.
func (e *tonEvidence) reading() tonForm {
	shown := e.shown()
	switch {
	case shown != formsMixed:
	case e.lead.Load() >= strayWeight:
		return formNational
	case e.lead.Load() <= -strayWeight:
		return formInternational
	}
	return shown
}

// setOnce sets a bit, and reports whether the bit was clear before.
func setOnce(set *atomic.Uint32, bit uint32) bool {
	return set.Load()&bit == 0 && set.Or(bit)&bit == 0
}

// commit stores an address form in the registry, so that all nodes see it. It skips ambiguous
// forms and forms that are already stored.
func (e *tonEvidence) commit(form tonForm) {
	if form == formAmbiguous || e.recorded()&form != 0 {
		return
	}
	it := store.PutItem{Space: spaceTONNational, Key: e.account, Value: []byte("seen")}
	if form == formInternational {
		it.Space = spaceTONInternational
	}
	e.node.Go(func(ctx context.Context) {
		if _, err := e.node.PutRecord(ctx, it); err != nil { // PutRecord retries by itself, until the node stops
			e.node.Log.WarnContext(ctx, "use of TON 1 not recorded", "system_id", e.account, "err", err)
		}
	})
}

// recorded returns the forms that are stored in the registry for this account.
func (e *tonEvidence) recorded() (forms tonForm) {
	if _, ok := e.node.Store.Record(spaceTONNational, e.account); ok {
		forms |= formNational
	}
	if _, ok := e.node.Store.Record(spaceTONInternational, e.account); ok {
		forms |= formInternational
	}
	return forms
}

// The method "shown" returns the forms that any node has seen: formNational, formInternational,
// both (formsMixed) or none.
//
// An account that has sent a number with +1 may also send North American numbers without the
// "+". Assuming formNational is then risky. So formNational is reported as formsMixed until the
// account's score reaches strayWeight.
func (e *tonEvidence) shown() tonForm {
	if e == nil {
		return 0
	}
	forms := tonForm(e.seen.Load())&formsMixed | e.recorded()
	if forms == formNational && e.plusOne.Load() && e.lead.Load() < strayWeight {
		return formsMixed
	}
	return forms
}

// isAmbiguous reports whether the operator must set the account's option ton_1. That is the
// case if the account has used both forms, or has sent only ambiguous addresses.
func (e *tonEvidence) isAmbiguous(shown tonForm) bool {
	return shown == formsMixed || shown == 0 && tonForm(e.seen.Load())&formAmbiguous != 0
}

// collectTON exports one series for each account that needs the option ton_1, or surely does not.
func (c *Current) collectTON(out scrape.Output) {
	ambiguous := out.Gauge("bridge_ton_ambiguous",
		"1 if the account needs the option ton_1, because the country of its numbers with TON 1 is unclear. 0 if it is clear.", "account")
	p := c.Load()
	if p == nil {
		return
	}
	for id, a := range p.Accounts {
		switch shown := a.evidence.shown(); {
		case a.TON1 == "" && a.CountryCode == "86" && a.evidence.isAmbiguous(shown):
			ambiguous(1, id)
		case a.TON1 != "" || a.CountryCode != "86" || shown != 0:
			ambiguous(0, id)
		}
	}
}
