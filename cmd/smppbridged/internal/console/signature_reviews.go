package console

import (
	"slices"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
)

// signatureReviews lists the signatures that are not sent: the unapproved and the replaced ones.
type signatureReviews struct {
	Rows          []unapprovedSignature // those in use come first
	More          int
	SeveralClouds bool
	Replacements  map[string]string // by former signature
}

// An unapprovedSignature is a signature that one provider account cannot send.
type unapprovedSignature struct {
	provider.CatalogSignature
	CloudAccount      string
	InUse             bool
	Replace           link // set if InUse
	approvedElsewhere bool
}

// Standing returns the colour and shape of the review's result.
func (s unapprovedSignature) Standing() state {
	if s.InUse {
		return stateLost
	}
	return stateWaits
}

func newSignatureReviews(r *request) (signatureReviews, error) {
	catalogs, err := r.catalogs()
	var used, unused []unapprovedSignature
	for _, c := range catalogs.Accounts {
		for _, s := range unapprovedSignatures(c, catalogs) {
			if s.InUse {
				s.Replace = r.signatureReplacementLink(s.Name)
				used = append(used, s)
			} else {
				unused = append(unused, s)
			}
		}
	}
	rows := slices.Concat(used, unused)
	shown := min(len(rows), maxRankedRows)
	return signatureReviews{Rows: rows[:shown], More: len(rows) - shown,
		SeveralClouds: len(catalogs.Accounts) > 1, Replacements: catalogs.FormerSignatures}, err
}

// unapprovedSignatures includes the policy's signatures that c does not list, unless they belong to
// another provider account.
func unapprovedSignatures(c catalog.Status, all adminapi.Catalogs) (rows []unapprovedSignature) {
	inUse := all.RoutedSignatures[c.Account]
	candidates := slices.Clone(c.Signatures)
	if c.Heeds { // An outdated catalog lacks the signatures that were approved later.
		for _, name := range inUse {
			candidates = append(candidates, provider.CatalogSignature{Name: name, State: provider.AuditAbsent})
		}
	}
	seen := map[string]bool{}
	for _, s := range candidates {
		if seen[s.Name] || isSignatureApproved(s.Name, c) { // A resubmitted signature is listed twice.
			continue
		}
		seen[s.Name] = true
		elsewhere := isSignatureApproved(s.Name, all.Accounts...)
		if s.State == provider.AuditAbsent && elsewhere {
			continue
		}
		rows = append(rows, unapprovedSignature{CatalogSignature: s, CloudAccount: c.Account,
			InUse: slices.Contains(inUse, s.Name), approvedElsewhere: elsewhere})
	}
	return rows
}

// isSignatureApproved reports whether any of the provider accounts can send a signature.
func isSignatureApproved(name string, accounts ...catalog.Status) bool {
	approved := func(s provider.CatalogSignature) bool { return s.Name == name && s.State.Passed() }
	return slices.ContainsFunc(accounts, func(c catalog.Status) bool { return slices.ContainsFunc(c.Signatures, approved) })
}

// withdrawn returns a signature in use that no provider account can send, or nil. An absent one is
// the last choice, because it may belong to a provider without a catalog.
func (v signatureReviews) withdrawn() (absent *unapprovedSignature) {
	for _, s := range v.Rows {
		switch {
		case !s.InUse, s.approvedElsewhere:
		case s.State != provider.AuditAbsent:
			return &s
		case absent == nil:
			absent = &s
		}
	}
	return absent
}
