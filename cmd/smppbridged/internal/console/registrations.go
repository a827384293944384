package console

import (
	"cmp"
	"slices"

	"smppbridge/bridge/provider"
)

// A registrationRow shows whether one SMS signature (sender name) is registered with each
// carrier.
type registrationRow struct {
	Signature    string
	CloudAccount string // set only when there are several provider accounts
	Carriers     []provider.Registration
	failures     int
}

// registrationState returns the colour and shape of a registration.
func registrationState(s provider.RegistrationState) state {
	switch {
	case s.Failed():
		return stateLost
	case s == provider.RegistrationDone:
		return stateFine
	}
	return stateWaits
}

// registrationRows lists the approved signatures. Signatures with failed registrations come first.
func registrationRows(r *request) (rows []registrationRow, omitted int, err error) {
	catalogs, err := r.catalogs()
	for _, c := range catalogs.Accounts {
		// Only Alibaba Cloud lists registrations, and its accounts have an empty Kind.
		if c.Kind != "" {
			continue
		}
		for _, s := range c.Signatures {
			if !s.State.Passed() {
				continue
			}
			row := registrationRow{Signature: s.Name, Carriers: c.RegistrationsOf(s.Name)}
			if len(catalogs.Accounts) > 1 {
				row.CloudAccount = c.Account
			}
			for _, registration := range row.Carriers {
				if registration.State.Failed() {
					row.failures++
				}
			}
			rows = append(rows, row)
		}
	}
	slices.SortStableFunc(rows, func(a, b registrationRow) int { return cmp.Compare(b.failures, a.failures) })
	shown := min(len(rows), maxRankedRows)
	return rows[:shown], len(rows) - shown, err
}
