package configs

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"smppbridge/configs/i18n"
)

// credentialSources lists the allowed values of a credential's "source" setting.
var credentialSources = append([]string{"env", "file", "profile", "instance", "oidc", "assume_role", "chain"}, kindSources()...)

var (
	arnShape         = regexp.MustCompile(`^acs:ram::[0-9]{1,32}:[A-Za-z0-9._/@-]{1,256}$`)
	roleNameShape    = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)
	sessionNameShape = regexp.MustCompile(`^[A-Za-z0-9.@_-]{2,64}$`)
	externalIDShape  = regexp.MustCompile(`^[A-Za-z0-9=,.@:/_-]+$`)
)

const (
	arnRule = "is not the ARN of a %s; allowed: acs:ram::ACCOUNT:%s/NAME"
	// Alibaba Cloud's Security Token Service (STS) limits the lifetime of temporary AccessKeys
	// to this range.
	minRoleDuration = Duration(15 * time.Minute)
	maxRoleDuration = Duration(12 * time.Hour)
)

func (n *Node) checkCredentials(c *checker) {
	for _, name := range sortedKeys(n.Credentials) {
		cred, key := n.Credentials[name], "credentials."+name
		if !nameShape.MatchString(name) {
			c.addf(key, "not a name; allowed: 1 to 32 letters, digits, \".\", \"_\" and \"-\"")
		}
		c.oneOf(key+".source", cred.Source, credentialSources...)
		if !slices.Contains(credentialSources, cred.Source) {
			continue // The remaining checks need a valid source.
		}
		cred.checkUse(c, key)
		cred.checkRole(c, key)
		n.checkBase(c, name)
	}
}

// checkUse reports missing settings, and settings that do not apply to the credential's source.
func (cred *Credential) checkUse(c *checker, key string) {
	const roles = "assume_role oidc"
	ofKinds := strings.Join(kindSources(), " ")
	for _, k := range []struct{ name, value, usedBy, neededBy string }{
		{"file", cred.File, "file profile oidc " + ofKinds, "file " + ofKinds},
		{"profile", cred.Profile, "profile", ""},
		{"role_name", cred.RoleName, "instance", ""},
		{"role_arn", cred.RoleARN, roles, "assume_role"},
		{"oidc_provider_arn", cred.ProviderARN, "oidc", ""},
		{"base", cred.Base, "assume_role", "assume_role"},
		{"external_id", cred.ExternalID, "assume_role", ""},
		{"session_name", cred.SessionName, roles, ""},
		{"sts_endpoint", cred.STSEndpoint, roles, ""},
		{"ca_file", cred.CAFile, SourceSMPP, ""},
	} {
		users := strings.Fields(k.usedBy)
		switch {
		case k.value == "" && slices.Contains(strings.Fields(k.neededBy), cred.Source):
			c.addf(key+"."+k.name, "is missing; source: %s needs one", cred.Source)
		case k.value != "" && !slices.Contains(users, cred.Source):
			c.addf(key+"."+k.name, "is not used by source: %s; remove it, or use source: %s", cred.Source, alternatives(users))
		}
	}
	if cred.RoleDuration != 0 && !slices.Contains(strings.Fields(roles), cred.Source) {
		c.addf(key+".role_duration", "is not used by source: %s; remove it, or use source: assume_role or oidc", cred.Source)
	}
}

// checkRole checks the format of the role settings.
func (cred *Credential) checkRole(c *checker, key string) {
	for _, arn := range []struct {
		name, value string
		noun        error
		kind        string
	}{
		{"role_arn", cred.RoleARN, term("role"), "role"},
		{"oidc_provider_arn", cred.ProviderARN, term("provider"), "oidc-provider"},
	} {
		if arn.value != "" && (!arnShape.MatchString(arn.value) || !strings.Contains(arn.value, ":"+arn.kind+"/")) {
			c.addf(key+"."+arn.name, "%s "+arnRule, quote(arn.value), arn.noun, arn.kind)
		}
	}
	if cred.RoleName != "" && !roleNameShape.MatchString(cred.RoleName) {
		c.addf(key+".role_name", "%s is not the name of a role; allowed: 1 to 64 letters, digits, \".\", \"_\" and \"-\"", quote(cred.RoleName))
	}
	if cred.SessionName != "" && !sessionNameShape.MatchString(cred.SessionName) {
		c.addf(key+".session_name", "%s is not a session's name; allowed: 2 to 64 letters, digits, \".\", \"@\", \"_\" and \"-\"", quote(cred.SessionName))
	}
	if n := len(cred.ExternalID); n == 1 || n > 1224 || n > 0 && !externalIDShape.MatchString(cred.ExternalID) {
		c.addf(key+".external_id", "is not an external id; allowed: 2 to 1,224 letters, digits and \"=,.@:/_-\"")
	}
	if cred.RoleDuration != 0 {
		c.durationBetween(key+".role_duration", cred.RoleDuration, minRoleDuration, maxRoleDuration)
	}
	if !isSTSEndpoint(cred.STSEndpoint) {
		c.addf(key+".sts_endpoint", "%s is not a host; allowed: host[:port], or http://host:port on loopback, for tests", quote(cred.STSEndpoint))
	}
}

// isSTSEndpoint reports whether endpoint is a valid address for STS. Plain HTTP is allowed only
// with a loopback address.
func isSTSEndpoint(endpoint string) bool {
	if plain, ok := strings.CutPrefix(endpoint, "http://"); ok {
		_, _, valid := splitAddr(plain)
		return valid && isLoopback(plain) && !strings.HasPrefix(plain, "localhost")
	}
	host, _, valid := splitAddr(endpoint)
	return endpoint == "" || IsHost(endpoint) || valid && host != ""
}

// checkBase checks a credential whose source is "assume_role". Its "base" setting names a
// second credential, which authenticates the AssumeRole call. The base credential must exist
// and provide an AccessKey. A chain of "base" settings must not form a cycle.
func (n *Node) checkBase(c *checker, name string) {
	key := "credentials." + name + ".base"
	for at, left := name, len(n.Credentials); n.Credentials[at].Source == "assume_role"; left-- {
		next := n.Credentials[at].Base
		switch _, ok := n.Credentials[next]; {
		case next == "":
			return // checkUse reports that "base" is missing.
		case !ok && at == name:
			c.addf(key, "%s is not among the credentials; there are: %s", quote(next), strings.Join(sortedKeys(n.Credentials), ", "))
			return
		case !ok:
			// The unknown base belongs to another credential, and is reported when that
			// credential is checked.
			return
		case ok && at == name && n.Credentials[next].Source == SourceSMPP:
			c.addf(key, "%s has a system_id, and no keys of Alibaba Cloud", quote(next))
			return
		case at == name && slices.Contains(kindSources(), n.Credentials[next].Source):
			c.addf(key, "%s has keys of %s, not of Alibaba Cloud", quote(next), routeKinds[n.Credentials[next].Source].company)
			return
		case left == 0:
			c.addf(key, "forms a cycle; one of the entries must have another source")
			return
		}
		at = next
	}
}

// alternatives joins names with "or".
func alternatives(names []string) error {
	if len(names) < 2 {
		return i18n.Errorf("%s", strings.Join(names, ""))
	}
	return i18n.Errorf("%s or %v", names[0], alternatives(names[1:]))
}
