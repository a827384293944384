package policychange

import (
	"slices"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

// keepPasswords edits the draft of a rollback, so that it undoes no command of the later versions that has
// changed a password. It returns a warning for each account that it changes.
// A hash that another document has replaced does return, because that replacement may be the mistake.
func (d *draft) keepPasswords(later []store.Policy) (warnings []error) {
	changed := accountsWithNewPasswords(later)
	for _, was := range d.old.Accounts {
		if !changed[was.SystemID] || was.PasswordHash == "" {
			continue
		}
		last := lastWithPassword(later, was.SystemID)
		if last == nil || last.PasswordHash == was.PasswordHash && last.OldPasswordHash == was.OldPasswordHash {
			continue
		}
		d.copyPasswords(last)
		warnings = append(warnings, i18n.Errorf("account %s keeps its current password, because a command has changed it since that version", was.SystemID))
	}
	return warnings
}

// accountsWithNewPasswords returns the accounts whose password a command has changed in one of the versions.
// To add a removed account again also does that.
func accountsWithNewPasswords(versions []store.Policy) map[string]bool {
	accounts := map[string]bool{}
	for _, p := range versions {
		c := adminapi.DecodePolicyCommand(p.Command)
		addsAccount := c != nil && c.Name == adminapi.CommandAccountAdd && len(c.Args) > 0
		if ChangesPassword(c) || addsAccount {
			accounts[c.Args[0]] = true
		}
	}
	return accounts
}

// ChangesPassword reports whether a command, which may be nil, changes a password. No rollback undoes
// that, because a client may already use the new one, and an old one may have leaked.
func ChangesPassword(c *adminapi.PolicyCommand) bool {
	if c == nil || len(c.Args) == 0 {
		return false
	}
	return c.Name == adminapi.CommandPassword || c.Name == adminapi.CommandPasswordFinish || c.Name == adminapi.CommandPasswordAgain
}

// lastWithPassword returns an account from the newest version in which it has a password, or nil.
// The account may have been removed since.
func lastWithPassword(versions []store.Policy, id string) *configs.Account {
	for _, p := range versions {
		accounts := policytext.Parse(p.Doc).Accounts
		i := slices.IndexFunc(accounts, func(a configs.Account) bool { return a.SystemID == id && a.PasswordHash != "" })
		if i >= 0 {
			return &accounts[i]
		}
	}
	return nil
}

// copyPasswords gives the draft's account of the same name the hashes of a.
func (d *draft) copyPasswords(a *configs.Account) {
	d.keep(policytext.Set(d.text, policytext.Path{"accounts", a.SystemID, "password_hash"}, policytext.Quote(a.PasswordHash)))
	oldHash := policytext.Path{"accounts", a.SystemID, "old_password_hash"}
	if a.OldPasswordHash == "" {
		d.keep(policytext.Remove(d.text, oldHash))
	} else {
		d.keep(policytext.Set(d.text, oldHash, policytext.Quote(a.OldPasswordHash)))
	}
}
