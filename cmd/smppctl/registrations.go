package main

import (
	"io"
	"strings"

	"smppbridge/bridge/catalog"
	"smppbridge/bridge/provider"
)

// printRegistrations prints a table of the approved SMS signatures (sender names). It shows
// their registration state at China's three mobile carriers.
func printRegistrations(out io.Writer, accounts []catalog.Status) error {
	table, account := newTable(out), terminalOrPipe(out, "cloud account", "account")
	for i := range accounts {
		c := &accounts[i]
		if c.Kind != "" { // Only Alibaba Cloud lists carrier registrations.
			continue
		}
		if len(c.Registrations) == 0 {
			table.rowf("carrier registrations of %s %s: unknown (the node needs the permission dysms:GetSmsSign)", account, c.Account)
			continue
		}
		table.rowf("carrier registrations of %s %s", account, c.Account)
		table.rowf("SIGNATURE\tMOBILE\tUNICOM\tTELECOM\tREASON")
		for _, s := range c.Signatures {
			if !s.State.Passed() {
				continue
			}
			list := c.RegistrationsOf(s.Name)
			var reasons []string
			for _, r := range list {
				if r.Reason != "" {
					reasons = append(reasons, r.Carrier+": "+oneLine(r.Reason))
				}
			}
			table.rowf("%s\t%s\t%s\t%s\t%s", s.Name, list[0].State, list[1].State, list[2].State, or(strings.Join(reasons, "; "), "-"))
		}
	}
	return table.Flush()
}

// checkRegistrations warns about each SMS signature in the policy that a carrier has not fully
// registered. The carrier may block messages with such a signature.
func (l *linter) checkRegistrations(c *catalog.Status) {
	for _, name := range catalog.MainlandSignatures(l.policy, c.Account) {
		for _, r := range c.RegistrationsOf(name) {
			where := "at the carrier " + r.Carrier + " in account " + c.Account
			switch {
			case r.State.Failed():
				l.warn(name, "is not registered %s (%s, reason %q): submit the registration in Alibaba Cloud's console", where, r.State, r.Reason)
			case r.State == provider.RegistrationPending:
				l.warn(name, "has a pending registration %s: delay bulk messages until it is complete", where)
			case r.State == provider.RegistrationUnverified:
				l.note(name, "has an unverified registration %s: begin with a few messages", where)
			}
		}
	}
}
