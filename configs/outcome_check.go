package configs

import "regexp"

var (
	outcomeShape = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_.]{1,63}$`)
	ownShape     = regexp.MustCompile(`^[a-z_]+$`) // error codes that smppbridge itself defines
	errShape     = regexp.MustCompile(`^[0-9A-Za-z]{3}$`)
)

// checkOutcome checks one entry under the policy's "outcomes" key. An entry overrides the
// handling of an API error code.
//
// The bridge has its own error codes for API calls that got no response. An entry must not set
// "class" for these codes. The provider may have sent the message, so "class: retry" could send
// it twice.
func (c *policyCheck) checkOutcome(key, code string) {
	o := c.Outcomes[code]
	switch {
	case code == "OK" || code == "other":
		c.addf(key, "%s cannot be overridden", code)
		return
	case !outcomeShape.MatchString(code):
		c.addf(key, "%s is not a code of the API; allowed: 2 to 64 letters, digits, \".\" and \"_\"", quote(code))
		return
	case ownShape.MatchString(code) && o.Class != "":
		c.addf(key+".class", "%s is smppbridge's own code for a call that the API did not answer; its class is fixed", quote(code))
	case o == Outcome{}:
		c.addf(key, "is empty; allowed: class, status, stat and err")
	}
	c.optional(key+".class", o.Class, "retry", "throttle", "permanent", "account", "phone", "uncertain")
	c.optional(key+".status", o.Status, "ESME_RSUBMITFAIL", "ESME_RSYSERR", "ESME_RTHROTTLED", "ESME_RMSGQFUL",
		"ESME_RINVSRCADR", "ESME_RINVDSTADR", "ESME_RINVMSGLEN", "ESME_RINVNUMDESTS", "ESME_RINVDFTMSGID", "ESME_RINVSYSTYP",
		"ESME_RINVSERTYP", "ESME_RUNKNOWNERR")
	c.optional(key+".stat", o.Stat, "REJECTD", "UNDELIV", "EXPIRED", "UNKNOWN", "DELETED")
	if o.Err != "" && !errShape.MatchString(o.Err) {
		c.addf(key+".err", "%s is not a receipt's err; allowed: 3 letters or digits", quote(o.Err))
	}
}

// optional is like oneOf but also accepts an empty value.
func (c *policyCheck) optional(key, value string, allowed ...string) {
	if value != "" {
		c.oneOf(key, value, allowed...)
	}
}
