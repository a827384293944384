package resend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/feature/kept"
	"smppbridge/bridge/feature/keptlist"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// Package keptlist tells whether a text that keep_unmatched has kept still waits. Such a text was never
// tried. So its copy is the client's message.

// These states replace keptlist.Waits.
const (
	needsTemplate = "needs_template"
	canBeSent     = "can_be_sent"
	cannotBeSent  = "cannot_be_sent"
)

// A KeptText is a text that keep_unmatched has kept.
type KeptText struct {
	Number store.Number
	// State is needs_template, can_be_sent or cannot_be_sent while the text waits. Afterwards, it is
	// under_way, done, discarded or lost.
	State  string
	Reason string // for needs_template the matcher's, and otherwise a key of AgainResult.Skipped, or ""
	// Last is the copy, repeat or duplicate that stands for the text, or the text itself.
	Last store.Number
	// Duplicate is true if a later kept text is counted in place of this one. If that one waits, Successor
	// is its number.
	Duplicate bool
	Successor store.Number
	LostAt    time.Time

	// These fields are empty if the text is deleted, or if its phone is forgotten.
	Phone, Text string
	AcceptedAt  time.Time

	// These fields are set while the text waits.
	Template, Variable string // the template that takes it, or that refuses the value of this variable
	Err                string // of Last, if that is a copy or a repeat
	ForeignErr         bool   // Err is an upstream SMSC's own
	Cost               billing.Amount
}

// KeptTexts returns the kept texts of an account, the oldest first. If numbers are given, it returns
// only the texts that have one of them as their Number or Last. It reads this node's state as it is.
func (r *Resender) KeptTexts(ctx context.Context, account string, only ...store.Number) ([]KeptText, error) {
	req, err := r.newRequest(operator.AgainOptions{})
	p := r.Policy.Load()
	if a := p.Accounts[account]; err != nil || a == nil || !a.KeepUnmatched {
		return nil, err
	}
	texts, err := req.keptList.Texts(ctx, p.Accounts[account], only...)
	list := make([]KeptText, len(texts))
	for i := 0; i < len(texts) && err == nil; i++ {
		list[i], err = req.describe(p, &texts[i])
	}
	return list, err
}

func (r *request) describe(p *policy.Policy, t *keptlist.Text) (KeptText, error) {
	k := KeptText{Number: t.Number, State: t.State, Reason: t.Reason, Last: t.Last, Duplicate: t.Duplicate, Successor: t.Successor, LostAt: t.LostAt}
	if t.Reason == keptlist.Forgotten {
		return k, nil
	}
	e := &finalMessage{number: t.Number}
	var err error
	if e.message, e.status, err = r.Node.Store.Lookup(t.Number); err == nil {
		k.Phone, k.AcceptedAt = e.message.Phone, store.FromMillis(e.status.AcceptedAt)
		k.Text, _ = p.Accounts[e.message.Account].TextOf(&e.message) // It is empty if it cannot be decoded.
	}
	var last *finalMessage
	if err == nil && t.State == keptlist.Waits {
		last, err = r.lastOf(e, t)
	}
	if errors.Is(err, store.ErrNotFound) {
		if err = nil; t.State == keptlist.Waits {
			k.State, k.Reason = keptlist.Lost, skipPurged
		}
	}
	if last == nil {
		return k, err
	}
	if !kept.MayBeKept(&last.message, &last.status) {
		k.Err = cmp.Or(last.status.Err, errcode.Expired)
		k.ForeignErr = errcode.Cause(last.status.Err, last.message.Code) == errcode.Foreign
	}
	c, reason := r.copyOfKept(p, e, last, t)
	k.State, k.Reason, k.Template, k.Cost = canBeSent, reason, c.copy.TemplateCode, c.cost
	switch miss, ok := errors.AsType[*template.NoMatch](c.refusal); {
	case ok:
		k.State, k.Reason, k.Template, k.Variable = needsTemplate, miss.Reason.String(), miss.Code, miss.Variable
	case c.refusal != nil && kept.IsSingle(&c.copy): // It is longer than all templates.
		k.State, k.Reason = needsTemplate, template.NoTemplate.String()
	case reason != "":
		k.State = cannotBeSent
	}
	return k, nil
}

