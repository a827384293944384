package templatecmd

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// printRegistrations prints a table of the approved SMS signatures (sender names). It shows
// their registration state at China's three mobile carriers.
func printRegistrations(out io.Writer, words *wording.Language, accounts []catalog.Status) error {
	table := cli.NewTableIn(out, words)
	for i := range accounts {
		c := &accounts[i]
		if c.Kind != "" { // Only Alibaba Cloud lists carrier registrations.
			continue
		}
		hasApproved := slices.ContainsFunc(c.Signatures, func(s provider.CatalogSignature) bool { return s.State.Passed() })
		if !hasApproved {
			table.Rowf("carrier registrations of cloud account %s: none (no signature is approved)", c.Account)
			continue
		}
		if len(c.Registrations) == 0 {
			table.Rowf("carrier registrations of cloud account %s: unknown (the node needs the permission dysms:GetSmsSign)", c.Account)
			continue
		}
		table.Rowf("carrier registrations of cloud account %s", c.Account)
		table.Rowf("SIGNATURE\tMOBILE\tUNICOM\tTELECOM\tREASON")
		for _, s := range c.Signatures {
			if !s.State.Passed() {
				continue
			}
			states, reasons := registrationCells(words, c, s.Name)
			table.Rowf("%s\t%s\t%s\t%s\t%s", s.Name, states[0], states[1], states[2], cmp.Or(strings.Join(reasons, "; "), "-"))
		}
	}
	return table.Flush()
}

// registrationCells returns a signature's state at each carrier, and the reasons that carriers gave.
func registrationCells(words *wording.Language, c *catalog.Status, signature string) (states [3]string, reasons []string) {
	for i, r := range c.RegistrationsOf(signature) {
		states[i] = words.Label("registration.", string(r.State))
		if r.Reason != "" {
			reasons = append(reasons, words.Label("registration.", r.Carrier)+": "+cli.OneLine(r.Reason))
		}
	}
	return states, reasons
}

// checkRegistrations warns about each SMS signature in the policy that a carrier has not fully
// registered. The carrier may block messages with such a signature.
func (l *linter) checkRegistrations(c *catalog.Status) {
	for _, name := range catalog.MainlandSignatures(l.policy, c.Account) {
		for _, r := range c.RegistrationsOf(name) {
			where := l.words.Sprintf("at the carrier %s in account %s", l.words.Label("registration.", r.Carrier), c.Account)
			state := l.words.Label("registration.", string(r.State))
			switch {
			case r.State.Failed():
				l.warn(name, "is not registered %s (%s, reason %q): submit the registration in Alibaba Cloud's console", where, state, r.Reason)
			case r.State == provider.RegistrationPending:
				l.warn(name, "has a pending registration %s: delay bulk messages until it is complete", where)
			case r.State == provider.RegistrationUnverified:
				l.note(name, "has an unverified registration %s: begin with a few messages", where)
			}
		}
	}
}
