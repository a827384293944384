package configs

import (
	"fmt"
	"net/netip"

	"smppbridge/configs/i18n"
)

// ParseNetwork parses a network in CIDR notation, or a single address. It refuses IPv4-mapped
// IPv6 addresses such as ::ffff:10.0.0.1. Such an entry would never match, because the node
// converts mapped client addresses to plain IPv4.
func ParseNetwork(s string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(s)
	if err != nil {
		a, addrErr := netip.ParseAddr(s)
		if addrErr != nil || a.Zone() != "" {
			return netip.Prefix{}, i18n.Errorf("%s is not an address or network; allowed: such as 192.0.2.7, 192.0.2.0/24 or 2001:db8::/32", quote(s))
		}
		p = netip.PrefixFrom(a, a.BitLen())
	}
	switch {
	case p.Addr().Is4In6():
		return netip.Prefix{}, i18n.Errorf("%s is an IPv4 address inside IPv6; write it as IPv4", quote(s))
	case p.Masked() != p:
		return netip.Prefix{}, i18n.Errorf("%s has host bits set; allowed: %s, or a single address", quote(s), p.Masked())
	}
	return p, nil
}

// networks reports invalid and repeated items in a list of addresses and networks.
func (c *checker) networks(key string, items []string) {
	seen := map[string]bool{}
	for i, item := range items {
		at := fmt.Sprintf("%s[%d]", key, i)
		if _, err := ParseNetwork(item); err != nil {
			c.addf(at, "%v", err)
		}
		c.once(at, item, seen)
	}
}
