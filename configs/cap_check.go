package configs

import (
	"fmt"
	"regexp"
	"slices"
)

// MaxCaps is the maximum number of caps in a policy. A cap limits the number of messages per
// minute, hour or day.
const MaxCaps = 64

// RouteDryRun is a reserved route name. It marks the messages of accounts that have the option
// "dry_run".
const RouteDryRun = "dry-run"

// prefixShape matches the phone number prefix of a cap. The length is limited, so that metrics
// do not reveal a whole phone number.
var prefixShape = regexp.MustCompile(`^\+?[1-9][0-9]{0,10}$`)

func (c *policyCheck) checkCaps() {
	allowed := MaxCaps
	if slices.ContainsFunc(c.Accounts, func(a Account) bool { return a.KeepUnmatched }) {
		allowed-- // The full set of caps stands for the limits of kept texts.
	}
	if len(c.Caps) > allowed {
		c.addf("caps", "there are %d; allowed: %d", len(c.Caps), allowed)
	}
	names, accounts := map[string]bool{}, map[string]bool{}
	for i := range c.Accounts {
		accounts[c.Accounts[i].SystemID] = true
	}
	for i := range c.Caps {
		key, p := fmt.Sprintf("caps[%d]", i), &c.Caps[i]
		switch {
		case !nameShape.MatchString(p.Name):
			c.addf(key+".name", "%s is not a name; allowed: 1 to 32 letters, digits, \".\", \"_\" and \"-\"", quote(p.Name))
		case names[p.Name]:
			c.addf(key+".name", "%s is already a cap", quote(p.Name))
		}
		names[p.Name] = true
		if p.Prefix != "" && !prefixShape.MatchString(p.Prefix) {
			c.addf(key+".prefix", "%s is not a prefix; allowed: up to 11 digits that begin with the country code, such as +86139", quote(p.Prefix))
		}
		if p.Template != "" && c.templates[p.Template] == nil {
			c.addf(key+".template", "%s is not a template of this policy", quote(p.Template))
		}
		if p.Account != "" && !accounts[p.Account] {
			c.addf(key+".account", "%s is not an account of this policy", quote(p.Account))
		}
		c.oneOf(key+".per", p.Per, "minute", "hour", "day")
		c.between(key+".limit", p.Limit, 1, maxCount)
	}
}
