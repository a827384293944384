package importer

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"smppbridge/configs"
)

func (c *conversion) convertKannel() {
	for _, s := range c.sectionsOf("smsc") {
		c.convertSMSC(s)
	}
	for _, s := range c.sectionsOf(kindLogin) {
		if isTrue(s.parent.use("use-systemid-as-smsboxid")) {
			// Kannel's opensmppbox ignores system-type in this mode, so the setting is only
			// marked as handled.
			s.use("system-type")
		}
		c.convertKannelUser(s, smppBinds(), s.parent.use("route-to-smsc"))
	}
	dialects := c.kannelDialects()
	for _, s := range c.sectionsOf("sendsms-user") {
		types := []string{"http"}
		if c.AllowSMPP {
			types = append(smppBinds(), "http")
		}
		c.convertKannelUser(s, types, cmp.Or(s.use("forced-smsc"), s.use("default-smsc")))
		if !s.imported {
			continue
		}
		c.allowDialects(c.accounts[len(c.accounts)-1], dialects...)
		if c.AllowSMPP {
			c.note(Wider, s.at, "%s may also bind with SMPP", s.label())
		}
		if s.settings["max-messages"] == nil {
			c.note(Wider, s.at, "%s: Kannel's default of one SMS per request is not enforced", s.label())
		}
	}
}

// kannelDialects returns one dialect for each path at which an smsbox takes messages.
func (c *conversion) kannelDialects() (list []dialect) {
	for _, s := range c.sectionsOf("smsbox") {
		d := dialect{Name: "kannel", Like: "kannel"}
		if path := "/" + strings.TrimPrefix(s.use("sendsms-url"), "/"); path != "/" && path != "/cgi-bin/sendsms" {
			d.Path = path
		}
		if len(list) > 0 {
			d.Name += "-" + strconv.Itoa(len(list)+1)
		}
		if !c.step(1000 * len(list)) {
			break
		}
		// Jasmin's dialect is listed here, because it may be added later.
		_, err := policy{Dialects: append([]dialect{jasminDialect(), d}, list...)}.encode()
		faults, _ := errors.AsType[configs.Faults](err)
		switch {
		case slices.ContainsFunc(list, func(other dialect) bool { return other.Path == d.Path }):
		case slices.ContainsFunc(faults, func(f configs.Fault) bool { return strings.HasPrefix(f.Key, "dialects") }):
			c.note(Action, s.position("sendsms-url"), "smsbox: the bridge cannot serve this sendsms-url; write a dialect with another path")
		default:
			list = append(list, d)
		}
	}
	if list == nil {
		return []dialect{{Name: "kannel", Like: "kannel"}}
	}
	return list
}

func (c *conversion) convertKannelUser(s *section, types []string, smscID string) {
	a := newAccount(s)
	from, ok := c.kannelNetworks(s)
	if !ok {
		c.skip(s, "its IP lists allow no address")
		return
	}
	a.Bind.Types, a.Bind.From = types, from
	if c.addAccount(a) {
		a.Routes = c.kannelRoutes(s, smscID)
	}
}

// kannelRoutes returns the routes that a Kannel user may use. smscID is the smsc-id that Kannel
// assigns to the user's messages, or "" if there is none.
func (c *conversion) kannelRoutes(user *section, smscID string) []string {
	var named, preferred, general, all []string
	for _, r := range c.routes {
		lists := func(key string) bool {
			return c.step(len(r.source.use(key))) && slices.Contains(splitList(r.source.use(key)), smscID)
		}
		all = append(all, r.Name)
		switch {
		case lists("denied-smsc-id"), r.source.use("allowed-smsc-id") != "" && !lists("allowed-smsc-id"):
		case lists("preferred-smsc-id"):
			named, preferred = append(named, r.Name), append(preferred, r.Name)
		case lists("allowed-smsc-id"), lists("smsc-id"):
			named = append(named, r.Name)
		default:
			general = append(general, r.Name)
		}
	}
	switch {
	case len(named) > 0:
		c.noteSpares(user, named, preferred, general)
		return named
	case smscID != "" && len(general) > 0:
		c.note(Wider, user.at, "%s: its message centre is not imported, so it uses the other routes", user.label())
	case smscID == "" && len(general) < len(all):
		c.note(Action, user.at, "%s: a request cannot choose its message centre; check the account's routes", user.label())
		if len(general) == 0 {
			return all
		}
	}
	return general
}

// noteSpares reports the message centres that Kannel uses when the user's first choice is down. The
// import cannot rank them, because a route's priority applies to all accounts.
func (c *conversion) noteSpares(user *section, named, preferred, general []string) {
	if len(general) > 0 {
		c.note(Action, user.at, "%s: Kannel could also send through %s; to keep a spare, add it to the account's routes, with a higher number in its priority",
			user.label(), strings.Join(general, ", "))
	}
	if len(preferred) > 0 && len(preferred) < len(named) {
		c.note(Action, user.at, "%s: Kannel preferred %s; give the account's other routes a higher number in their priority",
			user.label(), strings.Join(preferred, ", "))
	}
}

func (c *conversion) convertSMSC(s *section) {
	s.name = s.use("smsc-id")
	switch {
	case !strings.EqualFold(s.use("smsc"), "smpp"):
		c.skip(s, "its protocol is not SMPP")
	case s.use("port") == "" || s.use("port") == "0":
		c.skip(s, "it has no port for sending")
	case isTrue(s.use("dead-start")):
		c.skip(s, "it is stopped")
	default:
		r := c.addRoute(s, cmp.Or(s.use("smsc-username"), s.use("system-id")), s.use("smsc-password"))
		if r == nil {
			return
		}
		c.tuneRoute(r, routeKeys{
			qps: "throughput", workers: "max-pending-submits", tls: "use-ssl", systemType: "system-type",
			enquireLink: "enquire-link-interval", receiptIDs: "msg-id-type", alphabet: "alt-charset",
		})
		r.limitPrefixes()
		if !isTrue(s.use("transceiver-mode")) {
			c.noteTransceiver(s)
		}
	}
}

// limitPrefixes converts Kannel's allowed-prefix setting to r.Countries. Every prefix must
// clearly begin with a country code. Nothing is converted if denied-prefix is also set. With
// both lists, Kannel allows all unlisted numbers, and r.Countries cannot express that rule.
func (r *route) limitPrefixes() {
	allowed := r.source.settings["allowed-prefix"]
	if allowed == nil || r.source.settings["denied-prefix"] != nil {
		return
	}
	prefixes := splitList(allowed.value)
	for _, prefix := range prefixes {
		digits := strings.TrimPrefix(strings.TrimPrefix(prefix, "+"), "00")
		if !slices.Contains(prefixes, "+"+digits) && !slices.Contains(prefixes, "00"+digits) {
			r.Countries = nil
			return
		}
		if !slices.Contains(r.Countries, "+"+digits) {
			r.Countries = append(r.Countries, "+"+digits)
		}
	}
	if allowed.used = r.valid(); !allowed.used {
		r.Countries = nil
	}
}
