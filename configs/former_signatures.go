package configs

import "fmt"

// SignatureReplacements maps each former signature to the one that is sent instead.
func (p *Policy) SignatureReplacements() map[string]string {
	replacements := make(map[string]string, len(p.FormerSignatures))
	for _, former := range p.FormerSignatures {
		replacements[former.Name] = former.Use
	}
	return replacements
}

func (c *policyCheck) checkFormerSignatures() {
	replacements := c.SignatureReplacements()
	seen := map[string]bool{}
	for i, former := range c.FormerSignatures {
		key := fmt.Sprintf("former_signatures[%d]", i)
		switch {
		case c.full():
			return
		case !isSignName(former.Name):
			c.addf(key+".name", signNameRule, quote(former.Name))
		case c.signatures[former.Name]:
			c.addf(key+".name", "%s is also in signatures; remove it from one of the two lists", quote(former.Name))
		case seen[former.Name]:
			c.addf(key+".name", "%s is already in the list", quote(former.Name))
		}
		seen[former.Name] = true

		switch {
		case c.signatures[former.Use]:
		case replacements[former.Use] != "":
			c.addf(key+".use", "%s is itself a former signature; allowed: a name in signatures", quote(former.Use))
		default:
			c.addf(key+".use", "%s is not in signatures", quote(former.Use))
		}
	}
}
