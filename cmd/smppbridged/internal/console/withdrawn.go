package console

// withdrawalCure leads to the replacement of the first unapproved template among the codes, or else
// of a withdrawn signature. It returns nil if there is neither.
func (r *request) withdrawalCure(codes []string, approvals map[string][]templateApproval, signatures signatureReviews) *link {
	for _, code := range codes {
		if isUnapproved(approvals[code]) {
			return new(r.replacementLink(code))
		}
	}
	if s := signatures.withdrawn(); s != nil {
		return &s.Replace
	}
	return nil
}

// judgeTemplates is like judge, but an alarm about an approval gets the replacement, if there is one,
// as its button. The usual button becomes a link.
func (r *request) judgeTemplates(own problemList, otherwise verdict, replacement *link) (verdict, problemList) {
	v, rest := r.judge(own, otherwise)
	if len(own.Rows) == 0 {
		return v, rest
	}
	first := own.folded().Rows[0]
	alarm := first.Alert.Name
	sign, _ := r.rejectedSignature(first)
	if replacement == nil && sign != "" {
		replacement = new(r.signatureReplacementLink(sign))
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