// DiscardKept ends the wait of kept texts, and of their older duplicates. No resend sends them afterwards.
// It returns how many of the given texts waited.
func (r *Resender) DiscardKept(ctx context.Context, account string, numbers []store.Number) (int, error) {
	req, err := r.begin(ctx, operator.AgainOptions{})
	if err != nil {
		return 0, fmt.Errorf("discard kept texts: %w", err)
	}
	a := r.Policy.Load().Accounts[account]
	if a == nil {
		return 0, policy.ErrUnknownAccount
	}
	return req.keptList.Discard(ctx, a, numbers)
}

// listOfKept returns r.Kept, or a new list that knows no retention.
func (r *Resender) listOfKept() *keptlist.List {
	if r.Kept != nil {
		return r.Kept
	}
	return keptlist.New(r.Node, r.Policy, math.MaxInt64)
}

// judgeKept notes the current states of some kept texts.
func (r *request) judgeKept(ctx context.Context, account string, numbers []store.Number) error {
	a := r.Policy.Load().Accounts[account]
	if a == nil || len(numbers) == 0 {
		return nil
	}
	texts, err := r.keptList.Texts(ctx, a, numbers...)
	for _, n := range numbers {
		delete(r.kept, n)
	}
	for i := range texts {
		r.kept[texts[i].Number] = &texts[i]
	}
	return err
}

// keptCandidate returns the copy of an unmatched text, or the reason to skip it.
func (r *request) keptCandidate(p *policy.Policy, e *finalMessage) (c *candidate, reason string, err error) {
	t := r.kept[e.number]
	switch {
	case t == nil:
		return nil, skipCode, nil
	case t.State != keptlist.Waits:
		return nil, cmp.Or(t.Reason, skipResent), nil
	}
	last, err := r.lastOf(e, t)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, skipPurged, nil
	case err != nil:
		return nil, "", err
	// A second click must not send a copy again that has failed since the page was shown.
	case last.message.Resends != 0 && (!r.options.Copies || last.status.ChangedAt > r.options.EndedBy.UnixMilli()):
		return nil, skipResent, nil
	}
	c, reason = r.copyOfKept(p, e, last, t)
	r.identify(p, c)
	return c, reason, nil
}

// lastOf returns the message t.Last. e is the text itself.
func (r *request) lastOf(e *finalMessage, t *keptlist.Text) (*finalMessage, error) {
	if t.Last == e.number {
		return e, nil
	}
	m, s, err := store.LookupResult(r.Node.Store, t.Last)
	if err != nil {
		return nil, err
	}
	return &finalMessage{t.Last, m, s}, nil
}

// copyOfKept prepares the copy of a text that waits. If there is a reason, it must not be sent.
func (r *request) copyOfKept(p *policy.Policy, e, last *finalMessage, t *keptlist.Text) (c *candidate, reason string) {
	c, start := r.newCandidate(p, e), r.Node.Now()
	c.draft.Resends = last.number
	if e.hasOldRef(start) { // The client may use the ref for another message.
		withoutRef := e.message
		withoutRef.DedupeFor = 0
		c.draft.Original = &withoutRef
		c.draft.Wants = 0
	}
	if !c.endBy(t.ValidUntil, start) {
		return c, skipTooLate
	}
	switch reason = cmp.Or(r.check(p, c), r.badNumber(p, last)); {
	case reason != "":
	case e.status.Refused:
		reason = skipRefused
	case p.Accounts[e.message.Account].DryRun: // The copy would end the wait, and reach no phone.
		reason = skipDryRun
	case p.IsOfOtherMode(&e.message):
		reason = skipOtherMode
	case t.MaybeRepeated:
		reason = skipMaybeResent
	}
	return c, reason
}
