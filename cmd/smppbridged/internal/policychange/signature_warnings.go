package policychange

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/counterpart"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

// A replacement is a change of the policy that sends the signature "former" as "use".
type replacement struct {
	words         *wording.Language
	catalogs      []catalog.Status
	before, after *configs.Policy
	former, use   string
}

// warnings says which messages would lose a label, would not arrive with the new signature, or would cost more.
func (c *replacement) warnings() (list []string) {
	earlierUse, wasReplaced := c.before.SignatureReplacements()[c.former]
	hides := c.words.Text("replace.hides", c.former)
	if !wasReplaced && !slices.Contains(c.before.Signatures, c.former) {
		unknown := c.words.Text("replace.not_in_policy", c.former, c.words.Names(c.after.Signatures))
		list = append(list, unknown+" "+hides+" "+c.words.Text("replace.keep_label", c.former))
	} else if c.formerIsAbsent() {
		list = append(list, hides)
	}
	routes := slices.DeleteFunc(slices.Clone(c.after.Routes), func(r configs.Route) bool { return !allows(r.Signatures, c.use) })
	if len(routes) == 0 {
		list = append(list, c.words.Text("replace.no_route", c.use))
	}
	for i := range routes {
		for _, warning := range c.routeWarnings(&routes[i]) {
			if !slices.Contains(list, warning) { // Routes can share a cloud account.
				list = append(list, warning)
			}
		}
	}
	if refused := c.refusedAccounts(); len(refused) > 0 {
		list = append(list, c.words.Text("replace.refused_accounts", c.former, c.use, c.words.Names(refused)))
	}
	sentSoFar := cmp.Or(earlierUse, c.former)
	if utf8.RuneCountInString(c.use) > utf8.RuneCountInString(sentSoFar) {
		list = append(list, c.words.Text("replace.longer", sentSoFar, c.use))
	}
	return list
}

// formerIsAbsent reports whether the policy has the former signature, but a provider does not know
// it. It may then be a label that was listed by mistake.
func (c *replacement) formerIsAbsent() bool {
	return slices.ContainsFunc(c.catalogs, func(s catalog.Status) bool { return s.Lacking.Signatures[c.former] == provider.AuditAbsent })
}

// allows reports whether the list of an account or a route allows a name. An empty list allows all.
func allows(list []string, name string) bool { return len(list) == 0 || slices.Contains(list, name) }

// refusedAccounts returns the accounts that may be submitting the former signature, but lack the new one.
func (c *replacement) refusedAccounts() (ids []string) {
	if slices.Contains(c.before.Signatures, c.former) {
		return nil // Each account that had it now has the new one.
	}
	for i := range c.after.Accounts {
		if a := &c.after.Accounts[i]; !allows(a.Signatures, c.use) {
			ids = append(ids, a.SystemID)
		}
	}
	return ids
}

func (c *replacement) routeWarnings(r *configs.Route) (list []string) {
	if r.SMPP.Signature == configs.SignatureFront {
		return []string{c.words.Text("replace.forwards_and_signs", r.Name, c.former, c.use)}
	}
	if counterpart.SendsOnlyText(r.Kind) {
		return []string{c.words.Text("replace.forwards", r.Name, c.former)}
	}
	if r.Kind == configs.KindAliyunIntl {
		list = append(list, c.words.Text("replace.forwards_abroad", r.Name, c.former))
	}
	var ownSignature []string
	sendsNew := r.Kind == configs.KindDysmsapi
	for i := range c.after.Templates {
		t := &c.after.Templates[i]
		switch other := t.Counterpart(r.Kind); {
		case other == nil, other.ID == "", !allows(r.Templates, t.Code):
		case other.Signature != "":
			ownSignature = append(ownSignature, t.Code)
		default:
			sendsNew = true
		}
	}
	if len(ownSignature) > 0 {
		list = append(list, c.words.Text("replace.own_signature", r.Name, c.words.Names(ownSignature)))
	}
	if sendsNew {
		list = append(list, c.providerWarnings(r)...)
	}
	return list
}

func (c *replacement) providerWarnings(r *configs.Route) (list []string) {
	i := slices.IndexFunc(c.catalogs, func(s catalog.Status) bool { return s.Account == r.Account })
	if i < 0 {
		return []string{c.words.Text("replace.no_catalog", r.Name, c.use)}
	}
	var approved, general bool
	for _, s := range c.catalogs[i].Signatures {
		if s.Name == c.use && s.State.Passed() {
			approved = true
			general = general || !s.CodesOnly
		}
	}
	if !approved {
		return []string{c.words.Text("replace.missing", r.Name, c.use)}
	}
	if !general {
		list = append(list, c.words.Text("replace.codes_only", r.Account, c.use))
	}
	if slices.Contains(catalog.MainlandSignatures(c.after, r.Account), c.use) {
		list = append(list, c.carrierWarnings(&c.catalogs[i])...)
	}
	return list
}

func (c *replacement) carrierWarnings(cloud *catalog.Status) (list []string) {
	var unregistered, unknown []string
	for _, r := range cloud.RegistrationsOf(c.use) {
		carrier := c.words.Text("registration." + string(r.Carrier))
		switch {
		case r.State.Failed(), r.State == provider.RegistrationPending:
			unregistered = append(unregistered, carrier)
		case r.State == provider.RegistrationUnknown:
			unknown = append(unknown, carrier)
		}
	}
	if len(unregistered) > 0 {
		list = append(list, c.words.Text("replace.unregistered", cloud.Account, c.use, c.words.Names(unregistered)))
	}
	if len(unknown) > 0 {
		list = append(list, c.words.Text("replace.unconfirmed", cloud.Account, c.use, c.words.Names(unknown)))
	}
	return list
}
