package filing

import (
	"cmp"
	"context"
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// Refresh fetches review (audit) states from Alibaba Cloud and saves them in the drafts file.
// Each draft template and each SMS signature (sender name) has such a state. Refresh returns
// all templates and signatures of the Alibaba Cloud account.
func (f *Filer) Refresh(ctx context.Context, file *drafts.File) (provider.Catalog, error) {
	if err := f.checkEndpoint(&file.Content); err != nil {
		return provider.Catalog{}, err
	}
	listedAt := f.now()
	account, err := f.api.Catalog(ctx, route)
	if err != nil {
		return account, i18n.Errorf("list the templates and signatures: %w", explain(err))
	}
	followSignatures(&file.Content, account, listedAt)
	for _, d := range file.Drafts {
		overdue := listedAt.Sub(d.FiledAt) >= f.ListLag
		if d.Code == "" || d.State == drafts.Cancelled {
			f.findCode(&file.Content, d, account, overdue)
		} else if err := f.refreshFiled(ctx, d, account, overdue); concernsEntry(err) {
			f.say("draft %d: %v; if %s was deleted, remove the draft's code and state", d.ID, explain(err), d.Code)
		} else if err != nil {
			return account, i18n.Errorf("draft %d: %w", d.ID, explain(err))
		}
		if d.Code != "" && file.Calls.Last.IsZero() {
			// recordCall notes in the drafts file whether the template codes come from the
			// simulator.
			f.recordCall(&file.Content, 0)
		}
	}
	return account, file.Save()
}

// findCode searches the Alibaba Cloud account for a template with the draft's text. It copies
// the template code and the state to the draft. Alibaba Cloud lists a new template only after a
// delay. The parameter overdue is true if that delay has passed since the draft was submitted.
func (f *Filer) findCode(c *drafts.Content, d *drafts.Draft, account provider.Catalog, overdue bool) {
	text := d.Text
	if unanswered(d) {
		text = cmp.Or(d.FiledText, text)
	} else if !d.AwaitsFiling() {
		return
	}
	t := findText(account, text, d)
	switch {
	case t.Code != "" && slices.ContainsFunc(c.Drafts, func(other *drafts.Draft) bool { return other != d && other.Code == t.Code }):
	case t.Code != "":
		f.say("draft %d is already in the account as %s", d.ID, t.Code)
		setState(d, t)
	case unanswered(d) && overdue:
		f.say("draft %d can be filed again: its call got no answer, and the account lacks the template after %v", d.ID, f.ListLag)
		d.State = drafts.Unfiled
	case unanswered(d):
		f.say("draft %d is not in the account's list yet; it will not be filed again before %s (UTC+8)",
			d.ID, d.FiledAt.Add(f.ListLag).In(configs.ChinaTime).Format(time.DateTime))
	}
}

// refreshFiled updates the state of a draft that has a template code. The account's template
// list can be out of date. So refreshFiled calls GetSmsTemplate for a draft that is not
// approved yet.
func (f *Filer) refreshFiled(ctx context.Context, d *drafts.Draft, account provider.Catalog, overdue bool) error {
	if d.State == drafts.Approved && findTemplate(account, d.Code).State == provider.AuditPassed {
		return nil
	}
	t, err := f.api.Template(ctx, route, d.Code)
	if err != nil {
		return err
	}
	// A corrected text was submitted with UpdateSmsTemplate, but that API call got no response.
	// Each submission gets a new OrderId. So a rejection with the old OrderId belongs to the
	// previous submission.
	if unanswered(d) && t.State == provider.AuditRejected && (t.Order == d.Order || d.Order == "") {
		if !overdue {
			return nil
		}
		if t.Text != d.FiledText {
			// Alibaba Cloud never received the new text. Set the state now. Otherwise setState
			// would see a new rejection and clear the user's confirmation (d.Agreed).
			d.State = drafts.Rejected
		}
	}
	setState(d, t.CatalogTemplate)
	d.Order = cmp.Or(t.Order, d.Order)
	return nil
}

// FollowCatalog updates the drafts and signatures in c without calling the API. It uses the
// lists that a node fetched from Alibaba Cloud at listedAt.
func FollowCatalog(c *drafts.Content, account provider.Catalog, listedAt time.Time) {
	followSignatures(c, account, listedAt)
	for _, d := range c.Drafts {
		t := findTemplate(account, d.Code)
		if d.Code == "" && unanswered(d) {
			t = findText(account, cmp.Or(d.FiledText, d.Text), d)
		}
		// If the draft was submitted again, the list may still show the rejection of the
		// previous submission.
		earlier := listedAt.Before(d.FiledAt) || t.Text != "" && t.Text != cmp.Or(d.FiledText, d.Text) || unanswered(d) && d.Code != ""
		if t.Code != "" && !outdated(d.State, t.State, earlier) {
			setState(d, t)
		}
	}
}

// outdated reports whether the listed state may be older than the known state. The listed state
// comes from Alibaba Cloud, and the known state from the drafts file.
func outdated(known drafts.State, listed provider.AuditState, earlierApplication bool) bool {
	if listed == provider.AuditPending {
		return known != drafts.Unfiled && known != drafts.Filing
	}
	return listed != provider.AuditPassed && earlierApplication
}

func followSignatures(c *drafts.Content, account provider.Catalog, listedAt time.Time) {
	for _, s := range c.Signatures {
		listed := findSignature(account, s.Name)
		if listed.State != provider.AuditAbsent && !listedAt.Before(s.FiledAt) {
			s.State, s.Reason = stateOf(listed.State), listed.Reason
		}
	}
}

// setState copies a template's state to the draft. A new rejection or cancellation clears
// d.Agreed, so the user must review the draft again.
func setState(d *drafts.Draft, t provider.CatalogTemplate) {
	d.Code, d.FiledText = t.Code, cmp.Or(t.Text, d.FiledText)
	switch state := stateOf(t.State); state {
	case d.State:
	case drafts.Rejected:
		d.Reject(t.Reason)
	case drafts.Cancelled:
		d.State, d.Agreed = state, false
	default:
		d.State, d.Reason = state, ""
	}
}

// stateOf converts Alibaba Cloud's review state to a draft state. An unknown state counts as
// still under review.
func stateOf(s provider.AuditState) drafts.State {
	states := map[provider.AuditState]drafts.State{
		provider.AuditPassed: drafts.Approved, provider.AuditRejected: drafts.Rejected, provider.AuditWithdrawn: drafts.Cancelled,
	}
	return cmp.Or(states[s], drafts.InAudit)
}

func findTemplate(account provider.Catalog, code string) provider.CatalogTemplate {
	if i := slices.IndexFunc(account.Templates, func(t provider.CatalogTemplate) bool { return t.Code == code }); i >= 0 {
		return account.Templates[i]
	}
	return provider.CatalogTemplate{}
}

// findText returns the template that was filed for a text, or the zero value. It prefers an
// approved template and ignores cancelled ones.
func findText(account provider.Catalog, text string, d *drafts.Draft) provider.CatalogTemplate {
	for _, state := range []provider.AuditState{provider.AuditPassed, provider.AuditPending, provider.AuditOther, provider.AuditRejected} {
		for _, t := range account.Templates {
			if t.State == state && (drafts.IsNameOf(t.Name, text, d.International) || t.Text == text && t.Type == d.Type()) {
				return t
			}
		}
	}
	return provider.CatalogTemplate{}
}

// findSignature returns the named signature. If several have the name, it prefers an approved one.
func findSignature(account provider.Catalog, name string) provider.CatalogSignature {
	found := provider.CatalogSignature{State: provider.AuditAbsent}
	for _, s := range account.Signatures {
		if s.Name == name && found.State != provider.AuditPassed {
			found = s
		}
	}
	return found
}

// PrintStates prints the number of drafts in each state, the rejections and the next steps.
func (f *Filer) PrintStates(c *drafts.Content) {
	count := map[drafts.State]int{}
	for _, d := range c.Drafts {
		count[d.State]++
	}
	f.say("%d approved, %d in audit, %d rejected, %d not filed",
		count[drafts.Approved], count[drafts.InAudit], count[drafts.Rejected], count[drafts.Unfiled]+count[drafts.Cancelled])
	for _, d := range c.Drafts {
		switch d.State {
		case drafts.Rejected:
			f.say("draft %d was rejected: %s %q  %s", d.ID, d.Code, d.Reason, d.FiledText)
		case drafts.Cancelled:
			f.say("draft %d: the audit of %s was cancelled", d.ID, d.Code)
		case drafts.Filing:
			f.say("draft %d: the result of its call is unknown; run `smppctl template file` again later", d.ID)
		}
	}
	for _, s := range c.Signatures {
		if s.State != drafts.Approved {
			f.say("signature %s: %s %s", s.Name, cmp.Or(f.words().Label("review_state.", string(s.State)), f.words().Sprintf("not filed")), s.Reason)
		}
	}
	if count[drafts.InAudit] > 0 {
		f.say("To get the audit results, run `smppctl template follow %s%s` later.", f.Drafts, f.Flags)
	}
	if count[drafts.Rejected]+count[drafts.Cancelled] > 0 {
		f.say("To correct the rejected drafts, run `smppctl template review %s --rejected`.", f.Drafts)
	}
	if count[drafts.Approved] > 0 {
		f.say("To add the approved templates to a policy, run `smppctl template adopt %s`.", f.Drafts)
	}
}
