package filing

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs/i18n"
)

// A step is the planned API request for one draft (proposed template).
type step struct {
	id          int
	application aliyun.TemplateApplication
}

// plan prints and returns the planned API requests. It orders the drafts by their number of
// matching texts, highest first.
func (f *Filer) plan(c *drafts.Content, account provider.Catalog) (steps []step) {
	var anySignature string
	for _, s := range slices.Backward(account.Signatures) { // prefer the first general signature
		if s.State == provider.AuditPassed && (anySignature == "" || !s.CodesOnly) {
			anySignature = s.Name
		}
	}
	list := slices.DeleteFunc(slices.Clone(c.Drafts), func(d *drafts.Draft) bool { return !d.AwaitsFiling() })
	slices.SortStableFunc(list, func(a, b *drafts.Draft) int { return cmp.Compare(b.Texts, a.Texts) })
	for _, d := range list {
		a := f.application(d, anySignature)
		if err := cmp.Or(checkDraft(c, d, steps), f.checkSignature(a, account), f.checkProof(a)); err != nil {
			f.say("draft %d is skipped: %v", d.ID, err)
			if d.Signature != "" && f.checkSignature(a, account) != nil {
				f.adviseReplacement(d.Signature, account)
			}
			continue
		}
		f.say("%5d  %-13s  %-9s  %s", d.ID, cmp.Or(a.Code, f.words().Text("draft.new")), f.words().ClassName(d.Type()), d.Text)
		if !d.International {
			f.printContacts(d)
			f.warnOfLink(d)
		}
		_, open := check.ForAuditor(d)
		for _, name := range open {
			f.say("       warning: the auditor gets no plausible value for ${%s}; give that variable an example in the drafts file", name)
		}
		steps = append(steps, step{d.ID, a})
	}
	return steps
}

// adviseReplacement explains what to do about an unusable signature, which may be a label.
func (f *Filer) adviseReplacement(signature string, account provider.Catalog) {
	f.say("       to use another signature, run `smppctl signature replace %s NEW`, and then `smppctl template draft` again", signature)
	f.say("       %s", f.words().Text("replace.hides", signature))
	if !findSignature(account, signature).State.Passed() {
		f.say("       %s", f.words().Text("replace.keep_label", signature))
		f.say("       %s", f.words().Text("replace.edit_draft"))
	}
}

func (f *Filer) printSchedule(c *drafts.Content, n int) {
	today := min(n, f.quotaLeft(c))
	duration := ""
	if total := time.Duration(today-1) * f.Interval; total > 0 {
		duration = f.words().Sprintf(" (one every %v, %v in total)", f.Interval, total)
	}
	f.say("Drafts to file: %d today%s, %d on later days. Audits take about 2 hours between 9:00 and 19:00 (UTC+8).",
		today, duration, n-today)
}

func checkDraft(c *drafts.Content, d *drafts.Draft, planned []step) error {
	for _, finding := range check.Draft(d) {
		if finding.Error {
			return finding.Cause
		}
	}
	for _, other := range c.Drafts {
		if other.International != d.International {
			continue
		}
		filed := other.FiledText == d.Text && slices.Contains([]drafts.State{drafts.Filing, drafts.InAudit, drafts.Approved}, other.State)
		if filed || other.Text == d.Text && slices.ContainsFunc(planned, func(s step) bool { return s.id == other.ID }) {
			return i18n.Errorf("draft %d has the same text; one template works with all signatures", other.ID)
		}
	}
	return nil
}

func (f *Filer) checkSignature(a aliyun.TemplateApplication, account provider.Catalog) error {
	switch state := findSignature(account, a.Signature).State; {
	case a.International:
	case state == provider.AuditPending:
		return i18n.Errorf("its signature %s is still in audit", a.Signature)
	case !state.Passed():
		return i18n.Errorf("it needs an approved signature; run `smppctl template file --sign %s%s`", cmp.Or(a.Signature, "NAME"), f.Flags)
	case a.Class != drafts.OTP && !slices.ContainsFunc(account.Signatures, func(s provider.CatalogSignature) bool {
		return s.Name == a.Signature && s.State.Passed() && !s.CodesOnly
	}):
		return i18n.Errorf("its signature %s is for one-time codes only (验证码类型); it needs a general signature", a.Signature)
	}
	return nil
}

func (f *Filer) checkProof(a aliyun.TemplateApplication) error {
	if !a.International && check.NeedsProof(a) && len(a.Proofs) == 0 && !f.Simulator {
		return i18n.Errorf("a promotion needs proof that the recipients agreed; pass --proof, or file it in Alibaba Cloud's console")
	}
	return nil
}

// application adds the facts about the company to a draft's application.
func (f *Filer) application(d *drafts.Draft, defaultSignature string) aliyun.TemplateApplication {
	a := check.Application(d)
	a.Signature, a.Website = cmp.Or(a.Signature, defaultSignature), f.Website
	if d.Class == drafts.Promotion {
		a.Proofs = f.Proofs
	}
	if f.Company == "" {
		a.Contacts = nil
	}
	for i := range a.Contacts {
		c := &a.Contacts[i]
		c.Company, c.OrganizationCode, c.Reason = f.Company, f.OrganizationCode, f.CompanyReason
	}
	return a
}

// printContacts lists the phone numbers of a draft, and warns of those that stay undeclared.
func (f *Filer) printContacts(d *drafts.Draft) {
	for _, c := range check.Application(d).Contacts {
		switch {
		case f.Company == "":
			f.say("       warning: carriers may block an undeclared phone number (%s); pass --company and --organization-code", c.Content)
		case c.Variable != "":
			f.say("       declares %s in ${%s} as %s", c.Content, c.Variable, c.Type)
		default:
			f.say("       declares %s as %s", c.Content, c.Type)
		}
	}
	for _, name := range check.Undeclared(d) {
		f.say("       warning: carriers may block an undeclared phone number in ${%s}; list its numbers under the variable's key hotlines", name)
	}
}

func (f *Filer) warnOfLink(d *drafts.Draft) {
	switch {
	case template.HasIPAddress(d.Text):
		f.say("       warning: carriers may block an IP address, which cannot be declared; "+
			`set "agreed: false" in draft %d, review it, and delete the address with "e"`, d.ID)
	case template.HasURL(d.Text):
		f.say("       warning: carriers may block an undeclared link; declare its domain in Alibaba Cloud's console")
	}
}
