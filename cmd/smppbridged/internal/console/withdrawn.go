package console

import (
	"slices"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store/errcode"
)

// withdrawalCure leads to the replacement of the first withdrawn template among the codes, or else
// of a withdrawn signature. It returns nil if there is neither.
func (r *request) withdrawalCure(codes []string, signatures signatureReviews) *link {
	withdrawn := r.withdrawnTemplates()
	for _, code := range codes {
		if slices.Contains(withdrawn, code) {
			return new(r.replacementLink(code))
		}
	}
	if s := signatures.withdrawn(); s != nil {
		return &s.Replace
	}
	return nil
}

// judgeTemplates is like judge, but an alarm about an approval gets the replacement as its button.
// The usual button becomes a link. Without a listed withdrawal, replacement is nil.
func (r *request) judgeTemplates(own problemList, otherwise verdict, replacement *link) (verdict, problemList) {
	v, rest := r.judge(own, otherwise)
	if len(own.Rows) == 0 {
		return v, rest
	}
	first := own.folded().Rows[0]
	alarm := first.Alert.Name
	if replacement == nil && alarm == "TemplateBlocked" {
		replacement = r.rejectionCure(first)
	}
	if replacement == nil || alarm != "TemplateBlocked" && alarm != "TemplateWithdrawn" {
		return v, rest
	}
	if v.Button != nil {
		v.Links = append(v.Links, *v.Button)
		v.Button = nil
	}
	r.leadTo(&v, *replacement)
	return v, rest
}

// rejectionCure leads to the replacement of a signature or template that the provider rejects
// although it lists it as approved. It returns nil if the journal shows neither, or if that has been replaced.
func (r *request) rejectionCure(p problemRow) *link {
	if sign, isRejected := r.rejectedSignature(p); isRejected {
		if sign == "" {
			return nil
		}
		return new(r.signatureReplacementLink(sign))
	}
	// A message without a route has err 031 too, but no code of the provider.
	isFromProvider := func(m journal.Record) bool { return m.Code != "" }
	if !slices.ContainsFunc(r.rejectionsDuring(p, errcode.Template), isFromProvider) {
		return nil
	}
	_, err := adminapi.GetTemplate.Call(r.Context(), shared{r, statusInterval}, adminapi.Empty{}, nil, p.Object)
	if err != nil { // The alarm outlasts a removal.
		return nil
	}
	return new(r.replacementLink(p.Object))
}
