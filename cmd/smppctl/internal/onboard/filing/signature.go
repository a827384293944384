package filing

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"unicode/utf8"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs/i18n"
)

// maxSignRemark limits the description of an SMS signature (sender name), in characters.
const maxSignRemark = 200

// Signature asks the user to confirm, and then submits a new or rejected signature to Alibaba
// Cloud. An approved signature is submitted again only if a.Update is set. The file argument
// can be nil.
//
// The method is safe to repeat. It first checks with GetSmsSign whether the signature was
// already submitted.
func (f *Filer) Signature(ctx context.Context, file *drafts.File, a aliyun.SignApplication) error {
	if file != nil {
		if err := f.checkEndpoint(&file.Content); err != nil {
			return err
		}
	}
	known, err := f.querySignature(ctx, a.Name)
	if err != nil {
		return err
	}
	switch state := stateOf(known.State); {
	case known.State == provider.AuditAbsent:
	case state == drafts.InAudit, state == drafts.Approved && !a.Update:
		f.say("signature %s is already in the account: %s", a.Name, f.words().Label("review_state.", string(state)))
		return f.saveSignature(file, known)
	case state == drafts.Rejected:
		f.say("signature %s was rejected: %q", a.Name, known.Reason)
	}
	a.Update = known.State != provider.AuditAbsent
	if err := f.planSignature(ctx, &a); err != nil {
		return err
	}
	if !f.Confirm() {
		return errNotConfirmed
	}
	filed, err := f.fileSignature(ctx, a, known)
	if err != nil {
		return err
	}
	f.say("signature %s is filed. After the audit, the carriers need 5 to 15 working days to register it.", a.Name)
	return f.saveSignature(file, filed)
}

func (f *Filer) fileSignature(ctx context.Context, a aliyun.SignApplication, before aliyun.SignDetails) (aliyun.SignDetails, error) {
	order, err := f.api.FileSign(ctx, route, a)
	if !uncertain(err) {
		return aliyun.SignDetails{CatalogSignature: provider.CatalogSignature{Name: a.Name, State: provider.AuditPending}, Order: order}, explain(err)
	}
	after, queryErr := f.querySignature(ctx, a.Name)
	if queryErr != nil || after.State == before.State && after.Order == before.Order {
		return after, i18n.Errorf("the call got no clear answer; run the command again later: %w", err)
	}
	return after, nil
}

// querySignature looks up a signature in the Alibaba Cloud account. A missing signature gets
// the state AuditAbsent. Alibaba Cloud documents no error code for a missing signature. So
// after a rejected lookup, querySignature searches the list of all signatures.
func (f *Filer) querySignature(ctx context.Context, name string) (aliyun.SignDetails, error) {
	known, err := f.api.Sign(ctx, route, name)
	if err != nil && !uncertain(err) && !errors.Is(err, provider.ErrCatalogDenied) {
		var account provider.Catalog
		account, err = f.api.Catalog(ctx, route)
		known.CatalogSignature = findSignature(account, name)
	}
	return known, explain(err)
}

// planSignature validates and prints the request for a signature. It also chooses the
// qualification. A qualification is Alibaba Cloud's verified record of a company, here the
// signature's owner.
func (f *Filer) planSignature(ctx context.Context, a *aliyun.SignApplication) error {
	for _, finding := range template.LintSignature(a.Name) {
		if finding.Warning {
			return i18n.Errorf("signature %q %v", a.Name, errors.New(finding.Text))
		}
		f.say("warning: %s %v", a.Name, errors.New(finding.Text))
	}
	if utf8.RuneCountInString(a.Remark) > maxSignRemark {
		return i18n.Errorf("--description has more than %d characters", maxSignRemark)
	}
	list, err := f.api.Qualifications(ctx, route)
	if err != nil {
		return i18n.Errorf("list the qualifications: %w", explain(err))
	}
	if len(list) == 0 {
		return i18n.Errorf("the account has no approved qualification (资质); submit the company's documents in Alibaba Cloud's console first")
	}
	thirdParty := a.Authorization != ""
	list = slices.DeleteFunc(list, func(q aliyun.Qualification) bool { return q.UseBySelf == strconv.FormatBool(thirdParty) })
	switch {
	case len(list) > 0:
	case thirdParty:
		return i18n.Errorf("the account has no approved qualification for others (他用), which --authorization-letter needs")
	default:
		return i18n.Errorf("the account's approved qualifications are all for others (他用); pass --authorization-letter, or submit one for your own use (自用)")
	}
	for _, q := range list {
		if q.ID == a.Qualification || a.Qualification == "" && len(list) == 1 {
			a.Qualification, a.Remark = q.ID, cmp.Or(a.Remark, q.Company+"向其客户发送验证码和业务通知。")
			f.say("The signature %s will be filed for %s (qualification %s). Description: %s", a.Name, q.Company, q.ID, a.Remark)
			return nil
		}
	}
	for _, q := range list {
		f.say("%s  %s", q.ID, q.Company)
	}
	return i18n.Errorf("choose one of these approved qualifications with --qualification")
}

func (f *Filer) saveSignature(file *drafts.File, known aliyun.SignDetails) error {
	if file == nil {
		return nil
	}
	s := file.Signature(known.Name)
	if s == nil {
		s = &drafts.Signature{Name: known.Name}
		file.Signatures = append(file.Signatures, s)
	}
	s.State, s.Order, s.Reason, s.FiledAt = stateOf(known.State), known.Order, known.Reason, f.now().UTC()
	f.recordCall(&file.Content, 0)
	return file.Save()
}
